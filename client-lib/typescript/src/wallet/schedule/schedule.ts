import type { Block } from '../../read/account.js';
import { BackOff } from './back-off.js';
import type { Burst } from './burst.js';
import { MAX_ORDINARY } from './call-size.js';
import { sum } from './demand.js';
import type { ScheduledCall } from './scheduled-call.js';
import { isSmall } from './shape.js';
import { type Step, Track, type TrackKind } from './track.js';

/**
 * Maximum number of small waves that may go ahead of the next wave of a large RPC request, such as a scan of token
 * balances.
 */
const MAX_WAVES_AHEAD = 8;
/** A call that comes this soon after a queued portfolio with its selector is taken for a piece of it. */
const PIECE_WINDOW_MILLIS = 100;

/** Notified when bursts start and end. Called synchronously from `Schedule.poll`. */
export interface ScheduleListener {
  /** Called when a burst starts while no other is in progress. */
  onBusy?(): void;
  /** Called when a burst ends and no other is in progress. */
  onIdle?(): void;
  /** Called when a burst grows, which frees the RPC calls that waited for its padding. */
  onBurstGrown?(): void;
  onBurstEnded?(burst: Burst): void;
}

/**
 * Decides the timing and shape of waves. The parties see both, so the scheduler is told little about an RPC call: only
 * facts about the parameters, and the kind of state that the call lacks.
 *
 * The Java gateway has the same scheduler; the two share the test vectors in burst-traces.json. Times are in
 * milliseconds.
 */
export class Schedule {
  backOff = BackOff.NONE;
  private readonly ordinary: Track;
  private readonly portfolios: Track;
  /**
   * Whether the track for portfolios finished a burst while the track for ordinary RPC calls was still sending. The
   * next portfolio must then wait, because "latest" advances only when both tracks are idle.
   */
  private hasPortfolioEnded = false;
  /** The burst for small RPC requests that has priority now. Large requests wait meanwhile. */
  private yieldingTo: Burst | undefined;

  /**
   * Creates an empty schedule.
   *
   * @param roundPause the client's pause after each round trip, in milliseconds; also the unit of the delays between
   *   waves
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

  /**
   * Enqueues an RPC call, or reschedules one that has moved to another block or started waiting for a lookup. Queued
   * calls of one function become a portfolio once they are large enough together.
   */
  update(call: ScheduledCall): void {
    this.trackOf(call).update(call);
    const pieces = this.ordinary.piecesBeside(call);
    const isLatePiece = (): boolean =>
      pieces.includes(call) &&
      this.portfolios
        .piecesBeside(call)
        .some(({ openedAt }) => Math.abs(call.openedAt - openedAt) <= PIECE_WINDOW_MILLIS);
    if (sum(pieces, ({ size }) => size.targets) > MAX_ORDINARY || isLatePiece()) {
      for (const piece of pieces) {
        this.ordinary.dequeue(piece);
        piece.isInPortfolio = true;
        this.portfolios.update(piece);
      }
    }
  }

  /**
   * Marks an RPC call as finished. The user's first call to a contract function still triggers dummy waves, so the
   * parties cannot tell that the cache answered the call.
   */
  close(call: ScheduledCall): void {
    this.trackOf(call).close(call);
  }

  /**
   * Moves queued RPC calls for "latest" to the new latest block. Waves at the old block would tell the parties when the
   * calls arrived.
   */
  moveLatest(latest: Block): void {
    this.ordinary.moveLatest(latest);
    this.portfolios.moveLatest(latest);
  }

  /**
   * Advances a track, and returns whether to send a wave or wait. A wave that is to be sent counts as in flight until
   * the burst is told its outcome.
   */
  poll(kind: TrackKind, now: number): Step {
    const step = this.advance(kind, now);
    if (typeof step !== 'number') {
      step.depart(now);
    }
    return step;
  }

  private advance(kind: TrackKind, now: number): Step {
    const track = this[kind];
    if (track.burst !== undefined) {
      const { paddingSince } = track.burst;
      const step = track.advance(now, (kind === 'ordinary' ? this.portfolios : this.ordinary).burst);
      if (track.burst.paddingSince !== paddingSince) {
        this.listener.onBurstGrown?.();
      }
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
   * Delays a large RPC request's next wave while a burst for small requests is using the bandwidth. The delayed wave
   * waits for at most one burst, so large requests do not starve.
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
    // Wait for the other track to finish its burst. "latest" advances only when both tracks are idle. And if that burst
    // got a corrupt answer, starting now would bypass the back-off, which limits how often a malicious party can probe
    // what the wallet reads.
    if ((kind === 'portfolios' && this.hasPortfolioEnded) || other?.hasWrongSeal) {
      return Infinity;
    }
    const step = this[kind].tryStart(now, this.backOff.until, other);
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
