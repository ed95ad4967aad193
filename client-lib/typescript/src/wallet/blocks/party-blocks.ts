import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Recent } from '../../recent.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { Clock } from '../clock.js';
import { failed } from '../rpc/rpc-error.js';
import type { BlobPrices } from './blob-prices.js';
import { ALIGNED, around, contains, type Range } from './block-range.js';
import { BlockReceipts } from './block-receipts.js';
import type { BlockStore } from './block-store.js';
import type { HeaderChain } from './header-chain.js';
import { MAX_SUFFIX, type PartyHistory } from './party-history.js';
import { TIP_BLOCKS } from './gas-price-oracle.js';

/** Minimum number of blocks to prefetch: as many as the gas price oracle samples, plus one. */
const MIN_FOLLOWED_BLOCKS = TIP_BLOCKS + 1;
/**
 * Initial number of recent blocks to cache: as many as one eth_getFilterChanges response covers. The cache grows if the
 * user asks for older blocks.
 */
const MIN_CACHED_BLOCKS = 128;
/**
 * Extra old blocks to keep cached, because the wallet's `latest` does not advance during PIR lookups, and so may lag
 * the chain head.
 */
const EVICTION_SLACK_BLOCKS = 8;
const FIRST_RETRY_MILLIS = 4000;
const MAX_DOUBLINGS = 4;

/** The retry state of a block whose fetch is in flight or has failed. */
interface Attempt {
  readonly number: number;
  readonly count: number;
  readonly retryAt: number;
  readonly batch: Batch;
}

interface Batch {
  end?: Promise<void>;
  hasEnded?: boolean;
}

/**
 * Fetches, verifies and caches recent blocks and receipts from the two PIR servers (parties). While the wallet is in
 * use, every new block is prefetched ("followed"). Older blocks are fetched only as a chain suffix, the last N blocks,
 * where N does not depend on where a match is found. Failed fetches are retried by a timer, never by a JSON-RPC
 * request, so a server that corrupts a block cannot see who needs it. With constant-rate cover traffic, nothing is
 * fetched on demand.
 */
export class PartyBlocks {
  /** The maximum number of recent blocks that may be downloaded from the PIR servers to answer a JSON-RPC request. */
  readonly reach: number;
  private readonly blocks = new Map<Hex, BlockReceipts>();
  private readonly attempts = new Map<Hex, Attempt>();
  /** Caches the old blocks most recently downloaded to search for one of the user's transactions. */
  private readonly searched = new Recent<Hex, BlockReceipts>(ALIGNED);
  /** The block number at which prefetching starts. Reset when the wallet goes idle. */
  private first = Infinity;
  private retainedBlocks = MIN_CACHED_BLOCKS;
  /** The number of the oldest block in the range that is currently prefetched ("followed"). */
  private oldestFollowed = Infinity;
  /** Settles when the background prefetch of new blocks has their headers, and starts to download their bodies. */
  private fetchingHeaders: Promise<unknown> | undefined;
  /** The earliest time at which the block prefetcher may retry after failing to fetch headers. */
  private headersDue = -Infinity;

  /** @param upstream the fallback RPC provider, for blocks that neither PIR server delivers */
  constructor(
    private readonly parties: PartyHistory,
    private readonly chain: HeaderChain,
    private readonly blobPrices: BlobPrices,
    private readonly upstream: BlockStore | undefined,
    searchBlocks: number,
    private readonly clock: Clock,
  ) {
    this.reach = Math.max(MIN_FOLLOWED_BLOCKS, Math.min(searchBlocks, MAX_SUFFIX));
  }

  get areServed(): boolean {
    return this.parties.chain().servesBlocks === true;
  }

