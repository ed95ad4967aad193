import type { Block } from '../../read/account.js';
import { BackOff } from './back-off.js';
import type { Burst } from './burst.js';
import type { ScheduledCall } from './scheduled-call.js';
import { isSmall } from './shape.js';
import { type Step, Track, type TrackKind } from './track.js';

/** A portfolio's next wave waits for so many waves of a small burst. */
const MAX_WAVES_AHEAD = 8;

/** Hears of bursts, from within `next`. */
export interface ScheduleListener {
  /** A burst has begun while none ran. */
  busy?(): void;
  /** The last running burst has ended. */
  idle?(): void;
  ended?(burst: Burst): void;
}

/**
 * Decides when waves leave, and in which shape: all that the parties see. It knows of calls only what the user has asked,
 * and what kind of leaves they still wait for. The gateway has the same; proto/src/test/resources has traces for both.
 * Times are in milliseconds.
 */
export class Schedule {
  backOff = BackOff.NONE;
  private readonly ordinary: Track;
  private readonly portfolios: Track;
  /** Whether a portfolio's burst has ended since no burst last ran. */
  private hasPortfolioEnded = false;
  /** The small burst for which the portfolio's next wave has waited. */
  private ahead: Burst | undefined;

  /** @param roundPause the client's; the time between two waves is a multiple of it */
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

  /** Adds a call, or tells that it has changed its block or begun to wait. */
  update(call: ScheduledCall): void {
    this.trackOf(call).update(call);
    for (const one of this.ordinary.takePortfolio()) {
      one.isOfPortfolio = true;
      this.portfolios.update(one);
    }
  }

  /** Ends a call. A new one gets its burst all the same. */
  close(call: ScheduledCall): void {
    this.trackOf(call).close(call);
  }

  /** Moves the calls for the latest block that wait for a later burst, so that its block does not tell when they came. */
  moveLatest(latest: Block): void {
    this.ordinary.moveLatest(latest);
    this.portfolios.moveLatest(latest);
  }

  /** Returns the next step of a track. Do not ask while a wave of that track is on its way. */
  next(kind: TrackKind, now: number): Step {
    const track = this[kind];
    if (track.burst !== undefined) {
      const step = track.goOn(now);
      if (step !== undefined) {
        return kind === 'ordinary' ? step : this.behindSmallBurst(step);
      }
      this.end(kind, track.end(), now);
    }
    return this.begin(kind, now);
  }

  private trackOf({ isOfPortfolio }: ScheduledCall): Track {
    return isOfPortfolio ? this.portfolios : this.ordinary;
  }

  /** Lets one small burst have the line between two waves of a portfolio. */
  private behindSmallBurst(step: Step): Step {
    if (typeof step === 'number') {
      return step;
    }
    const small = this.ordinary.burst;
    const goesFirst = small && isSmall(small.shape) && small.sent < MAX_WAVES_AHEAD && (this.ahead ?? small) === small;
    this.ahead = goesFirst ? small : undefined;
    return goesFirst ? Infinity : step;
  }

  private begin(kind: TrackKind, now: number): Step {
    const other = this.ordinary.burst ?? this.portfolios.burst;
    // Bursts that overlapped without end would hold the latest block for ever, or give a liar guesses without a back-off.
    if ((kind === 'portfolios' && this.hasPortfolioEnded) || other?.isDamaged) {
      return Infinity;
    }
    const step = this[kind].begin(now, this.backOff.until);
    if (typeof step !== 'number' && other === undefined) {
      this.listener.busy?.();
    }
    return step;
  }

  private end(kind: TrackKind, ended: Burst, now: number): void {
    if (ended.isDamaged) {
      this.backOff = this.backOff.next(now);
    }
    this.hasPortfolioEnded = kind === 'portfolios' && this.isRunning;
    if (!this.isRunning) {
      this.listener.idle?.();
    }
    this.listener.ended?.(ended);
  }
}
