import { KECCAK256_RLP_S } from '@ethereumjs/util';
import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { VerifiedBlock } from './verified-block.js';
import type { HeaderChain } from './header-chain.js';
import { BlockFetcher, isPermanent } from './block-fetcher.js';
import { ALIGNED, around, forAll, only, type Range } from './block-range.js';
import type { BlockReceipts } from './block-receipts.js';
import { BlockCache } from './block-cache.js';
import type { BlockMemory } from './block-memory.js';
import type { HashList } from './hash-list.js';
import type { Upstream } from './upstream.js';
import { isCausedBy } from './upstream-failure.js';

/**
 * Number of blocks at the chain head that may be fetched individually, since every wallet wants those blocks. All
 * earlier blocks are fetched in ranges of 64, so the upstream cannot tell which block the user wants.
 */
const SINGLY_FETCHED_BLOCKS = 4;

interface Index {
  readonly block: Block;
  readonly transactions: HashList;
}

/** The result of fetching one block: either a value or a permanent failure, such as pruned history. */
interface Outcome<T> {
  readonly value?: T;
  readonly failure?: unknown;
}

/**
 * Fetches, verifies and caches blocks and receipts from the upstream. Except near the chain head, blocks are fetched in
 * aligned ranges of 64, so the upstream cannot tell which block of a range the user wants.
 */
export class BlockStore {
  private readonly cache: BlockCache;
  private readonly bodies: BlockFetcher<VerifiedBlock>;
  private readonly receipts: BlockFetcher<BlockReceipts>;
  /**
   * Transaction hashes by block hash. Entries outlive the cached blocks, so a repeated transaction search needs no
   * download.
   */
  private readonly indexes: Recent<Hex, Index>;

  /** @param searchBlocks maximum number of blocks that a transaction search or a request for logs may span */
  constructor(
    private readonly chain: HeaderChain,
    private readonly upstream: Upstream,
    searchBlocks: number,
    memory: BlockMemory,
  ) {
    this.cache = new BlockCache(searchBlocks, memory, (number) => upstream.isRecent(number));
    this.bodies = new BlockFetcher(
      upstream,
      false,
      (header) => this.cache.find(header)?.block,
      (header) => this.fetchBody(header),
    );
    this.receipts = new BlockFetcher(
      upstream,
      true,
      (header) => this.cache.find(header)?.receipts,
      (header) => this.fetchReceipts(header),
    );
    // The minimum weight bounds their number.
    const minBytes = Math.ceil(memory.maxRangeBytes / (2 * searchBlocks + 5 * ALIGNED));
    this.indexes = new Recent(memory.maxRangeBytes, ({ transactions }) => Math.max(minBytes, transactions.bytes));
  }

  /** Returns a block with its receipts if both are cached. */
  cached(header: BlockHeader): BlockReceipts | undefined {
    return this.cache.find(header)?.receipts;
  }

  /** Returns the canonical block with this number, without fetching its receipts. */
  async block(newest: Block, number: number): Promise<VerifiedBlock> {
    return (await this.inRange(newest, only(number), this.bodies))[0];
  }

  /**
   * Fetches one block without decoy blocks, so the upstream sees which block is wanted. Use only for blocks that reveal
   * nothing about the user, such as `latest`.
   */
  single(header: BlockHeader): Promise<VerifiedBlock> {
    return this.bodies.get(header);
  }

  /**
   * Fetches one block and its receipts without decoy blocks, so the upstream sees which block is wanted. Use only for
   * blocks that reveal nothing about the user, such as `latest`.
   */
  singleWithReceipts(header: BlockHeader): Promise<BlockReceipts> {
    return this.receipts.get(header);
  }

  /**
   * Retries failed fetches of recent blocks' receipts. Call periodically. Set `isFollowing` while the wallet prefetches
   * every new block: the flag lifts the limit on attempts per block.
   */
  retry(newest: Block, isFollowing = false): Promise<void> {
    this.upstream.setNewest(newest);
    return this.receipts.retry(isFollowing);
  }

  /**
   * Returns canonical blocks with their receipts, oldest first. `wanted` must lie within one aligned 64-block range,
   * the unit in which blocks are fetched.
   */
  withReceipts(newest: Block, wanted: Range): Promise<BlockReceipts[]> {
    return this.inRange(newest, wanted, this.receipts);
  }

  /**
   * Returns the blocks in which to search for a transaction. For recent blocks, also prefetches any unpruned receipts.
   * Fetching receipts only after a match would show the upstream when the user's transaction was found.
   */
  async blocksToSearch(newest: Block, wanted: Range): Promise<VerifiedBlock[]> {
    this.upstream.setNewest(newest);
    if (this.upstream.isRecent(wanted.first)) {
      await this.outcomes(newest, wanted, this.receipts);
    }
    return this.inRange(newest, wanted, this.bodies);
  }

