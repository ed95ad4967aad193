import type { WaveShape } from '../../read/wave.js';

/** The padded size and the timing of waves. The parties can see a wave's shape. */
export interface Shape {
  /** The capacities that the waves of a part take in turn. Any codes are in the first, and the slots in the last. */
  readonly capacities: readonly WaveShape[];
  /** The same for wide waves, which only small shapes have. */
  readonly wide?: readonly WaveShape[];
  /**
   * Minimum number of waves for the user's first call to a contract function. The minimum hides from the parties how
   * many waves the call really needs.
   */
  readonly minLength: number;
  /**
   * Pause between two waves, in which the EVM finds the state to fetch next. In multiples of `roundPause`, the client's
   * pause after each round trip.
   */
  readonly gap: number;
  /** The allowed lengths of a burst. Dummy waves pad each burst up to one of them. */
  readonly lengths: readonly number[];
}

const lengths = [1, 2, 4, 8, 12, 16, 24, 32, 48, 64];

const places = (accounts: number, slots: number, codes: number): WaveShape => ({ accounts, slots, codes });

export const SMALL: Shape = { capacities: [places(8, 8, 0)], wide: [places(16, 32, 0)], minLength: 4, gap: 2, lengths };
/**
 * A call needs a contract's account and code, and only then its slots, so each wave scans the tables for one of the
 * two. If they were halves of one wave, a party could refuse second halves to give a call free steps.
 */
export const SMALL_WITH_CODE: Shape = {
  capacities: [places(4, 0, 2), places(0, 8, 0)],
  wide: [places(8, 0, 2), places(0, 32, 0)],
  minLength: 8,
  gap: 2,
  lengths,
};
const LARGE: Shape = { capacities: [places(16, 32, 0)], minLength: 1, gap: 6, lengths };
const LARGE_WITH_CODE: Shape = { capacities: [places(16, 32, 8)], minLength: 4, gap: 12, lengths };
/**
 * The allowed numbers of waves for a portfolio. The steps are finer than for other reads: a wave of 256 slots takes
 * seconds on a home connection, so padding 5 waves to 8 would cost too much.
 */
export const PORTFOLIO: Shape = {
  capacities: [places(16, 256, 0)],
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

export const hasCode = (shape: Shape): boolean => shape.capacities[0].codes > 0;
export const slotsOf = (shape: Shape): number => shape.capacities.at(-1)!.slots;
export const isSmall = (shape: Shape): boolean => shape === SMALL || shape === SMALL_WITH_CODE;

/** Returns whether waves of `shape` can also serve RPC calls that need `other`. */
export function covers(shape: Shape, other: Shape): boolean {
  if (shape === PORTFOLIO || other === PORTFOLIO) {
    return shape === other;
  }
  return (isSmall(other) || !isSmall(shape)) && (hasCode(shape) || !hasCode(other));
}
