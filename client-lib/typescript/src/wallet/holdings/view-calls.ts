// Calls view functions of many contracts in one eth_call, which brings its own code. Multicall3 would not do: not every
// chain or list has it, and one contract there can use up the gas of all.
import { bytesToBigInt, hexToBytes } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { word } from '../rpc/parameters.js';

/** The balances of this number of tokens fit into one wave of a portfolio, and each has nearly its full gas. */
export const MAX_CONTRACTS = 240;
export const WORD = 32;

const MAX_RESULT_BYTES = 3 * WORD;
const MAX_GAS_PER_CALL = 200_000;
/** The rest of an eth_call's 50 million pays for the data and the loop. */
const MAX_GAS = 45_000_000;

/** The address whose code the call overrides. */
const RUNNER: Hex = `0x${'da5b'.repeat(10)}`;
/**
 * The input's words are the holder, the gas for each call, and each call's contract and selector. The output's are the
 * holder's ether, and for each call the length and first three words of its result. The gateway's `ViewCalls` lists the code.
 */
const CODE =
  '0x6000353160605260405b80602001356000526000356004526060818001602001602460008435602035fa3d0281800152604001368110600957' +
  '6060818001036060f3';

const digitsOf = (number: Hex | number): string => word(BigInt(number)).slice(2);

/** Returns eth_call's parameters for calling each selector of each contract, with the holder as the argument. */
export function viewCalls(contracts: readonly Hex[], selectors: readonly string[], holder: Hex): unknown[] {
  const gas = Math.min(MAX_GAS_PER_CALL, Math.floor(MAX_GAS / (contracts.length * selectors.length)));
  const calls = contracts.flatMap((one) => selectors.map((selector) => digitsOf(one) + selector.padEnd(2 * WORD, '0')));
  const data = `0x${digitsOf(holder)}${digitsOf(gas)}${calls.join('')}`;
  return [{ to: RUNNER, data }, 'latest', { [RUNNER]: { code: CODE } }];
}

/** Returns the holder's ether, and the first three words of each call's result; nothing for one that has failed. */
export function decodeViewCalls(result: Hex): { wei: bigint; results: Uint8Array[] } {
  const output = hexToBytes(result);
  const results: Uint8Array[] = [];
  for (let at = 2 * WORD; at < output.length; at += WORD + MAX_RESULT_BYTES) {
    results.push(output.subarray(at, at + Math.min(Number(wordAt(output, at / WORD - 1)), MAX_RESULT_BYTES)));
  }
  return { wei: wordAt(output, 0)!, results };
}

export function wordAt(bytes: Uint8Array, index: number): bigint | undefined {
  return bytes.length < (index + 1) * WORD
    ? undefined
    : bytesToBigInt(bytes.subarray(index * WORD, (index + 1) * WORD));
}

/** Rewords a warning of a suspect contract if it names this reader's own code, which is on no chain. */
export function reworded(warning: string): string {
  return warning.replace(RUNNER, 'a listed token in a lookup of holdings');
}