  /**
   * Prefetches new blocks and retries failed ones. Call it periodically while the wallet is in use, without awaiting
   * the previous call: if prefetching fell behind, a JSON-RPC request would trigger the next download, and so reveal
   * user activity to the PIR servers.
   */
  async follow(latest: Block): Promise<void> {
    if (this.clock.now() < this.headersDue || (this.chain.hasCoverTraffic && this.fetchingHeaders !== undefined)) {
      return;
    }
    const fetchingHeaders = this.followedHeaders(latest).catch((error: unknown) => {
      this.headersDue = this.clock.now() + FIRST_RETRY_MILLIS;
      throw error;
    });
    const forget = (): void => (this.fetchingHeaders = undefined);
    this.fetchingHeaders = fetchingHeaders.then(forget, forget);
    const headers = await fetchingHeaders;
    this.evict(headers);
    await this.startFetches(headers, true);
  }

  /**
   * Resets the range of blocks to prefetch, because the wallet is idle. Blocks produced while it is idle are not
   * backfilled.
   */
  stopFollowing(): void {
    this.first = Infinity;
  }

  /** Returns the number of the oldest block that is prefetched ("followed"), whether or not the user needs it. */
  followedFrom(latest: Block): number {
    return this.chain.hasCoverTraffic ? this.oldestFollowed : this.windowStart(latest);
  }

  /**
   * Fixes the start of the range of prefetched blocks (the window) as of `latest`. Call it before relying on those
   * blocks: a new head could otherwise shift the range, and reading a block left outside it would cause a download that
   * reveals user activity to the PIR servers.
   */
  anchorWindow(latest: Block): void {
    if (!this.chain.hasCoverTraffic) {
      this.advanceTo(latest);
    }
  }

  /**
   * Returns the oldest block number of the chain suffix: the last N blocks, which the wallet may download from the PIR
   * servers.
   */
  firstOfSuffix({ number }: Block): number {
    return Math.max(this.chain.hasCoverTraffic ? this.oldestFollowed : 0, number - this.reach + 1);
  }

  /** Returns whether a block is prefetched, or recent enough to download from the PIR servers on demand. */
  isInReach(latest: Block, number: number): boolean {
    return (!this.chain.hasCoverTraffic && latest.number - number < this.reach) || number >= this.followedFrom(latest);
  }

  /** Returns the wanted blocks with their receipts, oldest first. `isInReach` must be true for all of them. */
  async get(latest: Block, wanted: Range): Promise<BlockReceipts[]> {
    const { chain } = this;
    if (chain.hasCoverTraffic) {
      await this.fetchingHeaders;
    }
    const headers = await chain.headers(latest, wanted);
    if (!chain.hasCoverTraffic) {
      const first = this.widenTo(latest, wanted.first);
      void this.startFetches(await chain.headers(latest, { first, last: latest.number }), false);
    }
    await Promise.all(headers.map(async ({ hash }) => this.attempts.get(hash)?.batch.end));
    return headers.map(
      (header) => this.blocks.get(header.hash) ?? this.notSent(header, 'They are asked again in the background.'),
    );
  }

  /**
   * Fetches blocks older than the cached recent ones, to find a transaction that was pending when the wallet went idle.
   * The PIR servers learn the aligned 64-block range that contains `wanted`.
   */
  async getOlder(latest: Block, wanted: Range): Promise<BlockReceipts[]> {
    const headers = await this.chain.headers(latest, around(wanted.first, latest.number));
    const found = new Map(this.searched);
    await this.fetch(
      headers.filter(({ hash }) => !found.has(hash)),
      (block) => {
        found.set(block.header.hash, block);
        this.searched.set(block.header.hash, block);
      },
    );
    return headers
      .filter(({ number }) => contains(wanted, number))
      .map((header) => found.get(header.hash) ?? this.notSent(header, 'Ask again.'));
  }

  /** Returns the blocks already downloaded from the PIR servers, canonical or not. Makes no network request. */
  cached(): BlockReceipts[] {
    return [...this.blocks.values()];
  }

  private async followedHeaders(latest: Block): Promise<BlockHeader[]> {
    const first = this.advanceTo(latest);
    if (this.chain.hasCoverTraffic) {
      await this.chain.fetchFromParties(latest, first);
    }
    return this.chain.headers(latest, { first, last: latest.number });
  }

