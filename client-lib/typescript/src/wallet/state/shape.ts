import type { WaveShape } from '../../read/wave.js';

/** The padded size and the timing of waves (batches of PIR lookups). The servers can see a wave's shape. */
export interface Shape {
  readonly capacity: WaveShape;
  /**
   * Minimum number of PIR batches for the user's first call to a contract function. The minimum hides from the servers
   * how many batches the call really needs.
   */
  readonly minLength: number;
  /**
   * Pause between two PIR batches, in which the EVM finds the state to fetch next. In multiples of `roundPause`, the
   * PIR client's pause after each round trip.
   */
  readonly gap: number;
  /** The allowed lengths of a series of PIR batches. Dummy batches pad each series up to one of them. */
  readonly lengths: readonly number[];
}

const lengths = [1, 2, 4, 8, 12, 16, 24, 32, 48, 64];

export const SMALL: Shape = { capacity: { accounts: 8, slots: 8, codes: 0 }, minLength: 4, gap: 2, lengths };
const SMALL_WITH_CODE: Shape = { capacity: { accounts: 4, slots: 4, codes: 1 }, minLength: 8, gap: 2, lengths };
const LARGE: Shape = { capacity: { accounts: 16, slots: 32, codes: 0 }, minLength: 1, gap: 6, lengths };
const LARGE_WITH_CODE: Shape = { capacity: { accounts: 16, slots: 32, codes: 8 }, minLength: 4, gap: 12, lengths };
/**
 * The allowed numbers of PIR batches for a portfolio (a bulk read, such as a scan of token balances). The steps are
 * finer than for other reads: a batch of 256 slots takes seconds on a home connection, so padding 5 batches to 8 would
 * cost too much.
 */
export const PORTFOLIO: Shape = {
  capacity: { accounts: 16, slots: 256, codes: 0 },
  minLength: 1,
  gap: 6,
  lengths: [1, 2, 4, 5, 6, 8],
};

export function shapeOf(isLarge: boolean, withCode: boolean): Shape {
  if (isLarge) {
    return withCode ? LARGE_WITH_CODE : LARGE;
  }
  return withCode ? SMALL_WITH_CODE : SMALL;
}

export const hasCode = (shape: Shape): boolean => shape.capacity.codes > 0;
export const isSmall = (shape: Shape): boolean => shape === SMALL || shape === SMALL_WITH_CODE;

/** Returns whether PIR batches of size `shape` can also serve RPC calls that need batches of size `other`. */
export function covers(shape: Shape, other: Shape): boolean {
  if (shape === PORTFOLIO || other === PORTFOLIO) {
    return shape === other;
  }
  return (isSmall(other) || !isSmall(shape)) && (hasCode(shape) || !hasCode(other));
}
