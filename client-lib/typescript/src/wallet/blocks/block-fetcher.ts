import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { BlockHeader } from '../../view/block-header.js';
import { ALIGNED } from './block-range.js';
import { SharedFetches } from './shared-fetches.js';
import type { Upstream } from './upstream.js';
import { isCausedBy } from './upstream-failure.js';

/**
 * The retry timer gives up on a block after this many failed fetches (about a minute), except while new blocks are
 * being prefetched for a pending transaction or a log filter.
 */
const MAX_ATTEMPTS = 7;
const MAX_DELAY_MILLIS = 60_000;
/**
 * A timer normally retries failed fetches. If a retry is overdue by this long, a JSON-RPC request may fetch the block
 * instead.
 */
const OVERDUE_MILLIS = 30_000;
const PERMANENT_FAILURE_BACKOFF_MILLIS = 600_000;
const MAX_FAILURES = 16 * ALIGNED;

interface Failure {
  readonly header: BlockHeader;
  readonly error: unknown;
  readonly attempts: number;
  readonly dueAt: number;
}

/** Returns whether retrying is pointless: the block is pruned, or the response is too large. */
export function isPermanent(error: unknown): boolean {
  return isCausedBy(error, 'pruned', 'tooLarge');
}

/**
 * Fetches either block bodies or receipts from the upstream, with backoff after failures. A timer retries failed
 * fetches of recent receipts. Retries driven by the wallet's polling would stop once the wallet had its receipt, and so
 * show the upstream which block holds the user's transaction.
 */
export class BlockFetcher<T> {
  private readonly fetching = new SharedFetches<T>();
  private readonly failures = new Recent<Hex, Failure>(MAX_FAILURES);

  /**
   * @param hasRetryTimer whether a timer calls `retry` to repeat failed fetches
   * @param cached looks up the cached result of an earlier fetch
   */
  constructor(
    private readonly upstream: Upstream,
    private readonly hasRetryTimer: boolean,
    readonly cached: (header: BlockHeader) => T | undefined,
    private readonly fetch: (header: BlockHeader) => Promise<T>,
  ) {}

  async get(header: BlockHeader): Promise<T> {
    const failure = this.failures.get(header.hash);
    if (failure && this.upstream.clock.now() < failure.dueAt + (this.isRetriedByTimer(failure) ? OVERDUE_MILLIS : 0)) {
      throw failure.error;
    }
    return this.cached(header) ?? this.attempt(header);
  }

  /** Retries each failed fetch of a recent block, if the backoff for that fetch has expired. */
  async retry(isFollowing: boolean): Promise<void> {
    const due = [...this.failures]
      .map(([, one]) => one)
      .filter((one) => this.isRetriedByTimer(one) && one.dueAt <= this.upstream.clock.now())
      .filter(({ attempts }) => isFollowing || attempts < MAX_ATTEMPTS);
    await Promise.allSettled(due.map(({ header }) => this.attempt(header)));
  }

  private isRetriedByTimer({ header, error }: Failure): boolean {
    return this.hasRetryTimer && this.upstream.isRecent(header.number) && !isPermanent(error);
  }

  private attempt(header: BlockHeader): Promise<T> {
    const { hash } = header;
    return this.fetching.once(hash, async () => {
      try {
        const value = await this.fetch(header);
        this.failures.delete(hash);
        return value;
      } catch (error) {
        const before = this.failures.get(hash)?.attempts ?? 0;
        const dueAt = this.upstream.clock.now() + delayMillis(error, before);
        this.failures.set(hash, { header, error, attempts: before + 1, dueAt });
        throw error;
      }
    });
  }
}

function delayMillis(error: unknown, attemptsBefore: number): number {
  if (isPermanent(error)) {
    return PERMANENT_FAILURE_BACKOFF_MILLIS;
  }
  return attemptsBefore === 0 ? 0 : Math.min(1000 * 2 ** attemptsBefore, MAX_DELAY_MILLIS);
}
