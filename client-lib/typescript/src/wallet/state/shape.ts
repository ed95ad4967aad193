import type { WaveShape } from '../../read/wave.js';

/**
 * A fixed size and timing to which waves (batches of PIR lookups) are padded. The servers can see which one is used.
 */
export interface Shape {
  readonly capacity: WaveShape;
  /** Minimum number of waves (batches of PIR lookups) sent for a first-time call. */
  readonly minLength: number;
  /** Interval between two waves of PIR lookups, in multiples of `roundPause`. Calls execute speculatively during it. */
  readonly gap: number;
  /** The allowed numbers of waves (batches of PIR lookups) in a burst. A burst is padded up to one of them. */
  readonly lengths: readonly number[];
}

const lengths = [1, 2, 4, 8, 12, 16, 24, 32, 48, 64];

const SMALL: Shape = { capacity: { accounts: 8, slots: 8, codes: 0 }, minLength: 4, gap: 2, lengths };
const SMALL_WITH_CODE: Shape = { capacity: { accounts: 4, slots: 4, codes: 1 }, minLength: 8, gap: 2, lengths };
const LARGE: Shape = { capacity: { accounts: 16, slots: 32, codes: 0 }, minLength: 1, gap: 6, lengths };
const LARGE_WITH_CODE: Shape = { capacity: { accounts: 16, slots: 32, codes: 8 }, minLength: 4, gap: 12, lengths };
/**
 * Bulk reads are padded in finer steps: each wave of 256 slot lookups takes seconds on a home connection, so rounding 5
 * waves up to 8 would cost too much.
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

/** Returns whether calls that need the batch size `other` may join a running burst of lookups with this batch size. */
export function covers(shape: Shape, other: Shape): boolean {
  if (shape === PORTFOLIO || other === PORTFOLIO) {
    return shape === other;
  }
  return (isSmall(other) || !isSmall(shape)) && (hasCode(shape) || !hasCode(other));
}
