import { MAX_ORDINARY } from './call-size.js';
import type { ScheduledCall } from './scheduled-call.js';
import { hasCode, PORTFOLIO, type Shape, shapeOf } from './shape.js';

const MAX_SMALL_CALLS = 8;
const MAX_SMALL_BYTES = 1024;

/** The burst that some calls would get by themselves. */
export interface Demand {
  readonly shape: Shape;
  /** How many it has at least. */
  readonly waves: number;
}

const sum = (calls: readonly ScheduledCall[], count: (call: ScheduledCall) => number): number =>
  calls.reduce((total, call) => total + count(call), 0);

export function demandOf(calls: readonly ScheduledCall[]): Demand {
  const areNew = calls.some(({ owed }) => owed !== 'nothing');
  const haveCode = calls.some(({ owed }) => owed === 'burst with code');
  const listed = areNew ? sum(calls, (call) => (call.isOfPortfolio ? call.size.listed : 0)) : 0;
  if (!haveCode && (listed > MAX_ORDINARY || needPortfolioWave(calls))) {
    const waves = Math.ceil(listed / PORTFOLIO.places.slots);
    return { shape: PORTFOLIO, waves: Math.min(Math.max(1, waves), PORTFOLIO.lengths.at(-1)!) };
  }
  const areMany = calls.length > MAX_SMALL_CALLS || sum(calls, ({ size }) => size.dataBytes) > MAX_SMALL_BYTES;
  const shape = shapeOf(areMany, haveCode);
  return { shape, waves: areNew ? shape.leastLength : 1 };
}

/** Returns whether calls wait for so many leaves of public contracts that the largest shape pays. */
export function needPortfolioWave(calls: readonly ScheduledCall[]): boolean {
  return sum(calls, (call) => (call.isOfPortfolio ? call.listedNeeds : 0)) > MAX_ORDINARY;
}

/** Returns how many waves calls add to a burst of a shape that covers theirs. */
export function wavesIn(running: Shape, { shape, waves }: Demand): number {
  return hasCode(shape) ? running.leastLength : waves;
}
