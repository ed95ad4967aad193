// What an attempt takes for what it does not know, chosen so that it gets as far as it can.
import { word } from '../rpc/parameters.js';
import type { AccountLeaf } from './leaves.js';

/** Rich, and with code and storage. */
export const UNKNOWN_ACCOUNT: AccountLeaf = {
  nonce: '0x0',
  balance: `0x1${'0'.repeat(40)}`,
  storageHash: word(1n),
  codeHash: word(1n),
};

/** Stops at once, but has a size. */
export const UNKNOWN_CODE = new Uint8Array(1);

/** Of tokens: balanceOf of ERC-20 and ERC-1155, allowance, decimals, totalSupply, ownerOf, isApprovedForAll. */
const VIEWS = new Set([0x70a08231, 0x00fdd58e, 0xdd62ed3e, 0x313ce567, 0x18160ddd, 0x6352211e, 0xe985e9c5]);
/** transfer, transferFrom, approve. */
const ACTIONS = new Set([0xa9059cbb, 0x23b872dd, 0x095ea7b3]);

function selectorOf(data: Uint8Array): number {
  return ((data[0] << 24) | (data[1] << 16) | (data[2] << 8) | data[3]) >>> 0;
}

export function isTokenView(data: Uint8Array): boolean {
  return VIEWS.has(selectorOf(data));
}

/** Returns a result that the caller will accept. Checkers test the length of a token's; zeros decode as most others. */
export function resultFor(data: Uint8Array): Uint8Array {
  if (ACTIONS.has(selectorOf(data))) {
    return new Uint8Array(32).fill(1, 31);
  }
  return new Uint8Array(isTokenView(data) ? 32 : 256);
}
