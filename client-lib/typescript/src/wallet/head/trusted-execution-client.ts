import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { Requests } from '../../view/headers.js';
import { within } from '../clock.js';

export const SOURCE_TIMEOUT_MILLIS = 30_000;
/** After a change of network, a lasting connection is silent. A request that is made beside it opens a new one. */
const REPEAT_AFTER_MILLIS = 5000;

/** A block as reported by the user's light client or execution client, with its timestamp in Unix seconds. */
export interface TrustedBlock extends Block {
  readonly time: number | undefined;
  /** For `latest`: how many newer blocks the source knows only by their hashes. */
  readonly ahead?: number;
}

/** A trusted source of headers that can be asked by tag and by number. */
export interface TrustedBlocks {
  /** Why the source does not advance, with the remedy, if it knows. */
  readonly trouble?: string | undefined;
  /** Returns a block by tag or hex number; undefined if the source lacks it. May throw to say why it has none at all. */
  block(name: string): Promise<TrustedBlock | undefined>;
  numberOf(hash: Hex): Promise<number | undefined>;
}

/** The user's own execution client or light client, used as a trusted source of block headers. */
export class TrustedExecutionClient implements TrustedBlocks {
  constructor(private readonly node: Requests) {}

  /**
   * Fetches a block by tag or hex number; undefined if the user's light client or execution client lacks it or does not
   * respond.
   */
  async block(name: string): Promise<TrustedBlock | undefined> {
    const block = await this.ask('eth_getBlockByNumber', name);
    return name.startsWith('0x') && Number(name) !== block?.number ? undefined : block;
  }

  async numberOf(hash: Hex): Promise<number | undefined> {
    return (await this.ask('eth_getBlockByHash', hash))?.number;
  }

  private async ask(method: string, name: string): Promise<TrustedBlock | undefined> {
    try {
      const sent = await within(SOURCE_TIMEOUT_MILLIS, this.hedged(method, name), () => new Error());
      const number = Number(sent.number ?? NaN);
      const time = Number(sent.timestamp ?? NaN);
      const block = { number, hash: sent.hash.toLowerCase(), stateRoot: sent.stateRoot.toLowerCase() };
      return Number.isSafeInteger(number)
        ? { ...block, time: Number.isSafeInteger(time) ? time : undefined }
        : undefined;
    } catch {
      // The Helios light client reports an unknown block with an error instead of null.
      return undefined;
    }
  }

  private async hedged(method: string, name: string): Promise<any> {
    const request = (): Promise<any> => this.node.request({ method, params: [name, false] });
    const [first, late] = [request(), new Error()];
    return within(REPEAT_AFTER_MILLIS, first, () => late).catch((error: unknown) =>
      error === late ? Promise.any([first, request()]) : Promise.reject(error),
    );
  }
}
