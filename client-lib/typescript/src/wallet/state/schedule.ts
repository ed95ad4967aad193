import type { Block } from '../../read/account.js';
import { BackOff } from './back-off.js';
import type { Burst } from './burst.js';
import type { ScheduledCall } from './scheduled-call.js';
import { isSmall } from './shape.js';
import { type Step, Track, type TrackKind } from './track.js';

/** Maximum number of small waves (batches of PIR lookups) that may go ahead of a bulk read's next wave. */
const MAX_WAVES_AHEAD = 8;

/** Notified when bursts of PIR lookups start and end. Called synchronously from `Schedule.poll`. */
export interface ScheduleListener {
  /** Called when a burst of PIR lookups starts while no other is running. */
  onBusy?(): void;
  /** Called when the last running burst of PIR lookups has ended. */
  onIdle?(): void;
  onBurstEnded?(burst: Burst): void;
}

/**
 * Decides the timing and size of waves (padded batches of PIR lookups), which is all that the servers see of them. Its
 * only inputs about a call are the request and the kind of state that it is waiting for. The Java gateway has the same
 * scheduler; both are tested against burst-traces.json. Times are in milliseconds.
 */
export class Schedule {
  backOff = BackOff.NONE;
  private readonly ordinary: Track;
  private readonly portfolios: Track;
  /**
   * Whether a bulk read's burst of lookups has ended during an ordinary burst. The next bulk read waits until that one
   * ends too.
   */
  private hasPortfolioEnded = false;
  /** The small burst of PIR lookups to which a bulk read is currently yielding the connection. */
  private yieldingTo: Burst | undefined;

  /**
   * @param roundPause the PIR client's pause after each round trip, in milliseconds; batches are spaced by multiples of
   *   it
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

  /** Enqueues a call, or reschedules one that has changed its block or started waiting for a lookup. */
  update(call: ScheduledCall): void {
    this.trackOf(call).update(call);
    for (const one of this.ordinary.drainPortfolio()) {
      one.isInPortfolio = true;
      this.portfolios.update(one);
    }
  }

  /**
   * Closes a call. A first-time call still causes its burst of PIR lookups, so that traffic does not reveal cache hits.
   */
  close(call: ScheduledCall): void {
    this.trackOf(call).close(call);
  }

  /**
   * Moves queued calls for "latest" to the new latest block, so that the block they query does not reveal when they
   * arrived.
   */
  moveLatest(latest: Block): void {
    this.ordinary.moveLatest(latest);
    this.portfolios.moveLatest(latest);
  }

  /**
   * Advances a track (call queue), and returns whether to send lookups or wait. Must not be called while that track has
   * lookups in flight.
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
   * Delays a bulk read's next wave of PIR lookups so that a small burst gets the bandwidth first. Yields to one burst
   * per wave.
   */
  private yieldToSmallBurst(step: Step): Step {
    if (typeof step === 'number') {
      return step;
    }
    const small = this.ordinary.burst;
    const goesFirst = small && isSmall(small.shape) && small.sent < MAX_WAVES_AHEAD && (this.yieldingTo ?? small) === small;
    this.yieldingTo = goesFirst ? small : undefined;
    return goesFirst ? Infinity : step;
  }

  private tryStart(kind: TrackKind, now: number): Step {
    const other = this.ordinary.burst ?? this.portfolios.burst;
    // Let the other queue's burst of lookups end first. Endlessly overlapping bursts would pin "latest" forever, or let
    // a malicious server keep corrupting answers without a back-off.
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
