import type { PartyView } from './view.js';

/** Keeps the parties' hosts from one start to the next. A key names one party beside the other. Neither method fails. */
export interface HostMemory {
  recall(key: string): readonly string[];
  keep(key: string, hosts: readonly string[]): void;
}

const sorted = (hosts: readonly string[]): string[] => [...new Set(hosts)].sort();

/** What one pair of parties has agreed on says nothing about another pair. */
export function hostsKey(party: readonly string[], other: readonly string[]): string {
  return `${sorted(party).join()} beside ${sorted(other).join()}`;
}

/**
 * Returns a party's hosts if both parties state the same ones, in an order that no party chooses; otherwise none. Alone, a
 * party could give each client a name of its own, and the other one could name itself.
 */
export function agreedHosts(own: readonly string[] = [], byOther: readonly string[] = []): string[] {
  return sorted(own).join() === sorted(byOther).join() ? sorted(own) : [];
}

/** @param configured the URLs of party 0's coordinators, and of party 1's */
export function keepAgreedHosts(
  memory: HostMemory,
  configured: readonly (readonly string[])[],
  views: readonly PartyView[],
): void {
  views.forEach((view, party) => {
    const hosts = agreedHosts(view.coordinators, views[1 - party].otherCoordinators);
    if (hosts.length > 0) {
      memory.keep(hostsKey(configured[party], configured[1 - party]), hosts);
    }
  });
}
