import type { Hex } from '../../hex.js';
import type { AccountLeaf } from '../evm/leaves.js';

/** The value of one item of state: an account, a storage slot's content, or bytecode. */
export type Value = AccountLeaf | Hex;
