import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { VerifiedBlock } from './verified-block.js';
import type { HeaderChain } from './header-chain.js';
import { ALIGNED, around, contains, forAll, only, type Range } from './block-range.js';
import type { BlockReceipts } from './block-receipts.js';
import type { Upstream } from './upstream.js';

/** Everybody asks for so many of the newest blocks. */
const NEWEST = 4;
const MAX_BLOCKS = 3 * ALIGNED;

interface Index {
  readonly block: Block;
  readonly transactions: readonly Hex[];
}

/**
 * Verified blocks and receipts. What is fetched depends on numbers of blocks alone: the newest few come one by one, all
 * others in whole aligned ranges with their receipts.
 */
export class BlockStore {
  private readonly bodies = new Recent<Hex, VerifiedBlock>(2 * NEWEST);
  private readonly blocks = new Map<Hex, BlockReceipts>();
  /** The hashes of each block's transactions, which outlast the blocks, so that a search is not repeated. */
  private readonly indexes: Recent<Hex, Index>;
  private readonly fetching = new Map<Hex, Promise<BlockReceipts>>();
  /** New blocks that could not be had. A wallet's polls must not ask again: they end when something is found. */
  private readonly failures = new Map<Hex, { readonly header: BlockHeader; readonly error: unknown }>();
  private newestNumber = 0;

  constructor(
    private readonly chain: HeaderChain,
    private readonly upstream: Upstream,
    searchBlocks: number,
  ) {
    this.indexes = new Recent(2 * searchBlocks + MAX_BLOCKS);
  }

  /** Returns a block of the chain. */
  async block(newest: Block, number: number): Promise<VerifiedBlock> {
    return number > newest.number - NEWEST
      ? this.single(await this.chain.header(newest, number))
      : (await this.withReceipts(newest, only(number)))[0].block;
  }

  /** Returns a block that tells nothing of the user. */
  async single(header: BlockHeader): Promise<VerifiedBlock> {
    const known = (await (this.blocks.get(header.hash) ?? this.fetching.get(header.hash)))?.block;
    const block = known ?? this.bodies.get(header.hash) ?? (await this.upstream.block(header));
    if (known === undefined && this.bodies.get(header.hash) === undefined) {
      this.bodies.set(header.hash, block);
    }
    return block;
  }

  /** Returns such a block with its receipts. */
  async singleWithReceipts(header: BlockHeader): Promise<BlockReceipts> {
    const { hash } = header;
    const known = this.blocks.get(hash) ?? this.fetching.get(hash);
    if (known !== undefined) {
      return known;
    }
    if (this.failures.has(hash) && this.isNew(header.number)) {
      throw this.failures.get(hash)!.error;
    }
    const fetched = this.fetch(header).finally(() => this.fetching.delete(hash));
    this.fetching.set(hash, fetched);
    return fetched;
  }

  /** Asks again for the new blocks that could not be had. Call it on a clock. */
  async retry(newest: Block): Promise<void> {
    this.newestNumber = newest.number;
    const failed = [...this.failures.values()].filter(({ header }) => this.isNew(header.number));
    this.failures.clear();
    await Promise.allSettled(failed.map(({ header }) => this.singleWithReceipts(header)));
  }

  /** Returns blocks of the chain that lie in one aligned range, oldest first. */
  async withReceipts(newest: Block, wanted: Range): Promise<BlockReceipts[]> {
    this.newestNumber = newest.number;
    const kept = (await this.chain.headers(newest, wanted)).map(({ hash }) => this.blocks.get(hash));
    if (kept.every((one) => one !== undefined) && this.isNew(wanted.first)) {
      return kept;
    }
    const fetched = wanted.first > newest.number - NEWEST ? wanted : around(wanted.first, newest.number);
    const all = await forAll(await this.chain.headers(newest, fetched), (header) => this.singleWithReceipts(header));
    return all.filter(({ header }) => contains(wanted, header.number));
  }

  /** Returns the block in an aligned range that has a transaction. */
  async find(newest: Block, range: Range, transaction: Hex): Promise<Block | undefined> {
    const kept = (await this.chain.headers(newest, range)).map(({ hash }) => this.indexes.get(hash));
    const listed = kept.every((one) => one !== undefined)
      ? kept
      : (await this.withReceipts(newest, range)).map(({ block }) => indexOf(block));
    return blocksWith(transaction, listed).at(0);
  }

  /** Returns those blocks with a transaction that were verified before, on the chain or not. Asks nobody. */
  findAtHand(transaction: Hex): Block[] {
    const listed = [...this.indexes].map(([, index]) => index);
    return blocksWith(transaction, [...listed, ...[...this.bodies].map(([, block]) => indexOf(block))]);
  }

  private async fetch(header: BlockHeader): Promise<BlockReceipts> {
    try {
      const receipts = await this.upstream.receipts(
        this.bodies.get(header.hash) ?? (await this.upstream.block(header)),
      );
      this.indexes.set(header.hash, indexOf(receipts.block));
      this.blocks.set(header.hash, receipts);
      this.evict(rangeOf(header.number));
      return receipts;
    } catch (error) {
      this.failures.set(header.hash, { header, error });
      throw error;
    }
  }

  private isNew(number: number): boolean {
    return rangeOf(number) >= rangeOf(this.newestNumber - ALIGNED + 1);
  }

  /**
   * Whole ranges go, since a request for part of one would tell which part is wanted. The newest stay: fetching them
   * again when a transaction is found there would tell that moment.
   */
  private evict(growing: number): void {
    const all = [...this.blocks.values()].map(({ header }) => header);
    const old = all.find(({ number }) => !this.isNew(number) && rangeOf(number) !== growing);
    if (old !== undefined && all.length > MAX_BLOCKS) {
      all
        .filter(({ number }) => rangeOf(number) === rangeOf(old.number))
        .forEach(({ hash }) => this.blocks.delete(hash));
    } else if (all.length > 2 * MAX_BLOCKS) {
      this.blocks.delete(all[0].hash);
    }
  }
}

function rangeOf(number: number): number {
  return Math.floor(number / ALIGNED);
}

function indexOf({ header: { number, hash, stateRoot }, transactions }: VerifiedBlock): Index {
  return { block: { number, hash, stateRoot }, transactions: transactions.map((one) => one.hash) };
}

function blocksWith(transaction: Hex, listed: readonly Index[]): Block[] {
  return listed.filter(({ transactions }) => transactions.includes(transaction)).map(({ block }) => block);
}