  private windowStart({ number }: Block): number {
    return Math.max(0, Math.min(this.first, number - MIN_FOLLOWED_BLOCKS + 1), number - this.retainedBlocks + 1);
  }

  private advanceTo(latest: Block): number {
    this.first = Math.min(this.first, latest.number - MIN_FOLLOWED_BLOCKS + 1);
    return (this.oldestFollowed = this.windowStart(latest));
  }

  /**
   * Extends the range of prefetched blocks back to block `number`, rounding up to 64, 128 or 256 blocks to hide which
   * one is wanted. Returns the range's first block number.
   */
  private widenTo(latest: Block, number: number): number {
    if (number < this.followedFrom(latest)) {
      const suffix = Math.min(this.reach, Math.max(ALIGNED, 2 ** Math.ceil(Math.log2(latest.number - number + 1))));
      this.first = Math.min(this.first, latest.number - suffix + 1);
      this.retainedBlocks = Math.max(this.retainedBlocks, suffix);
    }
    return this.advanceTo(latest);
  }

  private evict(followed: readonly BlockHeader[]): void {
    const { blocks, attempts } = this;
    const oldest = followed[followed.length - 1].number - this.retainedBlocks - EVICTION_SLACK_BLOCKS;
    // Bound the cache: endless reorgs would otherwise pile up blocks at the same heights.
    const hashes =
      blocks.size + attempts.size > MAX_SUFFIX + ALIGNED ? new Set(followed.map(({ hash }) => hash)) : undefined;
    const shouldDrop = (hash: Hex, number: number): boolean => number < oldest || hashes?.has(hash) === false;
    blocks.forEach(({ header }, hash) => shouldDrop(hash, header.number) && blocks.delete(hash));
    attempts.forEach(({ number }, hash) => shouldDrop(hash, number) && attempts.delete(hash));
  }

  /** Fetches the blocks that were never attempted and, if `retries` is set, those due for a retry. Never rejects. */
  private async startFetches(headers: readonly BlockHeader[], retries: boolean): Promise<void> {
    const { blocks, attempts } = this;
    const now = this.clock.now();
    const isDue = (last: Attempt | undefined): boolean =>
      last === undefined || (retries && last.batch.hasEnded === true && now >= last.retryAt);
    const due = headers.filter(({ hash }) => !blocks.has(hash) && isDue(attempts.get(hash)));
    if (due.length === 0) {
      return;
    }
    due.reverse();
    const batch: Batch = {};
    for (const { hash, number } of due) {
      const count = (attempts.get(hash)?.count ?? -1) + 1;
      attempts.set(hash, {
        number,
        count,
        retryAt: now + (FIRST_RETRY_MILLIS << Math.min(count, MAX_DOUBLINGS)),
        batch,
      });
    }
    batch.end = this.fetch(due, (block) => {
      blocks.set(block.header.hash, block);
      attempts.delete(block.header.hash);
    });
    await batch.end;
    batch.hasEnded = true;
  }

  private async fetch(headers: readonly BlockHeader[], keep: (block: BlockReceipts) => void): Promise<void> {
    const { upstream } = this;
    const missing = new Set(headers);
    await this.parties.fetchBlocks(headers, (header, rlp) => {
      try {
        keep(BlockReceipts.ofRlp(header, rlp, this.blobPrices));
        return missing.delete(header);
      } catch {
        return false;
      }
    });
    if (upstream !== undefined) {
      await Promise.allSettled([...missing].map(async (header) => keep(await upstream.singleWithReceipts(header))));
    }
  }

  private notSent({ number }: BlockHeader, advice: string): never {
    throw failed(
      `Neither party has sent block ${number} with receipts that fit its header${this.upstream ? ', nor has the upstream' : ''}. ` +
        `${advice} If it lasts, inform both operators; if the chain has had a fork, upgrade Morphogen.`,
    );
  }
}
