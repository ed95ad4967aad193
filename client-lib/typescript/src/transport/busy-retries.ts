import type { MorphogenError } from '../failure.js';

const FIRST_MILLIS = 100;
const MAX_DOUBLINGS = 5;

/**
 * Returns the milliseconds after which a node that has said BUSY wants to be asked again; Infinity if it names none. After
 * the client has dropped a dead connection, a new one may work at once.
 */
export function retryAfter({ reason, facts }: MorphogenError): number {
  if (facts.staleConnection) {
    return 0;
  }
  return reason === 'BUSY' && /^\d{1,9}$/.test(facts.retryAfterMillis) ? Number(facts.retryAfterMillis) : Infinity;
}

/**
 * Waits for what the node has asked for, but at least for a time that doubles, and up to a quarter more at random. Fails at once
 * with the failure if that names no time, or one past the end.
 *
 * @param retries how often the same request has waited already
 * @param end as `performance.now()` tells it
 */
export async function awaitRetry(failure: MorphogenError, retries: number, end: number): Promise<void> {
  const least = Math.max(retryAfter(failure), FIRST_MILLIS << Math.min(retries, MAX_DOUBLINGS));
  const millis = least * (1 + Math.random() / 4);
  if (performance.now() + millis >= end) {
    throw failure;
  }
  await new Promise((resolve) => setTimeout(resolve, millis));
}
