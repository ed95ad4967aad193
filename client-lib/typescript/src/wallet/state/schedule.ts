import type { Block } from '../../read/account.js';
import { BackOff } from './back-off.js';
import type { Burst } from './burst.js';
import type { ScheduledCall } from './scheduled-call.js';
import { isSmall } from './shape.js';
import { type Step, Track, type TrackKind } from './track.js';

/**
 * Maximum number of small waves (batches of PIR lookups) that may go ahead of the next wave of a large RPC request,
 * such as a scan of token balances.
 */
const MAX_WAVES_AHEAD = 8;

/** Notified when bursts (series of PIR batches) start and end. Called synchronously from `Schedule.poll`. */
export interface ScheduleListener {
  /** Called when a series of PIR batches starts while no other is in progress. */
  onBusy?(): void;
  /** Called when a series of PIR batches ends and no other is in progress. */
  onIdle?(): void;
  onBurstEnded?(burst: Burst): void;
}

/**
 * Decides the timing and size of waves (padded batches of PIR lookups), which is all that the servers see of them. To
 * limit what that leaks, it knows an RPC call only by its parameters and the kind of state that it lacks. The Java
 * gateway has the same scheduler; both are tested against burst-traces.json. Times are in milliseconds.
 */
export class Schedule {
  backOff = BackOff.NONE;
  private readonly ordinary: Track;
  private readonly portfolios: Track;
  /**
   * Whether the PIR batches for a portfolio (RPC request for many token balances or the like) ended while those for
   * ordinary RPC calls were still being sent. The next portfolio then waits for those too, since "latest" only advances
   * when both have ended.
   */
  private hasPortfolioEnded = false;
  /** The burst (series of small PIR batches) for which large RPC requests are pausing, to leave it the bandwidth. */
  private yieldingTo: Burst | undefined;

  /**
   * Creates an empty schedule of PIR lookups.
   *
   * @param roundPause the PIR client's pause after each round trip, in milliseconds; batches of lookups are spaced by
   *   multiples of it
   */
  constructor(
    roundPause: number,
    private readonly listener: ScheduleListener,
  ) {
    this.ordinary = new Track('ordinary', roundPause);
    this.portfolios = new Track('portfolios', roundPause);
  }

  get isRunning(): boolean {
    return (this.ordinary.burst ?? this.portfolios.burst) !== undefined;
  }

  get size(): number {
    return this.ordinary.size + this.portfolios.size;
  }

  /** Enqueues an RPC call, or reschedules one that has moved to another block or started waiting for a PIR lookup. */
  update(call: ScheduledCall): void {
    this.trackOf(call).update(call);
    for (const one of this.ordinary.drainPortfolio()) {
      one.isInPortfolio = true;
      this.portfolios.update(one);
    }
  }

  /**
   * Marks an RPC call as finished. If it was the first call to a contract function, PIR lookups are still sent for it,
   * as dummies, so that the servers cannot tell that the cache answered it.
   */
  close(call: ScheduledCall): void {
    this.trackOf(call).close(call);
  }

  /**
   * Moves queued RPC calls for "latest" to the new latest block. PIR lookups at the old block would tell the servers
   * when the calls arrived.
   */
  moveLatest(latest: Block): void {
    this.ordinary.moveLatest(latest);
    this.portfolios.moveLatest(latest);
  }

  /**
   * Advances a track (queue of RPC calls), and returns whether to send PIR lookups or wait. Must not be called while
   * that track has lookups in flight.
   */
  poll(kind: TrackKind, now: number): Step {
    const track = this[kind];
    if (track.burst !== undefined) {
      const step = track.advance(now);
      if (step !== undefined) {
        return kind === 'ordinary' ? step : this.yieldToSmallBurst(step);
      }
      this.finish(kind, track.finish(), now);
    }
    return this.tryStart(kind, now);
  }

  private trackOf({ isInPortfolio }: ScheduledCall): Track {
    return isInPortfolio ? this.portfolios : this.ordinary;
  }

  /**
   * Delays the next PIR batch of large RPC requests so that a burst (series) of small batches gets the bandwidth first.
   * Each batch yields to one burst at most, so large requests do not starve.
   */
  private yieldToSmallBurst(step: Step): Step {
    if (typeof step === 'number') {
      return step;
    }
    const small = this.ordinary.burst;
    const goesFirst =
      small && isSmall(small.shape) && small.sent < MAX_WAVES_AHEAD && (this.yieldingTo ?? small) === small;
    this.yieldingTo = goesFirst ? small : undefined;
    return goesFirst ? Infinity : step;
  }

  private tryStart(kind: TrackKind, now: number): Step {
    const other = this.ordinary.burst ?? this.portfolios.burst;
    // Wait until the other queue of RPC calls ends its series of PIR batches. If the two queues could overlap forever,
    // "latest" would never advance, and the back-off after a corrupt answer would not stop a malicious server from
    // probing again.
    if ((kind === 'portfolios' && this.hasPortfolioEnded) || other?.hasWrongSeal) {
      return Infinity;
    }
    const step = this[kind].tryStart(now, this.backOff.until);
    if (typeof step !== 'number' && other === undefined) {
      this.listener.onBusy?.();
    }
    return step;
  }

  private finish(kind: TrackKind, ended: Burst, now: number): void {
    if (ended.hasWrongSeal) {
      this.backOff = this.backOff.next(now);
    }
    this.hasPortfolioEnded = kind === 'portfolios' && this.isRunning;
    if (!this.isRunning) {
      this.listener.onIdle?.();
    }
    this.listener.onBurstEnded?.(ended);
  }
}
