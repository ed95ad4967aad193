import type { Hex } from '../../hex.js';
import { quantity } from '../rpc/parameters.js';
import { WORD, wordAt } from './view-calls.js';

/** A public contract, with the symbol and decimals that it states. ERC-20 requires neither. */
export interface Token {
  readonly address: Hex;
  readonly symbol: string | null;
  readonly decimals: Hex | null;
}

/** Decodes whatever `symbol()` and `decimals()` have returned. */
export function tokenOf(address: Hex, symbol: Uint8Array, decimals: Uint8Array): Token {
  // Control and format characters could hide text, or reverse the amount beside it.
  const text = new TextDecoder().decode(textOf(symbol)).replace(/\p{C}/gu, '').trim();
  const places = wordAt(decimals, 0);
  return { address, symbol: text || null, decimals: places !== undefined && places < 256n ? quantity(places) : null };
}

/** Returns the first 32 bytes of a string. Early tokens such as MKR return a bytes32 instead. */
function textOf(result: Uint8Array): Uint8Array {
  if (result.length < 3 * WORD) {
    return result.length === WORD ? result : new Uint8Array();
  }
  return result.subarray(2 * WORD, 2 * WORD + Math.min(Number(wordAt(result, 1)), WORD));
}
