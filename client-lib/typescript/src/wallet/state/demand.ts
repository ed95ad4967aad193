import { MAX_ORDINARY } from './call-size.js';
import { FollowUp } from './follow-up.js';
import type { ScheduledCall } from './scheduled-call.js';
import { hasCode, PORTFOLIO, type Shape, shapeOf } from './shape.js';

const MAX_SMALL_CALLS = 8;
const MAX_SMALL_BYTES = 1024;

/** The batches of PIR lookups that a group of RPC calls needs. `shape` is the size of each batch. */
export interface Demand {
  readonly shape: Shape;
  /** The minimum number of waves (batches of PIR lookups) to send. */
  readonly waves: number;
  /** Whether one small batch must follow them, as `FollowUp` explains. */
  readonly hasFollowUp: boolean;
}

const sum = (calls: readonly ScheduledCall[], count: (call: ScheduledCall) => number): number =>
  calls.reduce((total, call) => total + count(call), 0);

export function demandOf(calls: readonly ScheduledCall[]): Demand {
  const demand = (shape: Shape, waves: number): Demand => ({
    shape,
    waves,
    hasFollowUp: FollowUp.isRequired(calls, shape),
  });
  const areNew = calls.some(({ requiredBurst }) => requiredBurst !== 'none');
  const haveCode = calls.some(({ requiredBurst }) => requiredBurst === 'with code');
  const listed = areNew ? sum(calls, (call) => (call.isInPortfolio ? call.size.listed : 0)) : 0;
  if (!haveCode && (listed > MAX_ORDINARY || needPortfolioWave(calls))) {
    const waves = Math.ceil(listed / PORTFOLIO.capacity.slots);
    return demand(PORTFOLIO, Math.min(Math.max(1, waves), PORTFOLIO.lengths.at(-1)!));
  }
  const areMany = calls.length > MAX_SMALL_CALLS || sum(calls, ({ size }) => size.dataBytes) > MAX_SMALL_BYTES;
  const shape = shapeOf(areMany, haveCode);
  return demand(shape, areNew ? shape.minLength : 1);
}

/**
 * Returns whether to use the largest PIR batches, which hold 256 slots. These batches pay off when bulk reads, such as
 * token balance scans, still lack many accounts or slots of well-known contracts.
 */
export function needPortfolioWave(calls: readonly ScheduledCall[]): boolean {
  return sum(calls, (call) => (call.isInPortfolio ? call.listedNeeds : 0)) > MAX_ORDINARY;
}

/**
 * Returns how many PIR batches to reserve for RPC calls that join an ongoing series of batches. `running` is the size
 * of each batch in that series.
 */
export function wavesIn(running: Shape, { shape, waves }: Demand): number {
  return hasCode(shape) ? running.minLength : waves;
}