  /**
   * Searches the upstream's blocks in `range`, and returns the block that contains the transaction. `range` must lie
   * within one aligned 64-block range, the unit in which blocks are fetched.
   */
  async find(newest: Block, range: Range, transaction: Hex): Promise<Block | undefined> {
    this.upstream.setNewest(newest);
    const cache = (await this.chain.headers(newest, range)).map(({ hash }) => this.indexes.get(hash));
    const candidates =
      cache.every((one) => one !== undefined) && !this.upstream.isRecent(range.first)
        ? cache
        : (await this.blocksToSearch(newest, range)).map(indexOf);
    return blocksWith(transaction, candidates).at(0);
  }

  /**
   * Searches the blocks already fetched from the upstream, canonical or not. Returns the blocks that contain the
   * transaction. Makes no network request.
   */
  findCached(transaction: Hex): Block[] {
    return blocksWith(
      transaction,
      [...this.indexes].map(([, index]) => index),
    );
  }

  private async fetchBody(header: BlockHeader): Promise<VerifiedBlock> {
    const block = await this.upstream.block(header);
    this.indexes.set(header.hash, indexOf(block));
    this.cache.add({ block });
    return block;
  }

  private async fetchReceipts(header: BlockHeader): Promise<BlockReceipts> {
    const receipts = await this.upstream.receipts(await this.bodies.get(header));
    this.cache.add({ block: receipts.block, receipts });
    return receipts;
  }

  private async inRange<T>(newest: Block, wanted: Range, fetcher: BlockFetcher<T>): Promise<T[]> {
    this.upstream.setNewest(newest);
    return (await this.outcomes(newest, wanted, fetcher)).map(({ value, failure }) => {
      if (value === undefined) {
        throw failure;
      }
      return value;
    });
  }

  /**
   * Fetches the wanted blocks. Except near the chain head, also fetches the rest of the aligned 64-block range as
   * decoys. A transient failure of any block fails the whole range. If failed decoys were ignored, the upstream could
   * identify a wanted block by withholding blocks and watching for a retry. A permanent failure causes no retry, and so
   * fails only the affected block.
   */
  private async outcomes<T>(newest: Block, wanted: Range, fetcher: BlockFetcher<T>): Promise<Outcome<T>[]> {
    const wantedHeaders = await this.chain.headers(newest, wanted);
    const isCached =
      this.upstream.isRecent(wanted.first) && wantedHeaders.every((header) => fetcher.cached(header) !== undefined);
    if (isCached || wanted.first > newest.number - SINGLY_FETCHED_BLOCKS) {
      return forAll(wantedHeaders, (header) => outcomeOf(header, fetcher));
    }
    const range = around(wanted.first, newest.number);
    const all = await this.chain.headers(newest, range);
    await this.requireUnpruned(all, fetcher);
    const skipped = wanted.first - range.first;
    return (await forAll(all, (header) => outcomeOf(header, fetcher))).slice(skipped, skipped + wantedHeaders.length);
  }

  /**
   * Fails early if the upstream has pruned this range. Execution clients prune contiguous history, so the range counts
   * as pruned if its first and last non-empty blocks are pruned.
   */
  private async requireUnpruned<T>(range: readonly BlockHeader[], fetcher: BlockFetcher<T>): Promise<void> {
    const nonEmpty = range.filter(
      ({ number, fields }) => !this.upstream.isRecent(number) && fields.transactionsRoot !== KECCAK256_RLP_S,
    );
    if (nonEmpty.length > 2 && isCausedBy((await outcomeOf(nonEmpty.at(-1)!, fetcher)).failure, 'pruned')) {
      const { failure } = await outcomeOf(nonEmpty[0], fetcher);
      if (isCausedBy(failure, 'pruned')) {
        throw failure;
      }
    }
  }
}

async function outcomeOf<T>(header: BlockHeader, fetcher: BlockFetcher<T>): Promise<Outcome<T>> {
  try {
    return { value: await fetcher.get(header) };
  } catch (failure) {
    if (!isPermanent(failure)) {
      throw failure;
    }
    return { failure };
  }
}

function indexOf({ header: { number, hash, stateRoot }, transactions }: VerifiedBlock): Index {
  return { block: { number, hash, stateRoot }, transactions: transactions.publicHashes };
}

function blocksWith(transaction: Hex, candidates: readonly Index[]): Block[] {
  return candidates.filter(({ transactions }) => transactions.indexOf(transaction) >= 0).map(({ block }) => block);
}
