import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { ALIGNED, piecesOf, sizeOf } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import type { ChainBlocks } from '../blocks/chain-blocks.js';
import type { Json } from '../blocks/rlp-shape.js';
import type { VerifiedBlock } from '../blocks/verified-block.js';
import type { NamedBlocks } from '../head/named-blocks.js';
import { type BlockName, isHash } from '../rpc/block-name.js';
import { failed, invalid } from '../rpc/rpc-error.js';
import type { LogContract } from './log-contract.js';
import type { LogFilter } from './log-filter.js';
import type { PublicLogs } from './public-logs.js';
import type { SentStore } from './sent-store.js';

const MAX_LOGS = 10_000;

/** How much of the chain's past is fetched. */
export interface HistoryLimits {
  /** How far back a transaction of others is looked for, and how many blocks a request for logs may span. */
  readonly searchBlocks: number;
  /** How far back blocks are verified without a source of headers. */
  readonly historyBlocks: number;
  /** Whether a transaction that is not found is null, although it may only be older. */
  readonly nullReceipts: boolean;
  /** The contracts whose older logs are taken on the upstream's word. */
  readonly publicLogs: readonly LogContract[];
}

/** A block of the chain. It has a header if it may be fetched without its range. */
interface Place {
  readonly latest: Block;
  readonly number: number;
  readonly alone?: BlockHeader;
}

/** The blocks and logs that callers name, up to the latest block. */
export class BlockQueries {
  constructor(
    readonly names: NamedBlocks,
    readonly store: ChainBlocks,
    private readonly sent: SentStore,
    readonly limits: HistoryLimits,
    private readonly publicLogs: PublicLogs | undefined,
  ) {}

  async block(name: BlockName): Promise<VerifiedBlock | undefined> {
    const place = await this.find(name);
    return (
      place &&
      (place.alone ? this.store.tagged(place.latest, place.alone) : this.store.block(place.latest, place.number))
    );
  }

  /** Returns the block of an own transaction with the hashes of its transactions, if it is kept. Asks nobody. */
  ownBlock(hash: Hex): Json | undefined {
    return this.sent.settledBlock(hash);
  }

  async receipts(name: BlockName): Promise<BlockReceipts | undefined> {
    const place = await this.find(name);
    if (place?.alone !== undefined) {
      return this.store.taggedWithReceipts(place.latest, place.alone);
    }
    return place && this.store.one(place.latest, place.number);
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
    const latest = await (typeof filter.to === 'number' ? names.head.latestOfAnyAge() : names.head.latest());
    const range = { first: await this.number(filter.from, latest), last: await this.number(filter.to, latest) };
    if (sizeOf(range) < 1 || range.last > latest.number) {
      throw invalid(sizeOf(range) < 1 ? 'invalid block range params' : 'block range extends beyond current head block');
    }
    if (this.publicLogs?.answers(filter, range, latest)) {
      return this.publicLogs.logs(filter, range, latest);
    }
    if (sizeOf(range) > limits.searchBlocks) {
      throw invalid(
        `block range is too large: logs are searched in at most ${limits.searchBlocks} blocks at a time ` +
          '(searchBlocks). Ask for several ranges. For all logs of a contract that many use, such as a shielded pool, ' +
          'see publicLogs.',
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

  /** Fails unless a block can be had, and its header verified. */
  async requireReach(latest: Block, number: number): Promise<void> {
    this.store.requireSource(latest, number);
    const { historyBlocks } = this.limits;
    if (!(await this.names.chain.reaches(latest, number, historyBlocks))) {
      throw failed(
        `Block ${number} is more than ${historyBlocks} blocks old, so it cannot be verified. Raise historyBlocks.`,
      );
    }
  }

  /** Returns the number of a block that is named by a number or a tag. */
  async number(name: BlockName, latest: Block): Promise<number> {
    if (isHash(name)) {
      throw invalid('This block must be named by a number or a tag.');
    }
    return typeof name === 'number' ? name : this.names.number(name, latest);
  }

  /** Whether there is such a block, only a latest block that is not too old can tell. */
  private async none(): Promise<undefined> {
    await this.names.head.latest();
    return undefined;
  }

  private async find(name: BlockName): Promise<Place | undefined> {
    const { names } = this;
    if (isHash(name)) {
      return this.findByHash(await names.head.latestOfAnyAge(), name);
    }
    const latest = await (typeof name === 'number' ? names.head.latestOfAnyAge() : names.head.latest());
    const number = await this.number(name, latest);
    if (number > latest.number) {
      return this.none();
    }
    await this.requireReach(latest, number);
    if (typeof name === 'number') {
      return { latest, number };
    }
    const alone = await (number === latest.number ? names.header(latest) : names.chain.header(latest, number));
    return { latest, number, alone };
  }

  private async findByHash(latest: Block, hash: Hex): Promise<Place | undefined> {
    const own = this.sent.numberOfBlock(hash);
    const number = own ?? (await this.search(latest, hash));
    if (number === undefined || number > latest.number) {
      return this.none();
    }
    // The block of the user's own transaction is found however old it is.
    if (own === undefined) {
      await this.requireReach(latest, number);
    }
    this.store.requireSource(latest, number);
    const isOnChain = (await this.names.chain.header(latest, number)).hash === hash;
    return isOnChain ? { latest, number } : this.none();
  }

  /** Returns the number of the block with a hash; nothing if the whole chain lacks it. The upstream never gets the hash. */
  private async search(latest: Block, hash: Hex): Promise<number | undefined> {
    const { store, names } = this;
    const known = names.chain.numberOf(hash);
    if (store.areFromParties && (known === undefined || !store.isFollowed(latest, known))) {
      // How long a suffix is fetched must not tell where the block is.
      await store.suffix(latest);
      if (store.upstream === undefined) {
        if (names.chain.numberOf(hash) === undefined && store.firstOfSuffix(latest) > 0) {
          throw store.lacksUpstream();
        }
        return names.chain.numberOf(hash);
      }
    }
    const { historyBlocks } = this.limits;
    const oldest = Math.max(0, latest.number - historyBlocks);
    const found = await this.names.chain.search(latest, hash, oldest);
    if (found !== undefined || oldest < ALIGNED) {
      return found;
    }
    const older = await this.names.trust.numberOf(hash);
    if (older === undefined) {
      throw failed(
        `The block is not among the last ${historyBlocks} blocks (historyBlocks). It may be newer than the latest one, or older.`,
      );
    }
    return older;
  }
}
