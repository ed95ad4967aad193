// Lanes: each stripe of rows is scanned with one key of each lane, not with all keys (docs/protocol/lookups.md, "Lanes").
import { shuffled } from '../read/batch.js';
import { type Seed, sipHash } from './siphash.js';

export interface Lanes {
  readonly lanes: number;
  readonly keysPerLane: number;
}

/** In place of the key of a row that has got none. */
export const MISFIT = -1;

/** Each row holds: maximum number of lookups, minimum number of stripes, number of lanes, and keys per lane. */
export const LANE_TABLE: readonly (readonly number[])[] = [
  [16, 900, 5, 5],
  [16, 64, 8, 3],
  [16, 32, 9, 3],
  [33, 3000, 5, 9],
  [33, 750, 6, 7],
  [32, 350, 7, 6],
  [33, 64, 10, 4],
  [33, 32, 13, 3],
  [40, 350, 8, 6],
  [40, 53, 12, 4],
  [48, 350, 7, 8],
  [48, 53, 13, 4],
  [64, 750, 7, 10],
  [64, 350, 8, 9],
  [64, 53, 14, 5],
  [64, 16, 24, 3],
  [66, 350, 8, 9],
  [66, 53, 14, 5],
  [80, 350, 9, 10],
  [80, 53, 15, 6],
  [104, 750, 8, 14],
  [104, 53, 17, 7],
  [128, 3000, 8, 17],
  [128, 350, 10, 14],
  [128, 53, 20, 7],
  [128, 16, 36, 4],
  [160, 350, 11, 15],
  [160, 53, 21, 8],
  [192, 350, 11, 18],
  [192, 53, 23, 9],
  [256, 350, 12, 22],
  [256, 53, 28, 10],
  [256, 16, 60, 5],
  [256, 13, 64, 5],
  [264, 750, 10, 27],
  [264, 53, 28, 10],
];

/** The most lookups that a line has. */
export const MAX_LOOKUPS_IN_LANES = 264;

export function stripeRows(rowBytes: number): number {
  return Math.max(1024, 2 ** (31 - Math.clz32((8 << 20) / rowBytes)));
}

/** Returns the first line that is enough and not a quarter too long; nothing if plain keys are better. */
export function lanesFor(lookups: number, rowsPerWay: number, rowBytes: number): Lanes | undefined {
  const stripes = Math.floor(rowsPerWay / stripeRows(rowBytes));
  const line = LANE_TABLE.find(([most, least]) => most >= lookups && 4 * most < 5 * lookups && least <= stripes);
  return line && { lanes: line[2], keysPerLane: line[3] };
}

/** Returns the keys that scan a row, one of each lane. */
export function keysOf({ lanes, keysPerLane }: Lanes, seed: Seed, rowBytes: number, row: number): number[] {
  const place = new Uint8Array(12);
  const fields = new DataView(place.buffer);
  fields.setBigUint64(0, BigInt(Math.floor(row / stripeRows(rowBytes))), true);
  return Array.from({ length: lanes }, (_, lane) => {
    fields.setUint32(8, lane, true);
    return lane * keysPerLane + Number((sipHash(seed, place) * BigInt(keysPerLane)) >> 64n);
  });
}

/** Returns `keysOf` for the rows of one way. It hashes once for a stripe: with 60 lanes, a wave would take 370,000 hashes. */
export function keysByStripe(lanes: Lanes, seed: Seed, rowBytes: number): (row: number) => readonly number[] {
  const known = new Map<number, number[]>();
  return (row) => {
    const stripe = Math.floor(row / stripeRows(rowBytes));
    const keys = known.get(stripe) ?? keysOf(lanes, seed, rowBytes, row);
    known.set(stripe, keys);
    return keys;
  };
}

/**
 * Gives each row one of the keys that scan it, by augmenting paths; equal rows share one. Rows and lanes are taken in
 * random order, so that a party that lies about a row has to guess its key.
 */
export function match(rows: readonly number[], scanning: (row: number) => readonly number[]): number[] {
  const candidates = new Map(rows.map((row) => [row, shuffled(scanning(row))]));
  const rowOfKey = new Map<number, number>();
  const place = (row: number, tried: Set<number>): boolean => {
    const keys = candidates.get(row)!;
    const key =
      keys.find((one) => !rowOfKey.has(one)) ??
      keys.find((one) => !tried.has(one) && place(rowOfKey.get(one)!, tried.add(one)));
    if (key !== undefined) {
      rowOfKey.set(key, row);
    }
    return key !== undefined;
  };
  shuffled([...candidates.keys()]).forEach((row) => place(row, new Set()));
  const keyOfRow = new Map([...rowOfKey].map(([key, row]) => [row, key]));
  return rows.map((row) => keyOfRow.get(row) ?? MISFIT);
}
