import type { WaveShape } from '../../read/wave.js';

/** A shape of bursts that the parties can see. */
export interface Shape {
  readonly places: WaveShape;
  /** The waves that a new call gets at least. */
  readonly leastLength: number;
  /** Round pauses between two waves: the time in which calls run ahead. */
  readonly gap: number;
  /** The numbers of waves that a burst may have. */
  readonly lengths: readonly number[];
}

const lengths = [1, 2, 4, 8, 12, 16, 24, 32, 48, 64];

const SMALL: Shape = { places: { accounts: 8, slots: 8, codes: 0 }, leastLength: 4, gap: 2, lengths };
const SMALL_NEW: Shape = { places: { accounts: 4, slots: 4, codes: 1 }, leastLength: 8, gap: 2, lengths };
const LARGE: Shape = { places: { accounts: 16, slots: 32, codes: 0 }, leastLength: 1, gap: 6, lengths };
const LARGE_NEW: Shape = { places: { accounts: 16, slots: 32, codes: 8 }, leastLength: 4, gap: 12, lengths };
/** A wave of this shape takes seconds on a home line, so padding to 8 would cost too much. */
export const PORTFOLIO: Shape = {
  places: { accounts: 16, slots: 256, codes: 0 },
  leastLength: 1,
  gap: 6,
  lengths: [1, 2, 4, 5, 6, 8],
};

export function shapeOf(isLarge: boolean, withCode: boolean): Shape {
  if (isLarge) {
    return withCode ? LARGE_NEW : LARGE;
  }
  return withCode ? SMALL_NEW : SMALL;
}

export const hasCode = (shape: Shape): boolean => shape.places.codes > 0;
export const isSmall = (shape: Shape): boolean => shape === SMALL || shape === SMALL_NEW;

/** Returns whether calls that would get the other shape may join a burst of this one. */
export function covers(shape: Shape, other: Shape): boolean {
  if (shape === PORTFOLIO || other === PORTFOLIO) {
    return shape === other;
  }
  return (isSmall(other) || !isSmall(shape)) && (hasCode(shape) || !hasCode(other));
}
