import type { ScheduledCall } from './scheduled-call.js';
import { hasCode, isSmall, type Shape, SMALL } from './shape.js';

const readsTokens = ({ isFirstRun, size }: ScheduledCall): boolean => isFirstRun && size.listed > 0;

/** A small burst has a wave to spare for a checkpoint while its calls name no more listed tokens than this. */
const MAX_TOKENS_WITH_SPARE_WAVE = (SMALL.minLength - 1) * SMALL.capacity.slots;

const fitsSmallWave = (calls: readonly ScheduledCall[]): boolean =>
  calls.reduce((sum, { roundSize }) => sum + roundSize, 0) <= SMALL.capacity.slots;

/**
 * The follow-up wave: one small batch of PIR lookups that follows the first read of many tokens, needed or not. A token
 * that keeps balances in checkpoints reads a second slot only for a holder, so a wave on demand would show the holding.
 */
export class FollowUp {
  /** Whether the follow-up is the next wave to be sent. */
  isDue = false;
  /** The waves reserved by RPC calls that joined later. They come after the follow-up, whenever those calls came. */
  deferredWaves = 0;

  constructor(private readonly calls: readonly ScheduledCall[]) {}

  /** Returns whether RPC calls that are served in this shape get a follow-up. That follows from their parameters. */
  static isRequired(calls: readonly ScheduledCall[], shape: Shape): boolean {
    const reading = calls.filter(readsTokens);
    const tokens = reading.reduce((sum, { size }) => sum + size.listed, 0);
    const hasSpareWave =
      isSmall(shape) && tokens <= MAX_TOKENS_WITH_SPARE_WAVE && !reading.some((call) => call.isInPortfolio);
    return !hasCode(shape) && reading.length > 0 && !hasSpareWave;
  }

  get hasExecutingCall(): boolean {
    return this.calls.some(({ isExecuting }) => isExecuting);
  }

  /** Whether the RPC calls have the state that they first asked for, and one small wave holds what they lack now. */
  get suffices(): boolean {
    const waiting = this.calls.filter(({ isWaiting }) => isWaiting);
    return waiting.every(({ rounds, needsCode }) => rounds > 1 && !needsCode) && fitsSmallWave(waiting);
  }

  /**
   * Returns the RPC calls whose few further slots must wait until the other calls have caught up. Otherwise a holder's
   * checkpoint could take the last place in a full wave, and so cause another.
   *
   * @param inBurst the calls that the burst still serves. One that has left it for its code would never catch up
   */
  postponed(inBurst: ReadonlySet<ScheduledCall>): ScheduledCall[] {
    const waiting = this.calls.filter((call) => call.isWaiting && readsTokens(call) && inBurst.has(call));
    const fewestRounds = Math.min(...waiting.map(({ rounds }) => rounds));
    const further = waiting.filter((call) => call.rounds > fewestRounds && fitsSmallWave([call]));
    return fitsSmallWave(further) ? further : [];
  }
}
