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
import { TIP_BLOCKS } from './tips.js';

/** The latest block, and those before it from which fees are suggested. */
const FOLLOWED = TIP_BLOCKS + 1;
/** So many are kept until a longer suffix is asked for. One poll of a filter tells no more. */
const MIN_KEPT = 128;
/** The latest block of a request may be so far behind the newest one, while a burst holds it. */
const SLACK = 8;
const FIRST_RETRY_MILLIS = 4000;
const MAX_DOUBLINGS = 4;

/** The last attempt to fetch a block that is not at hand. */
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
 * The newest blocks with their receipts, from the parties. Every block is fetched and verified when it comes, while the
 * wallet is in use. Older ones come only as a suffix of the chain, whose length follows from the request. A block that could
 * not be had is asked for again on a clock, never by a request: so a party that spoils blocks does not see who needs them.
 * Under cover traffic, requests get only what is followed.
 */
export class PartyBlocks {
  /** The length of the longest suffix. */
  readonly reach: number;
  private readonly blocks = new Map<Hex, BlockReceipts>();
  private readonly attempts = new Map<Hex, Attempt>();
  /** The last range in which an own transaction was searched. */
  private readonly searched = new Recent<Hex, BlockReceipts>(ALIGNED);
  /** The oldest block that is wanted in this spell of use. */
  private first = Infinity;
  private kept = MIN_KEPT;
  /** The oldest block that `follow` has last looked at. */
  private oldestFollowed = Infinity;
  /** Ends when `follow` has its headers, and so begins to fetch their blocks. */
  private finding: Promise<unknown> | undefined;
  /** When headers may be looked for again that could not be had. */
  private headersDue = -Infinity;

  /** @param upstream is asked for a block that neither party sends */
  constructor(
    private readonly parties: PartyHistory,
    private readonly chain: HeaderChain,
    private readonly blobPrices: BlobPrices,
    private readonly upstream: BlockStore | undefined,
    searchBlocks: number,
    private readonly clock: Clock,
  ) {
    this.reach = Math.max(FOLLOWED, Math.min(searchBlocks, MAX_SUFFIX));
  }

  get areServed(): boolean {
    return this.parties.chain().servesBlocks === true;
  }

  /**
   * Fetches the blocks that are due. Call it on a clock while the wallet is in use, also before the last call has ended:
   * else a request would ask for the next block first.
   */
  async follow(latest: Block): Promise<void> {
    if (this.clock.now() < this.headersDue || (this.chain.isCovered && this.finding !== undefined)) {
      return;
    }
    const finding = this.followedHeaders(latest).catch((error: unknown) => {
      this.headersDue = this.clock.now() + FIRST_RETRY_MILLIS;
      throw error;
    });
    const forget = (): void => (this.finding = undefined);
    this.finding = finding.then(forget, forget);
    const headers = await finding;
    this.evict(headers);
    await this.start(headers, true);
  }

  /** Notes that the wallet is not in use. The blocks that come meanwhile are not fetched afterwards. */
  rest(): void {
    this.first = Infinity;
  }

  /** Returns the oldest of the blocks that are fetched whether or not a request needs them. */
  followedFrom(latest: Block): number {
    return this.chain.isCovered ? this.oldestFollowed : this.advanceTo(latest);
  }

  /** Returns the first block of the longest suffix. */
  firstOfSuffix({ number }: Block): number {
    return Math.max(this.chain.isCovered ? this.oldestFollowed : 0, number - this.reach + 1);
  }

  /** Returns whether a block is in the longest suffix, or followed. */
  reaches(latest: Block, number: number): boolean {
    return (!this.chain.isCovered && latest.number - number < this.reach) || number >= this.followedFrom(latest);
  }

  /** Returns blocks that it reaches, oldest first. */
  async get(latest: Block, wanted: Range): Promise<BlockReceipts[]> {
    const { chain } = this;
    if (chain.isCovered) {
      await this.finding;
    }
    const headers = await chain.headers(latest, wanted);
    if (!chain.isCovered) {
      const first = this.widenTo(latest, wanted.first);
      void this.start(await chain.headers(latest, { first, last: latest.number }), false);
    }
    await Promise.all(headers.map(async ({ hash }) => this.attempts.get(hash)?.batch.end));
    return headers.map(
      (header) => this.blocks.get(header.hash) ?? this.notSent(header, 'They are asked again in the background.'),
    );
  }

  /**
   * Returns blocks of one aligned range that is older than any suffix, for a transaction that was pending when the wallet
   * was last in use. The parties see that range.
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

  /** Returns the blocks that are at hand, on the chain or not. */
  atHand(): BlockReceipts[] {
    return [...this.blocks.values()];
  }

  private async followedHeaders(latest: Block): Promise<BlockHeader[]> {
    const first = this.advanceTo(latest);
    if (this.chain.isCovered) {
      await this.chain.fetchFromParties(latest, first);
    }
    return this.chain.headers(latest, { first, last: latest.number });
  }

  private advanceTo({ number }: Block): number {
    this.first = Math.min(this.first, number - FOLLOWED + 1);
    return (this.oldestFollowed = Math.max(0, this.first, number - this.kept + 1));
  }

  /** Follows the shortest suffix that has a block, unless that is followed already. Returns the oldest that is followed. */
  private widenTo(latest: Block, number: number): number {
    if (number < this.followedFrom(latest)) {
      const suffix = Math.min(this.reach, Math.max(ALIGNED, 2 ** Math.ceil(Math.log2(latest.number - number + 1))));
      this.first = Math.min(this.first, latest.number - suffix + 1);
      this.kept = Math.max(this.kept, suffix);
    }
    return this.followedFrom(latest);
  }

  private evict(followed: readonly BlockHeader[]): void {
    const { blocks, attempts } = this;
    const oldest = followed[followed.length - 1].number - this.kept - SLACK;
    // Reorgs without end would leave ever more blocks at the same heights.
    const hashes =
      blocks.size + attempts.size > MAX_SUFFIX + ALIGNED ? new Set(followed.map(({ hash }) => hash)) : undefined;
    const goes = (hash: Hex, number: number): boolean => number < oldest || hashes?.has(hash) === false;
    blocks.forEach(({ header }, hash) => goes(hash, header.number) && blocks.delete(hash));
    attempts.forEach(({ number }, hash) => goes(hash, number) && attempts.delete(hash));
  }

  /** Fetches those of these blocks that were never tried. Never fails. */
  private async start(headers: readonly BlockHeader[], retries: boolean): Promise<void> {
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
    const lacking = new Set(headers);
    await this.parties.fetchBlocks(headers, (header, rlp) => {
      try {
        keep(BlockReceipts.ofRlp(header, rlp, this.blobPrices));
        return lacking.delete(header);
      } catch {
        return false;
      }
    });
    if (upstream !== undefined) {
      await Promise.allSettled([...lacking].map(async (header) => keep(await upstream.singleWithReceipts(header))));
    }
  }

  private notSent({ number }: BlockHeader, advice: string): never {
    throw failed(
      `Neither party has sent block ${number} with receipts that fit its header${this.upstream ? ', nor has the upstream' : ''}. ` +
        `${advice} If it lasts, inform both operators; if the chain has had a fork, upgrade Morphogen.`,
    );
  }
}
