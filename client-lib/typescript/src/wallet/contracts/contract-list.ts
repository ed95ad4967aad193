import { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import { addToken, beginsJson, isToken, parseJson, readJson } from './json-list.js';
import { ListEntries, MAX_CONTRACTS } from './list-entries.js';
import mainnet from './mainnet-contracts.json' with { type: 'json' };
import { readText } from './text-list.js';

/** An entry of a Token List (tokenlists.org). Without `chainId`, it applies to every chain. */
export interface ListedToken {
  readonly address: string;
  readonly chainId?: number | bigint | string | undefined;
}

/** A source of contract addresses: `'default'`, one address, or a token list as text or parsed JSON. */
export type ContractSource =
  | string
  | ListedToken
  | readonly (string | ListedToken)[]
  | { readonly tokens: readonly ListedToken[] }
  | { readonly [addressOrChainId: string]: object };

/** The public contracts: `'none'`, one source of addresses, or the union of several. */
export type PublicContracts = ContractSource | readonly ContractSource[];

/** The default public contracts of mainnet, as checksummed addresses. */
export const MAINNET_CONTRACTS: readonly string[] = mainnet;

const SETTING = 'publicContracts';
const MAINNET = 1;
const MAX_CHARS = 8 << 20;
const FILE_NAME = /^[^\n#]{1,200}\.(?:json|txt|csv)$/i;

/**
 * Parses the setting `publicContracts`. The parties see the addresses, so the result is lower-cased, deduplicated and
 * sorted to hide which token lists the user combined.
 */
export function contractListOf(setting: PublicContracts | undefined, chainId: number): readonly Hex[] {
  const isArray = Array.isArray(setting);
  const sources: readonly unknown[] = isArray ? setting : [setting === undefined ? 'default' : setting];
  if (sources.includes('none')) {
    if (sources.some((source) => source !== 'none')) {
      refuse("'none' cannot be combined with a list. Leave one of them out.");
    }
    return [];
  }
  // Collect all individually given tokens into one list. Every list must have a token on this chain, so a list per
  // token would fail for any token of another chain.
  const loose = new ListEntries(SETTING, chainId);
  const listed = sources.flatMap((source, i) => {
    if (source === 'default') {
      return [];
    }
    if (!isToken(source)) {
      return inSource(source, isArray ? `${SETTING}[${i}]` : SETTING, chainId);
    }
    addToken(source, `entry ${i + 1}`, loose);
    return [];
  });
  const all = new Set(sources.some(isToken) ? [...listed, ...loose.addresses()] : listed);
  if (all.size > MAX_CONTRACTS) {
    refuse(`the lists have ${all.size} contracts in total, but at most ${MAX_CONTRACTS} are allowed. Remove a list.`);
  }
  if (sources.includes('default') && chainId === MAINNET) {
    MAINNET_CONTRACTS.forEach((address) => all.add(address.toLowerCase() as Hex));
  }
  return [...all].sort();
}

function inSource(source: unknown, name: string, chainId: number): Hex[] {
  const entries = new ListEntries(name, chainId);
  if (typeof source === 'string') {
    readString(source, entries);
  } else if (Array.isArray(source) || Object.prototype.toString.call(source).match(/Object|Module/)) {
    readJson(source as object, entries);
  } else {
    throw entries.refusal("must be 'none', 'default', a list's text or parsed JSON, or an array of those.");
  }
  return entries.addresses();
}

function readString(source: string, entries: ListEntries): void {
  if (source.length > MAX_CHARS) {
    throw entries.refusal('is larger than 8 MiB. Keep only the entries of this chain.');
  }
  const text = source.replaceAll('\ufeff', '');
  if (beginsJson(text)) {
    readJson(parseJson(text, entries), entries);
  } else if (FILE_NAME.test(text)) {
    throw entries.refusal('is the name of a file, or a URL. Load the list, and pass its text.');
  } else {
    readText(text, entries);
  }
}

function refuse(why: string): never {
  throw new MorphogenError('REQUEST_INVALID', `${SETTING}: ${why}`);
}
