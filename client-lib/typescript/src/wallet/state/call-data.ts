// Extracts the selector, Multicall3 subcalls and likely addresses from calldata, without executing it. The calldata is
// lower-case hex without 0x, and need not be valid. Never log it.
const SELECTOR = 8;
const WORD = 64;
const ADDRESS = 40;
const MAX_INNER_CALLS = 4096;
const MAX_ADDRESSES = 8192;

/**
 * For each Multicall3 function selector: which argument holds the array of subcalls, and which field of a subcall holds
 * its calldata.
 */
const MULTICALLS = new Map([
  ['252dba42', [0, 1]],
  ['c3077fa9', [0, 1]],
  ['bce38bd7', [1, 1]],
  ['399542e9', [1, 1]],
  ['82ad56cb', [0, 2]],
  ['174dea71', [0, 3]],
]);

/** A call to a contract, in hex without 0x. */
export interface Target {
  readonly contract: string;
  readonly data: string;
}

export const selectorOf = (data: string): string => data.slice(0, SELECTOR);

/** Returns the subcalls, if the calldata is for Multicall3. Skips malformed subcalls. */
export function innerCalls(data: string): Target[] {
  const layout = MULTICALLS.get(selectorOf(data));
  if (layout === undefined) {
    return [];
  }
  // Reads an ABI word as a number. Returns NaN if the word is out of bounds, or too large for an offset or a length.
  // The NaN propagates to all derived offsets.
  const number = (at: number): number => {
    const word = at >= 0 ? data.slice(at, at + WORD) : '';
    return /^0{58}[0-9a-f]{6}$/.test(word) ? parseInt(word, 16) : NaN;
  };
  const [argument, field] = layout;
  const list = SELECTOR + 2 * number(SELECTOR + argument * WORD);
  // Subcalls may share their data. Together they get no more than there is, which bounds the work of reading them.
  let left = data.length;
  return Array.from({ length: Math.min(MAX_INNER_CALLS, number(list) || 0) }, (_, i) => {
    const call = list + WORD + 2 * number(list + (1 + i) * WORD);
    const inner = call + 2 * number(call + field * WORD);
    const end = inner + WORD + Math.min(Math.max(SELECTOR, left), 2 * number(inner));
    if (Number.isNaN(end)) {
      return [];
    }
    const target = { contract: data.slice(call + WORD - ADDRESS, call + WORD), data: data.slice(inner + WORD, end) };
    left -= target.data.length;
    return [target];
  }).flat();
}

/**
 * Finds likely addresses in calldata: 20 bytes with fewer than half their hex digits zero, right after 12 or more zero
 * bytes. Scans every byte offset, since arguments may follow creation code. Skips addresses that start with a zero
 * byte, except those on the configured list of public contracts.
 */
export function addressesIn(data: string, isListed: (address: string) => boolean): Set<string> {
  const found = new Set<string>();
  let zeros = 0;
  for (let at = 0; at < data.length && found.size < MAX_ADDRESSES; at += 2) {
    const isZero = data.startsWith('00', at);
    const maxBefore = Math.min(zeros - (WORD - ADDRESS), ADDRESS / 2);
    const address = isZero || maxBefore < 0 ? undefined : addressAround(data, at, maxBefore, isListed);
    if (address !== undefined) {
      found.add(address);
    }
    zeros = isZero ? zeros + 2 : 0;
  }
  return found;
}

/**
 * Returns the likely address that starts at hex digit `at` of the calldata. To allow for leading zeros, also looks up
 * to `maxBefore` digits earlier for an address on the configured list of public contracts.
 */
function addressAround(
  data: string,
  at: number,
  maxBefore: number,
  isListed: (address: string) => boolean,
): string | undefined {
  for (let begin = at - maxBefore; begin <= at && begin + ADDRESS <= data.length; begin += 2) {
    const address = data.slice(begin, begin + ADDRESS);
    if (isListed(address) || (begin === at && address.replaceAll('0', '').length > ADDRESS / 2)) {
      return address;
    }
  }
  return undefined;
}
