import type { Hex } from '../../hex.js';
import { heightOf, MAX_PENDING_BLOCKS, type SentTransaction, UNDATED } from './sent-transaction.js';

/** It is low because a browser's localStorage holds about 5 million characters. */
const MAX_TRANSACTIONS = 256;
/** Bounds their JSON too, since one transaction may have much data or many logs. */
const MAX_CHARS = 2 << 20;
const MAX_UNACCEPTED_CHARS = MAX_CHARS / 4;

/**
 * Returns the records that stay, of all in their order. Any caller can make records that no relay accepts, so those have
 * limits of their own.
 */
export function withinLimits(all: readonly SentTransaction[]): SentTransaction[] {
  const [accepted, others] = [all.filter(({ isAccepted }) => isAccepted), all.filter(({ isAccepted }) => !isAccepted)];
  const kept = new Set([...trimmed(accepted, MAX_CHARS), ...trimmed(others, MAX_UNACCEPTED_CHARS)]);
  return all.filter((one) => kept.has(one));
}

/**
 * Returns whether a transaction may count as accepted that the relay had already. Any caller can replay public ones, so
 * they get only half of the limits, and cannot evict the user's.
 */
export function hasRoomForReplay(all: readonly SentTransaction[], hash: Hex): boolean {
  const isOver = overAmong(all);
  const isPending = (one: SentTransaction): boolean => one.isAccepted && !isOver(one);
  const counted = all.filter((one) => one.hash === hash || isPending(one));
  return (
    counted.some((one) => one.hash === hash && isPending(one)) ||
    (counted.length <= MAX_TRANSACTIONS / 2 && JSON.stringify(counted).length <= MAX_CHARS / 2)
  );
}

/** Returns a test for the records that are settled, dropped, or had expired when another was sent. */
function overAmong(all: readonly SentTransaction[]): (one: SentTransaction) => boolean {
  const oldest = Math.max(...all.map(heightOf)) - MAX_PENDING_BLOCKS;
  return (one) => Boolean(one.isSettled || one.isDropped) || (heightOf(one) !== UNDATED && heightOf(one) < oldest);
}

/**
 * Never evicts the newest record. Those that are over go first. A needed one counts for at most half of the limit. Otherwise a
 * contract could evict it with its logs, and the parties would see the search for its hash.
 */
function trimmed(all: readonly SentTransaction[], maxChars: number): Iterable<SentTransaction> {
  const newest = all.at(-1);
  const isNeeded = (one: SentTransaction): boolean => !one.isSettled || one === newest;
  const sizes = new Map(
    all.map((one) => [one, Math.min(JSON.stringify(one).length, isNeeded(one) ? maxChars / 2 : Infinity)]),
  );
  while (sizes.size > MAX_TRANSACTIONS || [...sizes.values()].reduce((sum, size) => sum + size, 0) > maxChars) {
    const older = [...sizes.keys()].filter((one) => one !== newest);
    const weights = sizes.size > MAX_TRANSACTIONS ? new Map([...sizes.keys()].map((one) => [one, 1])) : sizes;
    sizes.delete(older.find(overAmong(all)) ?? oldestOfLargestSender(older, weights));
  }
  return sizes.keys();
}

/** A caller who fills the store with transactions of its own thus evicts those. */
function oldestOfLargestSender(
  candidates: readonly SentTransaction[],
  sizes: ReadonlyMap<SentTransaction, number>,
): SentTransaction {
  const bySender = new Map<unknown, number>();
  sizes.forEach((size, { pending }) => bySender.set(pending?.from, (bySender.get(pending?.from) ?? 0) + size));
  const sizeOf = ({ pending }: SentTransaction): number => bySender.get(pending?.from)!;
  return candidates.reduce((found, one) => (sizeOf(one) > sizeOf(found) ? one : found));
}
