// The follow-up is the second part of a burst that reads many tokens, and is sent whether it is needed or not. If the
// request also calls contracts that are not public, it is the waves with code. Otherwise it is one small wave: a token
// that keeps balances in checkpoints reads a second slot only for a holder, so a wave on demand would show the holding.
import { needLargeWave, sum } from './demand.js';
import type { ScheduledCall } from './scheduled-call.js';
import { hasCode, type Shape, slotsOf, SMALL } from './shape.js';

export const fitsSmallWave = (calls: readonly ScheduledCall[]): boolean =>
  sum(calls, ({ roundSize }) => roundSize) <= slotsOf(SMALL);

/**
 * Returns whether the RPC calls have the state that they first asked for, and one small wave holds what they lack now.
 * Before waves with code, only public contracts count, so that the first part shows nothing of the others.
 */
export function suffices(followUp: Shape, calls: readonly ScheduledCall[]): boolean {
  const precedesCode = hasCode(followUp);
  const waiting = calls.filter(({ isWaiting, listedNeeds }) => (precedesCode ? listedNeeds > 0 : isWaiting));
  const fits = precedesCode
    ? !needLargeWave(waiting)
    : fitsSmallWave(waiting) && !waiting.some(({ needsCode }) => needsCode);
  return fits && waiting.every(({ rounds }) => rounds > 1);
}

/**
 * Returns the RPC calls whose few further slots must wait until the other calls have caught up. Otherwise a holder's
 * checkpoint could take the last place in a full wave, and so cause another.
 */
export function postponed(calls: readonly ScheduledCall[]): ScheduledCall[] {
  // A call that waits for code would never catch up.
  const waiting = calls.filter(({ isWaiting, isFirstRun, needsCode }) => isWaiting && isFirstRun && !needsCode);
  const fewestRounds = Math.min(...waiting.map(({ rounds }) => rounds));
  const further = waiting.filter((call) => call.rounds > fewestRounds && fitsSmallWave([call]));
  return fitsSmallWave(further) ? further : [];
}
