import { randomBytes } from '@noble/hashes/utils.js';

const SMALL = [0, 1, 8, 32];
const LARGE = 128;

/**
 * Returns to how many a batch is filled up with random items: 1, 8, 32 or a multiple of 128. So the parties do not learn
 * how many accounts a wallet has.
 */
export function batchSize(items: number): number {
  return SMALL.find((small) => small >= items) ?? LARGE * Math.ceil(items / LARGE);
}

export function filledUp<T>(items: readonly T[], size: number, random: () => T): T[] {
  return [...items, ...Array.from({ length: size - items.length }, random)];
}

let pool = new Uint32Array(0);
let used = 0;

/** Asking the system for each number would take longer than all else in a large wave. */
export function randomFraction(): number {
  if (used === pool.length) {
    [pool, used] = [new Uint32Array(randomBytes(4096).buffer), 0];
  }
  return pool[used++] / 2 ** 32;
}

/** Returns the items in random order. */
export function shuffled<T>(items: readonly T[]): T[] {
  const order = [...items];
  for (let i = order.length - 1; i > 0; i--) {
    const other = Math.floor(randomFraction() * (i + 1));
    [order[i], order[other]] = [order[other], order[i]];
  }
  return order;
}

/** Returns the items in parts of this size; the last has the rest. */
export function dividedBy<T>(size: number, items: readonly T[]): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));
}
