import { MorphogenError } from '../failure.js';

/** Tor takes seconds to connect, and half a second a round trip. */
const TIME_FACTOR = 3;

/** Returns a time limit, made longer behind Tor. */
export function stretched(millis: number, { tor }: { readonly tor?: boolean | undefined }): number {
  return tor ? TIME_FACTOR * millis : millis;
}

export function isOnion(url: string): boolean {
  return /\.onion\.?$/.test(new URL(url).hostname);
}

/** Fails for an onion address without Tor. DNS must never be asked for one (RFC 7686). */
export function requireReachable(urls: readonly string[], tor: boolean): void {
  if (!tor && urls.some(isOnion)) {
    throw new MorphogenError('REQUEST_INVALID', "parties: only Tor reaches an onion service; see the setting 'tor'.");
  }
}

/** Returns whether the platform's own WebSocket and fetch would bypass Tor. In Tor Browser they do not. */
export function bypassesTor(): boolean {
  return (globalThis as { process?: { versions?: { node?: string } } }).process?.versions?.node !== undefined;
}
