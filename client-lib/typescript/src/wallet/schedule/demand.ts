import { MAX_ORDINARY, MAX_SMALL } from './call-size.js';
import type { ScheduledCall } from './scheduled-call.js';
import { hasCode, PORTFOLIO, type Shape, shapeOf, slotsOf, SMALL, SMALL_WITH_CODE } from './shape.js';

/** The waves that a group of RPC calls needs. */
export interface Demand {
  readonly shape: Shape;
  /** The minimum number of waves. */
  readonly waves: number;
  /** The call targets of a demand without code. Each may need a place for an account. */
  readonly targets?: number;
  /** The waves that must follow in the same burst, as `follow-up.ts` explains. */
  readonly followUp?: Demand | undefined;
}

/** A small part grows by wide waves if its calls lack more slots than this. */
export const MAX_NARROW_LACK = 16;

type Count = (call: ScheduledCall) => number;

export const sum = (calls: readonly ScheduledCall[], count: Count): number =>
  calls.reduce((total, call) => total + count(call), 0);

const allTargets: Count = ({ size }) => Math.max(1, size.targets);
const otherTargets: Count = ({ size }) => size.targets - size.listed;

function withCode(calls: readonly ScheduledCall[], targets: Count): Demand {
  const shape = shapeOf(sum(calls, targets) > MAX_SMALL, true);
  return { shape, waves: shape.minLength };
}

/** Many public contracts get waves without code first, so that the shape with code need only fit the other targets. */
export function demandOf(calls: readonly ScheduledCall[]): Demand {
  const unserved = calls.filter(({ bursts, isNew, isFirstRun }) => bursts === 0 && (isNew || isFirstRun));
  const listed = unserved.some(({ isNew }) => isNew) ? sum(unserved, ({ size }) => size.listed) : 0;
  const needCode = calls.some(({ requiredBurst }) => requiredBurst === 'with code');
  if (needCode && listed <= MAX_SMALL) {
    return withCode(calls, (call) => (call.bursts === 0 ? allTargets(call) : otherTargets(call)));
  }
  const isPortfolio = calls.some(({ isInPortfolio }) => isInPortfolio);
  const targets = sum(calls, allTargets);
  const isLarge = targets > MAX_SMALL;
  // The spare waves of a small burst have room for a checkpoint, but the remainder of a portfolio has none.
  const mayHideHolding = (isLarge || isPortfolio) && calls.some(({ isFirstRun }) => isFirstRun);
  const followUp = needCode ? withCode(calls, otherTargets) : mayHideHolding ? { shape: SMALL, waves: 1 } : undefined;
  const areMany = (isPortfolio && listed > MAX_ORDINARY) || (!needCode && needPortfolioWave(calls));
  const shape = areMany ? PORTFOLIO : shapeOf(isLarge, false);
  const minLength = calls.some(({ requiredBurst }) => requiredBurst !== 'none') ? shape.minLength : 1;
  return { shape, waves: Math.max(minLength, Math.ceil(listed / slotsOf(shape))), targets, followUp };
}

/**
 * Returns whether to use the largest waves, which hold 256 slots. These waves pay off when portfolios still lack many
 * accounts or slots of public contracts.
 */
export function needPortfolioWave(calls: readonly ScheduledCall[]): boolean {
  return sum(calls, (call) => (call.isInPortfolio ? call.listedNeeds : 0)) > MAX_ORDINARY;
}

/** Returns whether the RPC calls lack more accounts and slots of public contracts than a small wave holds. */
export function needLargeWave(calls: readonly ScheduledCall[]): boolean {
  return sum(calls, ({ listedNeeds }) => listedNeeds) > MAX_SMALL;
}

export function needWideWaves(calls: readonly ScheduledCall[]): boolean {
  return sum(calls, ({ lack }) => lack) > MAX_NARROW_LACK;
}

/**
 * Returns how many waves to reserve for RPC calls that join an ongoing burst. `running` is the shape of its waves.
 * Where waves alternate, a step takes as many pairs as its accounts need: with fewer, the burst would grow only if the
 * call before was deep.
 */
export function wavesIn(running: Shape, { shape, waves, targets = 1 }: Demand): number {
  const step = running === SMALL_WITH_CODE ? 2 * Math.ceil(targets / running.capacities[0].accounts) : 1;
  return hasCode(shape) ? running.minLength : waves * step;
}
