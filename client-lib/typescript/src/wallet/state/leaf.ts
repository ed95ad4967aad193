import { CODE_OF, type Leaf } from '../evm/leaves.js';
import type { Hex } from '../../hex.js';

const ADDRESS_LENGTH = 42;

export const isCode = (leaf: Leaf): boolean => leaf.startsWith(CODE_OF);

export function accountOf(leaf: Leaf): Hex {
  return leaf.slice(isCode(leaf) ? CODE_OF.length : 0).slice(0, ADDRESS_LENGTH) as Hex;
}

/** Returns the storage key if `leaf` identifies a storage slot; undefined if it identifies an account or code. */
export function slotOf(leaf: Leaf): Hex | undefined {
  return isCode(leaf) || leaf.length === ADDRESS_LENGTH ? undefined : (leaf.slice(ADDRESS_LENGTH) as Hex);
}

export function isLeaf(text: unknown): text is Leaf {
  return typeof text === 'string' && /^(code 0x[0-9a-f]{40}|0x[0-9a-f]{40}(0x[0-9a-f]{64})?)$/.test(text);
}
