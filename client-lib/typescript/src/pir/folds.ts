// Folds: several keys are scanned as one, and rotations keep their stripes apart (docs/protocol/lookups.md, "Folds").
import { concatBytes } from '@noble/hashes/utils.js';
import { randomFraction, shuffled } from '../read/batch.js';
import { lanesFor, stripeRows } from './lanes.js';

const MAX_KEYS = 32;
const MIN_ROW_BYTES = 2048;
/** In a burst, a misfit can add a wave, which would tell the parties some bits of an address. */
const MESSAGES_PER_MISFIT = 100_000_000n;
/** Under cover traffic, a misfit changes nothing that a party sees. */
const COVER_MESSAGES_PER_MISFIT = 25n;

/** Returns the length of each key's answer: the next prime after a row's. */
export function foldedBytes(rowBytes: number): number {
  const bytes = rowBytes + 1;
  for (let divisor = 2; divisor * divisor <= bytes; divisor++) {
    if (bytes % divisor === 0) {
      return foldedBytes(bytes);
    }
  }
  return bytes;
}

const rotationOf = (row: number, rowBytes: number): number =>
  Math.floor(row / stripeRows(rowBytes)) % foldedBytes(rowBytes);

/** Returns the fewest folds with which a misfit is rare enough; 0 if lanes or plain keys cost no more. */
export function foldsFor(lookups: number, rowsPerWay: number, rowBytes: number, isCover = false): number {
  const messagesPerMisfit = isCover ? COVER_MESSAGES_PER_MISFIT : MESSAGES_PER_MISFIT;
  const whole = Math.floor(rowsPerWay / stripeRows(rowBytes));
  // Stripes whose numbers are equal modulo an answer's length count as one. The last stripe may be partial.
  const stripes = Math.floor(whole / (Math.floor(whole / foldedBytes(rowBytes)) + 1));
  if (lookups > MAX_KEYS || rowBytes < MIN_ROW_BYTES || stripes < lookups) {
    return 0;
  }
  const otherwise = lanesFor(lookups, rowsPerWay, rowBytes)?.lanes ?? lookups;
  for (let folds = 1, subsets = lookups; folds < otherwise; folds++) {
    subsets = (subsets * (lookups - folds)) / (folds + 1);
    if (BigInt(subsets) * messagesPerMisfit < BigInt(stripes) ** BigInt(folds)) {
      return folds;
    }
  }
  return 0;
}

/**
 * Returns the row of each key. Equal rows share a key, and a stripe's rows beyond one for each fold are misfits. Random
 * rows take the keys that are left, so that decoding is always the same work.
 *
 * @param wanted in random order, one for each key
 */
export function deal(wanted: readonly number[], folds: number, rowsPerWay: number, rowBytes: number): number[] {
  const stripes = new Map<number, number[]>();
  for (let offered = 0, taken = 0; taken < wanted.length; offered++) {
    const row = wanted[offered] ?? Math.floor(randomFraction() * rowsPerWay);
    const rotation = rotationOf(row, rowBytes);
    const stripe = stripes.get(rotation) ?? [];
    if (stripe.length < folds && !stripe.includes(row)) {
      stripes.set(rotation, [...stripe, row]);
      taken++;
    }
  }
  // Consecutive keys are in different folds. A party that lies about a row has to guess which.
  return shuffled([...stripes.values()]).flat();
}

export interface Decoded {
  /** Key after key. The caller checks their seals. */
  readonly rows: Uint8Array;
  /** Whether these rows with zero padding give exactly the answers. */
  readonly isExact: boolean;
}

/** Gets the rows out of the XOR of all answers for one way. The number of steps depends on sizes alone. */
export function decode(folds: number, rowOf: readonly number[], answers: Uint8Array, rowBytes: number): Decoded {
  const length = foldedBytes(rowBytes);
  const all = rowOf.map((_, key) => answers.slice(key * length, (key + 1) * length));
  let wrongBits = 0;
  for (let fold = 0; fold < folds; fold++) {
    const isOfFold = (_: unknown, key: number): boolean => key % folds === fold;
    const sums = all.filter(isOfFold);
    const parities = sums.map(parityOf);
    solve(
      sums,
      rowOf.filter(isOfFold).map((row) => rotationOf(row, rowBytes)),
    );
    let parityOfRows = 0;
    for (const row of sums) {
      // The solution is known up to one byte that is added in all places, and the padding shows which.
      addRotated(row, new Uint8Array(length).fill(row[length - 1]), 0);
      wrongBits |= row.subarray(rowBytes).reduce((bits, byte) => bits | byte);
      parityOfRows ^= parityOf(row);
    }
    // A liar may add such a byte too. That changes no row, but the parity of its answer.
    for (const parity of parities) {
      wrongBits |= parity ^ parityOfRows;
    }
  }
  return { rows: concatBytes(...all.map((row) => row.subarray(0, rowBytes))), isExact: wrongBits === 0 };
}

/** Solves a fold's Vandermonde system in place, as by Björck and Pereyra. */
function solve(sums: readonly Uint8Array[], rotations: readonly number[]): void {
  const last = sums.length - 1;
  for (let step = 0; step < last; step++) {
    for (let i = last; i > step; i--) {
      addRotated(sums[i], sums[i - 1], rotations[step]);
    }
  }
  for (let step = last - 1; step >= 0; step--) {
    for (let i = step + 1; i <= last; i++) {
      sums[i].set(divided(sums[i], rotations[i], rotations[i - step - 1]));
      addRotated(sums[i - 1], sums[i], 0);
    }
  }
}

/** Reduces a place below twice the length, without a branch that secret stripes would decide. */
const wrapped = (at: number, length: number): number => at - (length & ((length - 1 - at) >> 31));

function addRotated(sum: Uint8Array, term: Uint8Array, rotation: number): void {
  for (let i = 0; i < term.length; i++) {
    sum[wrapped(i + rotation, term.length)] ^= term[i];
  }
}

/** Divides by x^a + x^b. Since the length is prime, steps of b - a visit every place. */
function divided(dividend: Uint8Array, a: number, b: number): Uint8Array {
  const { length } = dividend;
  const [parity, step] = [parityOf(dividend), wrapped(b - a + length, length)];
  const quotient = new Uint8Array(length);
  for (let at = step, running = 0; at !== 0; at = wrapped(at + step, length)) {
    running ^= dividend[wrapped(at + a, length)] ^ parity;
    quotient[at] = running;
  }
  return quotient;
}

function parityOf(bytes: Uint8Array): number {
  let parity = 0;
  for (let i = bytes.length - 1; i >= 0; i--) {
    parity ^= bytes[i];
  }
  return parity;
}
