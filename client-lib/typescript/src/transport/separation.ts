import { MorphogenError } from '../failure.js';
import { isOnion } from './tor.js';
import type { PartyView } from '../view/view.js';

/**
 * Fails with PARTY_MISBEHAVES if both parties name the same process, in whatever spelling: it would get both keys of a
 * pair. A browser cannot resolve names, so this finds mistakes only. Every process must also state its party before it
 * gets a key.
 *
 * @param coordinators the URLs of party 0's coordinators, and of party 1's
 */
export function requireSeparate(coordinators: readonly [string[], string[]], views: readonly PartyView[] = []): void {
  const [zero, one] = coordinators.map((urls, party) => placesOf(urls, views[party]));
  const both = [...one].find((place) => zero.has(place));
  if (both !== undefined) {
    throw new MorphogenError(
      'PARTY_MISBEHAVES',
      `Both parties name ${both} as theirs. It would learn what is looked up, so the client sends nothing.`,
    );
  }
}

/**
 * Returns the coordinators that a view names, unless the other party names them too. That is no failure, since coordinators
 * get no keys, and two behind proxies may well advertise the same private address.
 */
export function ownCoordinators(view: PartyView, otherUrls: string[], other: PartyView): string[] {
  const taken = placesOf(otherUrls, other, other.coordinators);
  return (view.coordinators ?? []).filter((name) => !taken.has(placeOf(`http://${name}`)));
}

function placesOf(urls: string[], view?: PartyView, more: readonly string[] = []): Set<string> {
  const replicas = (view?.generations ?? []).flatMap(({ shards }) => shards.flatMap((of) => of.replicas));
  const named = replicas.flatMap(({ endpoint, web }) => [endpoint, web]).filter((name) => name !== '');
  return new Set([...urls, ...[...named, ...more].map((name) => `http://${name}`)].map(placeOf));
}

/** Returns the URL of a host:port in a view. A coordinator that needs no TLS may name a process that does. */
export function urlIn(scheme: string, name: string, tor?: boolean): string {
  const url = `${scheme}://${name}`;
  return isExposed(url, tor) ? `wss://${name}` : url;
}

/** Returns whether others on the network could read what is sent to this URL. */
export function isExposed(address: string, tor = false): boolean {
  const { protocol, hostname } = new URL(address);
  const isPrivate = tor ? isOnion(address) : /^(localhost\.?|127(\.\d+){3}|\[::1\])$/.test(hostname);
  return !/^(https|wss):$/.test(protocol) && !isPrivate;
}

/** Returns host and port as all spellings of them have it. */
function placeOf(address: string): string {
  const url = new URL(address);
  const host = url.hostname.replace(/\.$/, '');
  const isLoopback = /^(localhost|127\..*|0\.0\.0\.0|\[::1?\])$/.test(host);
  const port = url.port || (/^(https|wss):$/.test(url.protocol) ? '443' : '80');
  return `${isLoopback ? '127.0.0.1' : host}:${port}`;
}
