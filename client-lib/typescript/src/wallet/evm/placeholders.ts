// Placeholders for state that is not fetched yet, chosen so that speculative execution gets as far as possible.
import { word } from '../rpc/parameters.js';
import type { AccountLeaf } from './leaves.js';

/**
 * Placeholder for an account that is not fetched yet. The placeholder has code, storage and a huge balance, so that
 * speculative execution gets past existence and balance checks.
 */
export const UNKNOWN_ACCOUNT: AccountLeaf = {
  nonce: '0x0',
  balance: `0x1${'0'.repeat(40)}`,
  storageHash: word(1n),
  codeHash: word(1n),
};

/** Placeholder for code that is not fetched yet: a single STOP, so that EXTCODESIZE checks pass. */
export const UNKNOWN_CODE = new Uint8Array(1);

/**
 * Selectors of token view functions: balanceOf (ERC-20, ERC-1155), allowance, decimals, totalSupply, ownerOf,
 * isApprovedForAll.
 */
const VIEWS = new Set([0x70a08231, 0x00fdd58e, 0xdd62ed3e, 0x313ce567, 0x18160ddd, 0x6352211e, 0xe985e9c5]);
/** Selectors of ERC-20's transfer, transferFrom and approve. */
export const ACTIONS: ReadonlySet<number> = new Set([0xa9059cbb, 0x23b872dd, 0x095ea7b3]);

function selectorOf(data: Uint8Array): number {
  return ((data[0] << 24) | (data[1] << 16) | (data[2] << 8) | data[3]) >>> 0;
}

export function isTokenView(data: Uint8Array): boolean {
  return VIEWS.has(selectorOf(data));
}

/**
 * Returns placeholder return data for a subcall whose state is not fetched yet. The data lets the caller continue:
 * - A transfer or approval returns true.
 * - A token getter such as `balanceOf` returns exactly one word, since some callers check the length.
 * - Any other function returns zeros, which ABI-decode as most types.
 */
export function placeholderResult(data: Uint8Array): Uint8Array {
  if (ACTIONS.has(selectorOf(data))) {
    return new Uint8Array(32).fill(1, 31);
  }
  return new Uint8Array(isTokenView(data) ? 32 : 256);
}
