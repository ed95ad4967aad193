import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Recent } from '../../recent.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { Clock } from '../clock.js';
import { Overdue } from '../rpc/rpc-error.js';
import type { BlobPrices } from './blob-prices.js';
import { ALIGNED, around, contains, type Range } from './block-range.js';
import { BlockReceipts } from './block-receipts.js';
import type { BlockStore } from './block-store.js';
import type { HeaderChain } from './header-chain.js';
import { MAX_SUFFIX, MAX_WAVE_BLOCK_INTERVAL, type PartyHistory } from './party-history.js';
import { cacheLowestTips, TIP_BLOCKS } from './gas-price-oracle.js';

/** Minimum number of blocks to prefetch: one more than the gas price oracle samples for a fee suggestion. */
const MIN_FOLLOWED_BLOCKS = TIP_BLOCKS + 1;
/**
 * Initial number of recent blocks to cache: enough for one eth_getFilterChanges response. The cache grows if the user
 * asks for blocks further back.
 */
const MIN_CACHED_BLOCKS = 128;
/**
 * Number of blocks by which cache eviction is delayed. The wallet's `latest` block stays fixed during a burst, so
 * requests may lag the chain head.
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
 * Fetches, verifies and caches recent blocks and receipts from the parties. While the wallet is in use, every new block
 * is prefetched ("followed"). A request for a block before the prefetched range downloads a whole range that ends at
 * the chain head, so the parties cannot tell which block the user wants. Only a timer retries failed fetches. If
 * JSON-RPC requests caused retries, a party could corrupt a block to learn who needs that block. If the wallet sends
 * cover traffic, requests get only prefetched blocks.
 */
export class PartyBlocks {
  /** The maximum number of recent blocks that may be downloaded from the parties to answer a JSON-RPC request. */
  readonly reach: number;
  private readonly blocks = new Map<Hex, BlockReceipts>();
  private readonly attempts = new Map<Hex, Attempt>();
  /** Caches the old blocks most recently downloaded to search for one of the user's transactions. */
  private readonly searched = new Recent<Hex, BlockReceipts>(ALIGNED);
  /** The block number at which prefetching starts. Reset when the wallet goes idle. */
  private first = Infinity;
  private retainedBlocks = MIN_CACHED_BLOCKS;
  /** The number of the oldest block that the background prefetch currently covers. */
  private oldestFollowed = Infinity;
  private newestFollowed = 0;
  /** The block prefetcher's header download, if one is in flight. Settles before the block bodies are downloaded. */
  private fetchingHeaders: Promise<unknown> | undefined;
  /** The earliest time at which the block prefetcher may retry after failing to fetch headers. */
  private headersDue = -Infinity;

  /** @param upstream the fallback for blocks that neither party delivers */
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
   * Prefetches new blocks and retries failed downloads. Call periodically while the wallet is in use, without awaiting
   * the previous call. Waiting could leave a new block for a JSON-RPC request to download, and that download would show
   * the parties that the user is active.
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
   * Resets the range of blocks to prefetch when the wallet goes idle. Prefetching later resumes near the chain head,
   * without backfilling the gap.
   */
  stopFollowing(): void {
    this.first = Infinity;
  }

  /** Returns the number of the oldest block that the background prefetch covers. */
  followedFrom(latest: Block): number {
    return this.chain.hasCoverTraffic ? this.oldestFollowed : this.windowStart(latest);
  }

  /**
   * Pins the start of the prefetched block range, taking `latest` as the chain head. Call before relying on prefetched
   * blocks. Without the pin, a new head could push a block out of the range. Downloading that block on demand would
   * show the parties that the user is active.
   */
  anchorWindow(latest: Block): void {
    if (!this.chain.hasCoverTraffic) {
      this.advanceTo(latest);
    }
  }

  /** Returns the first block number of the recent range that the wallet may download from the parties. */
  firstOfSuffix({ number }: Block): number {
    return Math.max(this.chain.hasCoverTraffic ? this.oldestFollowed : 0, number - this.reach + 1);
  }

  /** Returns whether a block is prefetched, or recent enough to download from the parties on demand. */
  isInReach(latest: Block, number: number): boolean {
    return (!this.chain.hasCoverTraffic && latest.number - number < this.reach) || number >= this.followedFrom(latest);
  }

  /**
   * Returns the wanted blocks with their receipts, oldest first. Each block must be prefetched, or recent enough to
   * download from the parties on demand.
   */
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
    return headers.map((header) => this.blocks.get(header.hash) ?? this.notSent(header, 'Retrying in the background.'));
  }

  /**
   * Fetches blocks that are too old for the cache of recent blocks. Used to find a transaction that may have been mined
   * while the wallet was idle. The parties learn the aligned 64-block range that contains `wanted`.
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
      true,
    );
    return headers
      .filter(({ number }) => contains(wanted, number))
      .map((header) => found.get(header.hash) ?? this.notSent(header, 'Try again.'));
  }

  /** Returns the blocks already downloaded from the parties, canonical or not. Makes no network request. */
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
    // A gap that is too long to be filled, as after sleep, counts as a time in which the wallet was idle.
    if (!this.chain.hasCoverTraffic && latest.number - this.newestFollowed > this.retainedBlocks) {
      this.stopFollowing();
    }
    this.newestFollowed = Math.max(this.newestFollowed, latest.number);
    // With cover traffic, `latest` may be an older, aligned block, whose fees need the blocks before it.
    const lag = this.chain.hasCoverTraffic ? latest.number % MAX_WAVE_BLOCK_INTERVAL : 0;
    this.first = Math.min(this.first, latest.number - lag - MIN_FOLLOWED_BLOCKS + 1);
    return (this.oldestFollowed = this.windowStart(latest));
  }

  /**
   * Extends the range of prefetched blocks back to block `number`. Rounds the range's length up to 64, 128 or 256, so
   * the parties cannot tell which block the user wants. Returns the range's first block number.
   */
  private widenTo(latest: Block, number: number): number {
    if (number < this.advanceTo(latest)) {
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

  /**
   * Fetches the blocks not yet requested. If `retries` is set, also repeats failed fetches that are due for a retry.
   * Never rejects.
   */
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
      if (this.chain.hasCoverTraffic) {
        // Sampling on request would stall the connections just before a transaction, which a party could notice.
        cacheLowestTips(block.block);
      }
    });
    await batch.end;
    batch.hasEnded = true;
  }

  private async fetch(
    headers: readonly BlockHeader[],
    keep: (block: BlockReceipts) => void,
    isApart = false,
  ): Promise<void> {
    const { upstream } = this;
    const missing = new Set(headers);
    const tryAccept = (header: BlockHeader, rlp: Uint8Array): boolean => {
      try {
        keep(BlockReceipts.ofRlp(header, rlp, this.blobPrices));
        return missing.delete(header);
      } catch {
        return false;
      }
    };
    await this.parties.fetchBlocks(headers, tryAccept, isApart);
    if (upstream !== undefined) {
      await Promise.allSettled([...missing].map(async (header) => keep(await upstream.singleWithReceipts(header))));
    }
  }

  private notSent({ number }: BlockHeader, advice: string): never {
    throw new Overdue(
      `Neither party has sent block ${number} with receipts that match its header${this.upstream ? ', nor has the upstream' : ''}. ` +
        `${advice} If it persists, inform both operators; if the chain has forked, upgrade Morphogen.`,
    );
  }
}
