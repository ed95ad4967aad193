import { KECCAK256_RLP_S } from '@ethereumjs/util';
import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { VerifiedBlock } from './verified-block.js';
import type { HeaderChain } from './header-chain.js';
import { BlockFetcher, willLast } from './block-fetcher.js';
import { ALIGNED, around, forAll, only, type Range } from './block-range.js';
import type { BlockReceipts } from './block-receipts.js';
import { KeptBlocks } from './kept-blocks.js';
import type { Upstream } from './upstream.js';
import { isCausedBy } from './upstream-failure.js';

/** Everybody asks for so many of the newest blocks. */
const NEWEST = 4;

interface Index {
  readonly block: Block;
  readonly transactions: readonly Hex[];
}

/** What a fetch has given: a value, or a failure that will last. */
interface Outcome<T> {
  readonly value?: T;
  readonly failure?: unknown;
}

/**
 * The upstream's blocks and receipts, verified. What is fetched depends on numbers of blocks alone: the newest few come one
 * by one, all others in whole aligned ranges.
 */
export class BlockStore {
  private readonly kept: KeptBlocks;
  private readonly bodies: BlockFetcher<VerifiedBlock>;
  private readonly receipts: BlockFetcher<BlockReceipts>;
  /** The hashes of each block's transactions, which outlast the blocks, so that a search is not repeated. */
  private readonly indexes: Recent<Hex, Index>;

  /** @param searchBlocks how far back transactions are looked for, and how many blocks a request may span */
  constructor(
    private readonly chain: HeaderChain,
    private readonly upstream: Upstream,
    searchBlocks: number,
  ) {
    this.kept = new KeptBlocks(searchBlocks, (number) => upstream.isNew(number));
    this.bodies = new BlockFetcher(
      upstream,
      false,
      (header) => this.kept.find(header)?.block,
      (header) => this.fetchBody(header),
    );
    this.receipts = new BlockFetcher(
      upstream,
      true,
      (header) => this.kept.find(header)?.receipts,
      (header) => this.fetchReceipts(header),
    );
    this.indexes = new Recent(2 * searchBlocks + 5 * ALIGNED);
  }

  /** Returns a block of the chain. No receipts are fetched for it. */
  async block(newest: Block, number: number): Promise<VerifiedBlock> {
    return (await this.inRange(newest, only(number), this.bodies))[0];
  }

  /** Returns a block that tells nothing of the user. */
  single(header: BlockHeader): Promise<VerifiedBlock> {
    return this.bodies.get(header);
  }

  /** Returns such a block with its receipts. */
  singleWithReceipts(header: BlockHeader): Promise<BlockReceipts> {
    return this.receipts.get(header);
  }

  /** Asks again for the new blocks that could not be had: a few times, unless blocks are followed. Call it on a clock. */
  retry(newest: Block, isFollowing = false): Promise<void> {
    this.upstream.setNewest(newest);
    return this.receipts.retry(isFollowing);
  }

  /** Returns blocks of the chain that lie in one aligned range, oldest first. */
  withReceipts(newest: Block, wanted: Range): Promise<BlockReceipts[]> {
    return this.inRange(newest, wanted, this.receipts);
  }

  /**
   * Returns such blocks for a search, also if their receipts cannot be had. New ones are fetched with their receipts all
   * the same: fetching those when something is found would tell that moment.
   */
  async toSearch(newest: Block, wanted: Range): Promise<VerifiedBlock[]> {
    this.upstream.setNewest(newest);
    if (this.upstream.isNew(wanted.first)) {
      await this.outcomes(newest, wanted, this.receipts);
    }
    return this.inRange(newest, wanted, this.bodies);
  }

  /** Returns the block in an aligned range that has a transaction. */
  async find(newest: Block, range: Range, transaction: Hex): Promise<Block | undefined> {
    this.upstream.setNewest(newest);
    const kept = (await this.chain.headers(newest, range)).map(({ hash }) => this.indexes.get(hash));
    const listed =
      kept.every((one) => one !== undefined) && !this.upstream.isNew(range.first)
        ? kept
        : (await this.toSearch(newest, range)).map(indexOf);
    return blocksWith(transaction, listed).at(0);
  }

  /** Returns those blocks with a transaction that were verified before, on the chain or not. Asks nobody. */
  findAtHand(transaction: Hex): Block[] {
    return blocksWith(
      transaction,
      [...this.indexes].map(([, index]) => index),
    );
  }

  private async fetchBody(header: BlockHeader): Promise<VerifiedBlock> {
    const block = await this.upstream.block(header);
    this.kept.add({ block });
    this.indexes.set(header.hash, indexOf(block));
    return block;
  }

  private async fetchReceipts(header: BlockHeader): Promise<BlockReceipts> {
    const receipts = await this.upstream.receipts(await this.bodies.get(header));
    this.kept.add({ block: receipts.block, receipts });
    return receipts;
  }

  private async inRange<T>(newest: Block, wanted: Range, part: BlockFetcher<T>): Promise<T[]> {
    this.upstream.setNewest(newest);
    return (await this.outcomes(newest, wanted, part)).map(({ value, failure }) => {
      if (value === undefined) {
        throw failure;
      }
      return value;
    });
  }

  /**
   * A failure that may pass fails the whole range: if only those who want that block asked again, an upstream could find
   * it by withholding blocks. One that will last is not asked for again, so it concerns only them.
   */
  private async outcomes<T>(newest: Block, wanted: Range, part: BlockFetcher<T>): Promise<Outcome<T>[]> {
    const own = await this.chain.headers(newest, wanted);
    const isAtHand = this.upstream.isNew(wanted.first) && own.every((header) => part.kept(header) !== undefined);
    if (isAtHand || wanted.first > newest.number - NEWEST) {
      return forAll(own, (header) => outcomeOf(header, part));
    }
    const range = around(wanted.first, newest.number);
    const all = await this.chain.headers(newest, range);
    await this.requireUnpruned(all, part);
    const skipped = wanted.first - range.first;
    return (await forAll(all, (header) => outcomeOf(header, part))).slice(skipped, skipped + own.length);
  }

  /** Nodes prune from the oldest block on, so the two ends of an old range tell whether to ask for the rest. */
  private async requireUnpruned<T>(range: readonly BlockHeader[], part: BlockFetcher<T>): Promise<void> {
    const filled = range.filter(
      ({ number, fields }) => !this.upstream.isNew(number) && fields.transactionsRoot !== KECCAK256_RLP_S,
    );
    if (filled.length > 2 && isCausedBy((await outcomeOf(filled.at(-1)!, part)).failure, 'pruned')) {
      const { failure } = await outcomeOf(filled[0], part);
      if (isCausedBy(failure, 'pruned')) {
        throw failure;
      }
    }
  }
}

async function outcomeOf<T>(header: BlockHeader, part: BlockFetcher<T>): Promise<Outcome<T>> {
  try {
    return { value: await part.get(header) };
  } catch (failure) {
    if (!willLast(failure)) {
      throw failure;
    }
    return { failure };
  }
}

function indexOf({ header: { number, hash, stateRoot }, transactions }: VerifiedBlock): Index {
  return { block: { number, hash, stateRoot }, transactions: transactions.map((one) => one.hash) };
}

function blocksWith(transaction: Hex, listed: readonly Index[]): Block[] {
  return listed.filter(({ transactions }) => transactions.includes(transaction)).map(({ block }) => block);
}
