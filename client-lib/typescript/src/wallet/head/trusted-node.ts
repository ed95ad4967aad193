import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { Requests } from '../../view/headers.js';
import { within } from '../clock.js';

export const SOURCE_TIMEOUT_MILLIS = 30_000;

/** A block as a source tells it; its time in seconds since 1970. */
type TrustedBlock = Block & { readonly time: number | undefined };

/** An execution client or a light client of the user's own, as a source of headers. */
export class TrustedNode {
  constructor(private readonly node: Requests) {}

  /** Returns the block with a tag or a number in hex; nothing if the source has none, or does not answer. */
  async block(name: string): Promise<TrustedBlock | undefined> {
    const block = await this.ask('eth_getBlockByNumber', name);
    return name.startsWith('0x') && Number(name) !== block?.number ? undefined : block;
  }

  async numberOf(hash: Hex): Promise<number | undefined> {
    return (await this.ask('eth_getBlockByHash', hash))?.number;
  }

  private async ask(method: string, name: string): Promise<TrustedBlock | undefined> {
    try {
      const sent = await within(
        SOURCE_TIMEOUT_MILLIS,
        this.node.request({ method, params: [name, false] }),
        () => new Error(),
      );
      const number = Number(sent.number ?? NaN);
      const time = Number(sent.timestamp ?? NaN);
      const block = { number, hash: sent.hash.toLowerCase(), stateRoot: sent.stateRoot.toLowerCase() };
      return Number.isSafeInteger(number)
        ? { ...block, time: Number.isSafeInteger(time) ? time : undefined }
        : undefined;
    } catch {
      // Helios says by an error that it lacks a block.
      return undefined;
    }
  }
}
