import type { Clock } from '../clock.js';
import { MAX_WAIT_MILLIS, WaitingRequests } from './waiting-requests.js';

const MAX_CONCURRENT = 8;
/** After so many refusals in a row, which take a minute or more, all calls that wait fail. */
const MAX_REFUSALS = 7;
const SECOND_MILLIS = 1000;
const MAX_OWN_PAUSE_MILLIS = 30_000;
const MAX_PAUSE_MILLIS = 120_000;
/** Deadlines are looked at so often during a pause. */
const MAX_SLEEP_MILLIS = 500;
/** A single refusal may be chance, so it slows calls only so far. */
const MAX_FIRST_GAP_MILLIS = 100;
const MAX_GAP_MILLIS = 4000;
const MIN_SLOWING = 1.25;
const MAX_SLOWING = 4;
const GAP_HALF_LIFE_MILLIS = 60_000;

/** Which calls go first: fees and the newest blocks, then blocks that are followed. */
export const RANK = { urgent: 0, recent: 1, old: 2 } as const;

/** One call, which keeps its place in the queue when it is refused. */
export interface Turn {
  readonly rank: number;
  readonly sequence: number;
  readonly queuedAt: number;
  startedAt: number;
  pausesAtStart: number;
  refusals: number;
}

/**
 * Decides when each call goes to the upstream. After a refusal for its rate limit all calls pause, and then go on somewhat
 * more slowly than it has taken them. That depends on its answers and on the blocks' age alone, never on a secret.
 */
export class Pacer {
  readonly requests: WaitingRequests;
  private queue: { readonly turn: Turn; readonly resolve: (mayGo: boolean) => void }[] = [];
  /** When the calls of the last second began that were not refused. */
  private taken: number[] = [];
  private running = 0;
  private turns = 0;
  private pauses = 0;
  private refusalsInARow = 0;
  private refusedAt = 0;
  private mustSlow = false;
  private gapMillis = 0;
  private gapSetAt = 0;
  private nextAt = -Infinity;
  private cancelSleep: (() => void) | undefined;
  private isClosed = false;

  constructor(private readonly clock: Clock) {
    this.requests = new WaitingRequests(clock);
  }

  newTurn(rank: number): Turn {
    return { rank, sequence: this.turns++, queuedAt: this.clock.now(), startedAt: 0, pausesAtStart: 0, refusals: 0 };
  }

  /** Resolves when a call may go; with false if it is given up. Otherwise `ended` or `refused` must follow. */
  await(turn: Turn): Promise<boolean> {
    return new Promise((resolve) => {
      this.queue.push({ turn, resolve });
      this.queue.sort(({ turn: one }, { turn: other }) => one.rank - other.rank || one.sequence - other.sequence);
      this.advance();
    });
  }

  /** Ends a call that the upstream has not refused for its rate limit. */
  ended({ startedAt, pausesAtStart }: Turn): void {
    this.running--;
    this.refusalsInARow = pausesAtStart === this.pauses ? 0 : this.refusalsInARow;
    this.taken = [...this.taken.filter((at) => at > startedAt - SECOND_MILLIS), startedAt];
    this.advance();
  }

  /** Pauses all calls, for as long as the upstream asks or longer, and awaits this one's turn again. */
  async refused(turn: Turn, retryAfterMillis: number): Promise<boolean> {
    this.running--;
    let pause = Math.min(retryAfterMillis, MAX_PAUSE_MILLIS);
    // Calls that were under way together count as one refusal.
    if (turn.pausesAtStart === this.pauses) {
      this.pauses++;
      this.refusedAt = this.clock.now();
      this.mustSlow = this.refusalsInARow === 0;
      pause = Math.max(pause, Math.min(SECOND_MILLIS << this.refusalsInARow, MAX_OWN_PAUSE_MILLIS));
      this.refusalsInARow = Math.min(this.refusalsInARow + 1, MAX_REFUSALS);
    }
    this.nextAt = Math.max(this.nextAt, this.clock.now() + pause);
    if (++turn.refusals === MAX_REFUSALS || this.refusalsInARow === MAX_REFUSALS) {
      this.drop(() => true);
      return false;
    }
    return this.await(turn);
  }

  /** Gives up all calls that wait, and all later ones. */
  close(): void {
    this.isClosed = true;
    this.cancelSleep?.();
    this.advance();
  }

  private advance(): void {
    this.drop(() => this.isClosed);
    while (this.queue.length > 0 && this.running < MAX_CONCURRENT) {
      const left = this.nextAt - this.clock.now();
      if (left > 0) {
        this.cancelSleep ??= this.clock.after(Math.min(left, MAX_SLEEP_MILLIS), () => this.wake());
        return;
      }
      const { turn, resolve } = this.queue.shift()!;
      this.start(turn);
      resolve(true);
    }
  }

  private wake(): void {
    this.cancelSleep = undefined;
    this.requests.expire();
    const isForNobody = this.requests.areGivenUp();
    this.drop(({ rank, queuedAt }) =>
      rank === RANK.urgent ? this.clock.now() - queuedAt >= MAX_WAIT_MILLIS : isForNobody,
    );
    this.advance();
  }

  private start(turn: Turn): void {
    const now = this.clock.now();
    if (this.mustSlow) {
      // Only now have the calls ended that were under way at the refusal.
      const count = this.taken.filter((at) => at > this.refusedAt - SECOND_MILLIS).length;
      const measured = MIN_SLOWING * Math.max(SECOND_MILLIS / Math.max(1, count), this.gap());
      this.gapMillis = Math.min(measured, Math.max(MAX_SLOWING * this.gap(), MAX_FIRST_GAP_MILLIS), MAX_GAP_MILLIS);
      this.gapSetAt = now;
      this.mustSlow = false;
    }
    this.running++;
    turn.startedAt = now;
    turn.pausesAtStart = this.pauses;
    this.nextAt = now + Math.round(this.gap());
  }

  /** The gap between calls shrinks with time, since the limit may have been somebody else's doing. */
  private gap(): number {
    return this.gapMillis / 2 ** ((this.clock.now() - this.gapSetAt) / GAP_HALF_LIFE_MILLIS);
  }

  private drop(goes: (turn: Turn) => boolean): void {
    const going = this.queue.filter(({ turn }) => goes(turn));
    this.queue = this.queue.filter((one) => !going.includes(one));
    going.forEach(({ resolve }) => resolve(false));
  }
}
