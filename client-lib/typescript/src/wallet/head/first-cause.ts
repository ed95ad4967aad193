import { MorphogenError } from '../../failure.js';
import { CODE, failed, Overdue, ProviderError } from '../rpc/rpc-error.js';
import type { Parties } from './parties.js';

/** Returns whether the machine seems to have no network, since neither party can be reached. */
export function isOffline(parties: Parties): boolean {
  return parties.unreachable().length === 2;
}

/** Returns the error of a relay that has not answered, with the network as its first cause if that is down. */
export function unansweredByRelay(message: string, parties: Parties): ProviderError {
  return isOffline(parties) ? new ProviderError(CODE.disconnected, `${outageOf(parties)} ${message}`) : failed(message);
}

/** Returns the sentence for the user while a party cannot be reached. */
export function outageOf(parties: Parties): string | undefined {
  const [party, other] = parties.unreachable();
  if (party === undefined) {
    return undefined;
  }
  return other === undefined
    ? `Party ${party} cannot be reached. If this machine's network works, inform the party's operator.`
    : "Neither party can be reached. Check this machine's network connection.";
}

/**
 * Names an unreachable party in an error that follows from it, and returns any other error as it is. The request has
 * failed by then, so a party that hides changes no traffic.
 */
export function withFirstCause(error: unknown, parties: Parties): unknown {
  const outage = outageOf(parties);
  if (outage && error instanceof MorphogenError && /^(UNAVAILABLE|DEADLINE_PASSED)$/.test(error.reason)) {
    const { message, reason, facts } = error;
    return new ProviderError(CODE.disconnected, `${outage} ${message}`, { reason, facts });
  }
  return outage && error instanceof Overdue ? new ProviderError(CODE.disconnected, outage) : error;
}
