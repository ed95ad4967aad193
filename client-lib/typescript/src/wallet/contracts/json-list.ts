// Parses contract addresses from JSON: a Token List (tokenlists.org), an array of tokens or addresses, an object keyed
// by address, or any of those under each chain id.
import { ADDRESS_FIELDS, CHAIN_FIELDS, findField, isAddress, isChainId, type ListEntries } from './list-entries.js';

export function beginsJson(text: string): boolean {
  return /^\s*[[{]/.test(text);
}

export function parseJson(text: string, entries: ListEntries): object {
  try {
    return JSON.parse(text) as object;
  } catch (error) {
    // Not every JavaScript engine reports the position of a syntax error.
    const position = /at position (\d+)/.exec(String(error))?.[1];
    throw entries.refusal(
      'is not valid JSON. If it is truncated, download it again; remove comments and trailing commas.',
      position === undefined ? undefined : `line ${text.slice(0, Number(position)).split(/\r\n?|\n/).length}`,
    );
  }
}

export function readJson(list: object, entries: ListEntries): void {
  const chains = membersOf(contentOf(list)).filter(([key, value]) => isChainId(key) && value === Object(value));
  if (chains.length === 0) {
    tokensOf(list, entries).forEach((token, i) => addToken(token, `entry ${i + 1}`, entries));
  }
  for (const [chain, ofChain] of chains) {
    if (entries.enterChain(chain)) {
      tokensOf(ofChain as object, entries).forEach((token, i) =>
        addToken(token, `entry ${i + 1} of chain ${chain}`, entries),
      );
    }
  }
}

/** Whether a value is a single token (an address, or an object with one) rather than a token list. */
export function isToken(value: unknown): boolean {
  return typeof value === 'string' ? isAddress(value) : field(value, ADDRESS_FIELDS) !== undefined;
}

export function addToken(token: unknown, place: string, entries: ListEntries): void {
  entries.add(place, field(token, ADDRESS_FIELDS) ?? textOf(token), field(token, CHAIN_FIELDS));
}

function contentOf(list: object): unknown {
  return 'tokens' in list ? list.tokens : list;
}

function tokensOf(list: object, entries: ListEntries): readonly unknown[] {
  const tokens = contentOf(list);
  if (Array.isArray(tokens)) {
    return tokens;
  }
  const keyed = membersOf(tokens);
  if (!keyed.some(([key]) => isAddress(key))) {
    throw entries.refusal(
      "is not a Token List, since it has no array 'tokens'. If it is an error response, download the list again.",
    );
  }
  return keyed.map(([key, token]) => (field(token, ADDRESS_FIELDS) === undefined ? key : token));
}

function field(token: unknown, fields: readonly string[]): string | undefined {
  const members = membersOf(token);
  const names = members.map(([name]) => name);
  const place = findField(fields, names);
  return place === undefined ? undefined : textOf(members[place][1]);
}

function membersOf(value: unknown): [string, unknown][] {
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value);
  return isObject ? Object.entries(value).filter(([, member]) => member !== undefined) : [];
}

function textOf(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint' ? `${value}`.trim() : '';
}
