import type { BlockHeader } from '../../view/block-header.js';
import type { Requests } from '../../view/headers.js';
import type { Hex } from '../../hex.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import { type Fields, isAbsent, quantity } from '../rpc/parameters.js';
import { Turns } from '../../turns.js';
import { sleep } from '../clock.js';
import { lacksBlock } from './block-range.js';
import { BlobPrices } from './blob-prices.js';
import { HeaderJson } from './header-json.js';
import { VerifiedBlock } from './verified-block.js';
import { BlockReceipts } from './block-receipts.js';

const MAX_CONCURRENT = 8;
const DEADLINE_MILLIS = 30_000;
const PAUSE_MILLIS = 250;
/** The parties may have a block first. */
const MAX_PAUSES = 48;

/** The execution client that has blocks and receipts. Nothing that it sends is believed. */
export class Upstream {
  private readonly turns = new Turns(MAX_CONCURRENT);

  constructor(
    private readonly node: Requests,
    readonly chainId: number,
  ) {}

  /** Returns a result that the caller must check. */
  call(method: string, ...params: unknown[]): Promise<unknown> {
    return this.turns.run(async () => {
      let timer: ReturnType<typeof setTimeout> | undefined;
      const silence = new Promise((_, reject) => (timer = setTimeout(reject, DEADLINE_MILLIS, new Error('no answer'))));
      try {
        return await Promise.race([this.node.request({ method, params }), silence]);
      } catch (error) {
        throw failed(
          `The upstream failed at ${method}: ${String((error as Error | undefined)?.message).slice(0, 300)}`,
        );
      } finally {
        clearTimeout(timer);
      }
    });
  }

  /** Returns what the node says is the header with this number. Only its hash can tell whether it is. */
  async headerAt(number: number): Promise<BlockHeader | undefined> {
    return HeaderJson.parse(await this.call('eth_getBlockByNumber', quantity(number), false));
  }

  /** Returns the header with this hash; nothing if the node says that there is none. */
  async header(hash: Hex, mayCome = false): Promise<BlockHeader | undefined> {
    const sent = await this.await(mayCome ? MAX_PAUSES : 0, 'eth_getBlockByHash', hash, false);
    const header = HeaderJson.parse(sent);
    if (!isAbsent(sent) && header?.hash !== hash) {
      throw unusable('a header', new RangeError('it has another hash than was asked for'));
    }
    return header;
  }

  async block(header: BlockHeader): Promise<VerifiedBlock> {
    const sent = await this.await(MAX_PAUSES, 'eth_getBlockByHash', header.hash, true);
    return verified(header, sent, 'block', () => VerifiedBlock.of(header, sent as Fields));
  }

  async receipts(block: VerifiedBlock): Promise<BlockReceipts> {
    const sent = await this.await(MAX_PAUSES, 'eth_getBlockReceipts', block.header.hash);
    return verified(block.header, sent, 'the receipts of block', () =>
      BlockReceipts.of(block, sent, new BlobPrices(this.chainId)),
    );
  }

  private async await(pauses: number, method: string, ...params: unknown[]): Promise<unknown> {
    for (let left = pauses; ; left--) {
      const sent = await this.call(method, ...params);
      if (!isAbsent(sent) || left === 0) {
        return sent;
      }
      await sleep(PAUSE_MILLIS);
    }
  }
}

async function verified<T>({ number }: BlockHeader, sent: unknown, what: string, verify: () => Promise<T>): Promise<T> {
  if (isAbsent(sent)) {
    throw lacksBlock(number);
  }
  return verify().catch((error: unknown) => {
    throw unusable(`${what} ${number}`, error);
  });
}

function unusable(what: string, error: unknown): ProviderError {
  const why = error instanceof RangeError ? error.message : 'it is malformed';
  return failed(
    `The upstream sent ${what} in a form that cannot be verified: ${why}. Name another one; if the chain has had a ` +
      'fork, upgrade Morphogen.',
  );
}
