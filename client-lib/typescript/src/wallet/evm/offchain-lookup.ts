// By CCIP-Read (EIP-3668), a library that gets the revert OffchainLookup fetches a URL of the contract's choice. The
// contract can put the user's address there, so these functions keep that revert from libraries.
import type { Hex } from '../../hex.js';
import { word } from '../rpc/parameters.js';
import { CODE, ProviderError } from '../rpc/rpc-error.js';

const OFFCHAIN_LOOKUP = '556f1830';
/** The selector of Solidity's `Error(string)`. */
const ERROR = '08c379a0';
const WORD_BYTES = 32;
const WORD_DIGITS = 64;
const REASON =
  'The contract asks for an off-chain lookup (CCIP-Read), which can send your address to a server of its choice. ' +
  "To allow that, start the gateway with --ccip-read, or set the provider's 'ccipRead'.";
const MESSAGE = `execution reverted: ${REASON}`;

/** One of a Multicall's results, `(bool success, bytes returnData)`, with the data as hex digits. */
interface InnerResult {
  readonly success: number;
  readonly data: string;
}

/** A block of an eth_simulateV1 result. */
interface Simulated {
  readonly calls: readonly { readonly returnData: Hex; readonly error?: unknown }[];
}

/** Returns the error, or in place of an OffchainLookup a revert without data that names the option. */
export function errorWithoutLookup(error: unknown): unknown {
  return asksForLookup(error) ? new ProviderError(CODE.reverted, MESSAGE) : error;
}

/** Returns a method's result, with the reason in place of each OffchainLookup among its inner results. */
export function resultWithoutLookups(method: string, result: unknown): unknown {
  if (method !== 'eth_simulateV1') {
    return method === 'eth_call' && typeof result === 'string' ? withoutInnerLookups(result as Hex) : result;
  }
  return (result as readonly Simulated[]).map((block) => ({
    ...block,
    calls: block.calls.map((call) =>
      asksForLookup(call.error)
        ? { ...call, error: { code: CODE.reverted, message: MESSAGE } }
        : { ...call, returnData: withoutInnerLookups(call.returnData) },
    ),
  }));
}

/** Wallets and libraries nest a revert's data in their errors, and libraries find them at any depth. */
function asksForLookup(error: unknown, seen = new Set<unknown>()): boolean {
  if (typeof error !== 'object' || error === null || seen.has(error)) {
    return false;
  }
  seen.add(error);
  const { data, cause, error: inner, info } = error as Record<string, unknown>;
  const hasRevert = (JSON.stringify(data) ?? '').toLowerCase().includes(`"0x${OFFCHAIN_LOOKUP}`);
  return hasRevert || [cause, inner, info].some((one) => asksForLookup(one, seen));
}

/**
 * With `batch.multicall`, as wagmi sets it, viem follows a lookup among Multicall3's results. These are known by their
 * form, since viem may also send that contract's code in place of an address.
 */
function withoutInnerLookups(returned: Hex): Hex {
  const isLookup = ({ success, data }: InnerResult): boolean => success === 0 && data.startsWith(OFFCHAIN_LOOKUP);
  const results = returned.includes(OFFCHAIN_LOOKUP) ? decodeResults(returned.slice(2)) : undefined;
  if (!results?.some(isLookup)) {
    return returned;
  }
  const text = Array.from(REASON, (letter) => letter.charCodeAt(0).toString(16)).join('');
  const withheld = { success: 0, data: ERROR + digitsOf(WORD_BYTES) + encodeBytes(text) };
  return `0x${encodeResults(results.map((one) => (isLookup(one) ? withheld : one)))}`;
}

/** Decodes `(bool, bytes)[]`. Returns undefined unless it is laid out exactly as Solidity does it. */
function decodeResults(digits: string): InnerResult[] | undefined {
  const numberAt = (at: number): number => parseInt(digits.slice(at, at + WORD_DIGITS), 16);
  const count = numberAt(WORD_DIGITS);
  const results: InnerResult[] = [];
  for (let at = (2 + count) * WORD_DIGITS; results.length < count && at < digits.length;) {
    const begin = at + 3 * WORD_DIGITS;
    const data = digits.slice(begin, begin + 2 * numberAt(begin - WORD_DIGITS));
    results.push({ success: Number(numberAt(at) !== 0), data });
    at = begin + padded(data).length;
  }
  return encodeResults(results) === digits ? results : undefined;
}

function encodeResults(results: readonly InnerResult[]): string {
  const tuples = results.map(({ success, data }) => digitsOf(success) + digitsOf(2 * WORD_BYTES) + encodeBytes(data));
  const head = [WORD_BYTES, tuples.length];
  let offset = tuples.length * WORD_BYTES;
  for (const tuple of tuples) {
    head.push(offset);
    offset += tuple.length / 2;
  }
  return head.map(digitsOf).join('') + tuples.join('');
}

function encodeBytes(data: string): string {
  return digitsOf(data.length / 2) + padded(data);
}

function padded(data: string): string {
  return data.padEnd(Math.ceil(data.length / WORD_DIGITS) * WORD_DIGITS, '0');
}

function digitsOf(number: number): string {
  return word(BigInt(number)).slice(2);
}
