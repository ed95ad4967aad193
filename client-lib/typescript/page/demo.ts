// The requests to the demo's own server, which never learns what is looked up.
import type { Hex } from '../src/index.js';

/** What the demo tells this page. */
export interface Demo {
  /** The web addresses of both parties' coordinators. */
  readonly parties: readonly [readonly string[], readonly string[]];
  /** Those of a party 1 that lies. */
  readonly liar: readonly string[];
  readonly names: readonly { readonly name: string; readonly address: Hex }[];
  /** Somebody who has tokens, and the slot in which the token's contract keeps their number. */
  readonly token: { readonly contract: Hex; readonly holder: Hex; readonly slot: Hex; readonly decimals: number };
}

export const DEMO_IS_SILENT = 'The demo, or its execution client, does not answer.';

let known: Demo | undefined;

/** Returns what the demo has told, if `fetchDemo` has succeeded. */
export function knownDemo(): Demo | undefined {
  return known;
}

export async function fetchDemo(signal: AbortSignal): Promise<Demo> {
  return (known ??= JSON.parse(await get('demo.json', signal)) as Demo);
}

/** Returns the number of the chain's newest block. */
export async function fetchHead(signal: AbortSignal): Promise<number> {
  return Number(await get('head', signal));
}

/** Returns the state root in a block's header; nothing if the chain lacks the block. */
export async function fetchStateRoot(number: number, hash: Hex, signal: AbortSignal): Promise<Hex | undefined> {
  return ((await get(`header/${number}/${hash}`, signal)) || undefined) as Hex | undefined;
}

async function get(path: string, signal: AbortSignal): Promise<string> {
  const text = await fetch(path, { signal, cache: 'no-store' })
    .then((response) => (response.ok ? response.text() : undefined))
    .catch(() => undefined);
  if (text === undefined) {
    throw new Error(DEMO_IS_SILENT);
  }
  return text;
}
