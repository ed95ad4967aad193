import type { ProviderError } from '../rpc/rpc-error.js';
import { upstreamError } from './upstream-failure.js';

/** Older blocks are fetched only in aligned ranges of so many, so that the upstream cannot tell which is wanted. */
export const ALIGNED = 64;

/** Consecutive blocks, both ends included. */
export interface Range {
  readonly first: number;
  readonly last: number;
}

export function only(number: number): Range {
  return { first: number, last: number };
}

/** Returns the aligned range with this block, as far as the chain has it. */
export function around(number: number, newest: number): Range {
  const first = number - (number % ALIGNED);
  return { first, last: Math.min(first + ALIGNED - 1, newest) };
}

/** Cuts a range where aligned ranges end. */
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

/** Like Promise.all, but a failure ends nothing early. */
export async function forAll<T, R>(blocks: readonly T[], fetch: (block: T) => Promise<R>): Promise<R[]> {
  const all = blocks.map(fetch);
  await Promise.allSettled(all);
  return Promise.all(all);
}

export function lacksBlock(number: number): ProviderError {
  return upstreamError(
    'behind',
    `does not have block ${number} of the parties' chain; an old one may have been pruned`,
  );
}
