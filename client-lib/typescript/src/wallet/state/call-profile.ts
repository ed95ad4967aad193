import { utf8ToBytes } from '@noble/hashes/utils.js';
import { hashOfBytes } from '../blocks/rlp-shape.js';
import { CODE_OF, type Leaf } from '../evm/leaves.js';
import { isCode, isLeaf } from './leaf.js';

/** What a wallet asks, as far as it decides about traffic. Secret. */
export interface CallProfile {
  /** Equal for requests that probably read the same leaves. */
  readonly key: string;
  /** The contracts and selectors that it calls. It is new until all were asked before. */
  readonly targets: readonly string[];
  /** The accounts and codes that a call names. They are guesses for its first wave, which may leave before it has run. */
  readonly named: readonly Leaf[];
  readonly dataBytes: number;
}

const SELECTOR = 8;
const WORD = 64;
const ADDRESS = 40;
const MAX_INNER_CALLS = 1024;

/** Multicall3's functions: which argument lists the calls, and which field of a call has its data. */
const MULTICALLS = new Map([
  ['252dba42', [0, 1]],
  ['c3077fa9', [0, 1]],
  ['bce38bd7', [1, 1]],
  ['399542e9', [1, 1]],
  ['82ad56cb', [0, 2]],
  ['174dea71', [0, 3]],
]);

const keyOf = (text: string): string => hashOfBytes(utf8ToBytes(text));
const digits = (field: unknown): string => (typeof field === 'string' ? field.toLowerCase().replace(/^0x/, '') : '');

/** Returns a plain read. One of code is new for each new address. */
export function profileOf(leaves: readonly Leaf[]): CallProfile {
  return { key: keyOf(leaves.join('')), targets: leaves.filter(isCode), named: [], dataBytes: 32 * leaves.length };
}

/** Returns a call, whatever its fields hold: the EVM checks them. */
export function profileOfCall(call: unknown): CallProfile {
  const fields = (call ?? {}) as Record<string, unknown>;
  const [to, data] = [digits(fields.to).slice(0, ADDRESS), digits(fields.input ?? fields.data)];
  const selector = data.slice(0, SELECTOR);
  const from = digits(fields.from);
  const targets = [...new Set([to + selector, ...innerTargets(data.slice(SELECTOR), MULTICALLS.get(selector))])];
  const called = targets.map((target) => `0x${target.slice(0, ADDRESS)}`).flatMap((one) => [one, CODE_OF + one]);
  return {
    key: keyOf(`${from} ${to} ${data}`),
    targets,
    named: [...new Set([`0x${from || '0'.repeat(ADDRESS)}`, ...called])].filter(isLeaf),
    dataBytes: data.length >> 1,
  };
}

/** Returns the calls inside a Multicall3. One that is malformed is skipped: with more targets, a call is rather new. */
function innerTargets(all: string, layout: readonly number[] | undefined): string[] {
  if (layout === undefined) {
    return [];
  }
  // NaN if the word is not there, or too large for an offset or a length; and so is all that is computed from it.
  const number = (at: number): number => {
    const word = at >= 0 ? all.slice(at, at + WORD) : '';
    return /^0{58}[0-9a-f]{6}$/.test(word) ? parseInt(word, 16) : NaN;
  };
  const [argument, field] = layout;
  const list = 2 * number(argument * WORD);
  return Array.from({ length: Math.min(MAX_INNER_CALLS, number(list) || 0) }, (_, i) => {
    const call = list + WORD + 2 * number(list + (1 + i) * WORD);
    const data = call + 2 * number(call + field * WORD);
    const end = data + WORD + Math.min(SELECTOR, 2 * number(data));
    return Number.isNaN(end) ? [] : [all.slice(call + WORD - ADDRESS, call + WORD) + all.slice(data + WORD, end)];
  }).flat();
}
