import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { VerifiedBlock } from '../blocks/verified-block.js';
import { ALIGNED, only, piecesOf, sizeOf } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import type { Json } from '../blocks/rlp-shape.js';
import { BlockStore } from '../blocks/block-store.js';
import type { Upstream } from '../blocks/upstream.js';
import type { Hex } from '../../hex.js';
import { type BlockName, isHash } from '../rpc/block-name.js';
import { failed, invalid } from '../rpc/rpc-error.js';
import type { LogFilter } from './log-filter.js';
import type { NamedBlocks } from '../head/named-blocks.js';

const MAX_LOGS = 10_000;

export interface HistoryLimits {
  readonly searchBlocks: number;
  readonly historyBlocks: number;
}

/** A block that exists. One that is off the chain, or that tells nothing of the user, is fetched alone. */
interface Place {
  readonly latest: Block;
  readonly number: number;
  readonly alone?: BlockHeader | undefined;
}

/** The blocks and logs that callers name, up to the latest block. */
export class Blocks {
  readonly store: BlockStore;
  private followUntil = -1;
  private followed = -1;

  /** @param ownBlocks tells the numbers of the blocks with the user's transactions: a hash would point at one */
  constructor(
    readonly names: NamedBlocks,
    readonly upstream: Upstream,
    readonly limits: HistoryLimits,
    private readonly ownBlocks: (hash: Hex) => number | undefined,
  ) {
    this.store = new BlockStore(names.chain, upstream, limits.searchBlocks);
  }

  async block(name: BlockName): Promise<VerifiedBlock | undefined> {
    const place = await this.find(name);
    return place && (place.alone ? this.store.single(place.alone) : this.store.block(place.latest, place.number));
  }

  async receipts(name: BlockName): Promise<BlockReceipts | undefined> {
    const place = await this.find(name);
    if (place?.alone !== undefined) {
      return this.store.singleWithReceipts(place.alone);
    }
    return place && (await this.store.withReceipts(place.latest, only(place.number)))[0];
  }

  /** Answers eth_getLogs. */
  async logs(filter: LogFilter): Promise<Json[]> {
    if (filter.block !== undefined) {
      const block = await this.receipts(filter.block);
      if (block === undefined) {
        throw failed('unknown block');
      }
      return filter.select(block);
    }
    const { names, limits } = this;
    const latest = await (typeof filter.to === 'number' ? names.newest() : names.latest());
    const range = { first: await names.numberOf(filter.from, latest), last: await names.numberOf(filter.to, latest) };
    if (sizeOf(range) < 1 || range.last > latest.number) {
      throw invalid(sizeOf(range) < 1 ? 'invalid block range params' : 'block range extends beyond current head block');
    }
    if (sizeOf(range) > limits.searchBlocks) {
      throw invalid(
        `block range is too large: logs are searched in at most ${limits.searchBlocks} blocks at a time ` +
          '(searchBlocks). Ask for several ranges.',
      );
    }
    await this.requireReach(latest, range.first);
    let logs: Json[] = [];
    // All blocks are fetched, however many logs there are.
    for (const piece of piecesOf(range)) {
      for (const block of await this.store.withReceipts(latest, piece)) {
        logs = logs.length > MAX_LOGS ? logs : logs.concat(filter.select(block));
      }
    }
    if (logs.length > MAX_LOGS) {
      throw failed(`query returned more than ${MAX_LOGS} results. Ask for fewer blocks.`);
    }
    return logs;
  }

  async requireReach(latest: Block, number: number): Promise<void> {
    const { historyBlocks } = this.limits;
    if (!(await this.names.chain.reaches(latest, number, historyBlocks))) {
      throw failed(
        `Block ${number} is more than ${historyBlocks} blocks old, so it cannot be verified. Raise historyBlocks.`,
      );
    }
  }

  /**
   * Says that something is open. Every new block is then fetched with its receipts, on to the end of the next aligned
   * range, so the upstream does not see in which block something was found.
   */
  keepFollowing({ number }: Block): void {
    this.followUntil = Math.max(this.followUntil, Math.ceil(number / ALIGNED + 1) * ALIGNED);
  }

  /** Fetches the blocks that have come since the last call, if it is following. */
  async follow(latest: Block): Promise<void> {
    // After a reorg, the same number is another block.
    const first = Math.max(Math.min(this.followed + 1, latest.number), latest.number - ALIGNED);
    for (const piece of this.followed < 0 ? [] : piecesOf({ first, last: Math.min(latest.number, this.followUntil) })) {
      await this.store.withReceipts(latest, piece);
    }
    this.followed = latest.number;
  }

  private async find(name: BlockName): Promise<Place | undefined> {
    const { names } = this;
    if (isHash(name)) {
      return this.findByHash(await names.newest(), name);
    }
    const latest = await (typeof name === 'number' ? names.newest() : names.latest());
    const number = await names.numberOf(name, latest);
    if (number > latest.number) {
      // Whether there is such a block, only a latest block that is not too old can tell.
      await names.latest();
      return undefined;
    }
    await this.requireReach(latest, number);
    if (typeof name === 'number') {
      return { latest, number };
    }
    const alone = await (number === latest.number ? names.chain.headerOf(latest) : names.chain.header(latest, number));
    return { latest, number, alone };
  }

  private async findByHash(latest: Block, hash: Hex): Promise<Place | undefined> {
    const { chain } = this.names;
    const own = this.ownBlocks(hash);
    if (own !== undefined && own <= latest.number && (await chain.header(latest, own)).hash === hash) {
      return { latest, number: own };
    }
    const known = chain.known.get(hash);
    const header = known ?? (await this.upstream.header(hash));
    if (header === undefined || header.number > latest.number) {
      return undefined;
    }
    const { number } = header;
    await this.requireReach(latest, number);
    // Anybody can make up a block that has its own hash. The upstream knows already which one is wanted if it was asked.
    const isOnChain = (await chain.header(latest, number)).hash === hash;
    return isOnChain ? { latest, number, alone: known === undefined ? header : undefined } : undefined;
  }
}
