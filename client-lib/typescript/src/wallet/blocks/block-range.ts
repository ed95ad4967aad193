import type { ProviderError } from '../rpc/rpc-error.js';
import { upstreamError } from './upstream-failure.js';

/**
 * Except near the chain head, blocks are fetched from the upstream in aligned ranges of this size. The upstream then
 * cannot tell which block of a range the user wants.
 */
export const ALIGNED = 64;

/** An inclusive range of block numbers. */
export interface Range {
  readonly first: number;
  readonly last: number;
}

export function only(number: number): Range {
  return { first: number, last: number };
}

/** Returns the aligned 64-block range that contains block `number`, cut off at block `newest`. */
export function around(number: number, newest: number): Range {
  const first = number - (number % ALIGNED);
  return { first, last: Math.min(first + ALIGNED - 1, newest) };
}

/** Splits the range at every multiple of 64 blocks. */
export function piecesOf({ first, last }: Range): Range[] {
  const pieces: Range[] = [];
  for (let from = first; from <= last; from = around(from, last).last + 1) {
    pieces.push({ first: from, last: around(from, last).last });
  }
  return pieces;
}

export function sizeOf({ first, last }: Range): number {
  return last - first + 1;
}

export function contains({ first, last }: Range, number: number): boolean {
  return first <= number && number <= last;
}

/** Fetches all blocks concurrently. Unlike Promise.all, waits for every fetch to settle before it rejects. */
export async function forAll<T, R>(blocks: readonly T[], fetch: (block: T) => Promise<R>): Promise<R[]> {
  const all = blocks.map(fetch);
  await Promise.allSettled(all);
  return Promise.all(all);
}

export function missingBlockError(number: number): ProviderError {
  return upstreamError(
    'behind',
    `does not have block ${number} of the parties' chain; an old one may have been pruned`,
  );
}
