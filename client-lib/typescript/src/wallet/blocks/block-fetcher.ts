import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { BlockHeader } from '../../view/block-header.js';
import { ALIGNED } from './block-range.js';
import { SharedFetches } from './shared-fetches.js';
import type { Upstream } from './upstream.js';
import { isCausedBy } from './upstream-failure.js';

/** The clock makes so many attempts, in about a minute, unless blocks are followed. */
const MAX_ATTEMPTS = 7;
const MAX_DELAY_MILLIS = 60_000;
/** A retry that is overdue by so long is not the clock's any more. */
const OVERDUE_MILLIS = 30_000;
const LASTING_MILLIS = 600_000;
const MAX_FAILURES = 16 * ALIGNED;

interface Failure {
  readonly header: BlockHeader;
  readonly error: unknown;
  readonly attempts: number;
  readonly dueAt: number;
}

/** Returns whether asking again is of no use. */
export function willLast(error: unknown): boolean {
  return isCausedBy(error, 'pruned', 'tooLarge');
}

/**
 * Fetches one part of blocks, their bodies or their receipts, and decides when a failure is tried again. For the receipts
 * of a new block the clock does that, not a wallet's polls: those end when something is found.
 */
export class BlockFetcher<T> {
  private readonly fetching = new SharedFetches<T>();
  private readonly failures = new Recent<Hex, Failure>(MAX_FAILURES);

  /**
   * @param isOnTheClock whether `retry` is called
   * @param kept finds what fetch has given before
   */
  constructor(
    private readonly upstream: Upstream,
    private readonly isOnTheClock: boolean,
    readonly kept: (header: BlockHeader) => T | undefined,
    private readonly fetch: (header: BlockHeader) => Promise<T>,
  ) {}

  async get(header: BlockHeader): Promise<T> {
    const failure = this.failures.get(header.hash);
    if (failure && this.upstream.clock.now() < failure.dueAt + (this.isOfTheClock(failure) ? OVERDUE_MILLIS : 0)) {
      throw failure.error;
    }
    return this.kept(header) ?? this.attempt(header);
  }

  /** Tries those new blocks again whose time has come. */
  async retry(isFollowing: boolean): Promise<void> {
    const due = [...this.failures]
      .map(([, one]) => one)
      .filter((one) => this.isOfTheClock(one) && one.dueAt <= this.upstream.clock.now())
      .filter(({ attempts }) => isFollowing || attempts < MAX_ATTEMPTS);
    await Promise.allSettled(due.map(({ header }) => this.attempt(header)));
  }

  private isOfTheClock({ header, error }: Failure): boolean {
    return this.isOnTheClock && this.upstream.isNew(header.number) && !willLast(error);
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
  if (willLast(error)) {
    return LASTING_MILLIS;
  }
  return attemptsBefore === 0 ? 0 : Math.min(1000 * 2 ** attemptsBefore, MAX_DELAY_MILLIS);
}
