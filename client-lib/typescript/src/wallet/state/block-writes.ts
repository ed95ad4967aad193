import { KECCAK256_NULL_S, KECCAK256_RLP_S } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Recent } from '../../recent.js';
import type { AccountLeaf, Leaf } from '../evm/leaves.js';
import { word } from '../rpc/parameters.js';
import { readAccessList } from './access-list.js';
import { changeListKey, readChangeList } from './change-list.js';
import type { CodeStore } from './code-store.js';
import { accountOf, slotOf } from './leaf.js';
import type { Value } from './value.js';

/**
 * Placeholder for an account's storage root after a block wrote to its storage. Block access lists (EIP-7928) give the
 * new slot values, but not the new root.
 */
export const UNKNOWN_ROOT = word(1n);
const NO_ACCOUNT: AccountLeaf = {
  nonce: '0x0',
  balance: '0x0',
  storageHash: KECCAK256_RLP_S,
  codeHash: KECCAK256_NULL_S,
};
const MAX_KEYS = 1 << 15;

/**
 * A block's state diff, from its access list (EIP-7928) or computed by the parties. The wallet applies the diff only to
 * accounts and slots that are already cached. If diffs added cache entries, a party could send dust to an address and
 * learn from a skipped lookup that the wallet reads that address.
 */
export interface BlockWrites {
  /**
   * True if the parties computed this state diff; the wallet then relies on both parties agreeing. False if the diff is
   * a block access list (EIP-7928), to which the block header commits.
   */
  readonly isChangeList: boolean;
  /** The approximate memory use of this state diff, in units of one cached account or slot. */
  readonly weight: number;
  /** Returns the value of an account or storage slot after the block, given its value before. */
  readonly after: (leaf: Leaf, before: Value) => Value;
}

/**
 * Caches the hashed keys under which change lists (per-block state diffs) index accounts and slots, so that a key is
 * not hashed again for every block. Holds private data.
 */
export class ChangeListKeys {
  private readonly known = new Recent<Hex, Hex>(MAX_KEYS);

  of(name: Hex): Hex {
    if (this.known.get(name) === undefined) {
      this.known.set(name, changeListKey(name));
    }
    return this.known.get(name)!;
  }
}

/** Decodes a block access list (EIP-7928). Throws if it is malformed. */
export function writesOfAccessList(rlp: Uint8Array, codes: CodeStore): BlockWrites {
  const accounts = readAccessList(rlp);
  return {
    isChangeList: false,
    weight: [...accounts.values()].reduce((sum, { slots, code = '' }) => sum + 1 + slots.size + (code.length >> 9), 0),
    after(leaf, before) {
      const writes = accounts.get(accountOf(leaf));
      if (writes === undefined || typeof before === 'string') {
        return writes?.slots.get(slotOf(leaf)!) ?? before;
      }
      return {
        nonce: writes.nonce ?? before.nonce,
        balance: writes.balance ?? before.balance,
        storageHash: writes.slots.size === 0 ? before.storageHash : UNKNOWN_ROOT,
        codeHash: writes.code === undefined ? before.codeHash : codes.add(writes.code),
      };
    },
  };
}

/** Decodes a change list. Throws if it is malformed or for another block. */
export function writesOfChangeList(rlp: Uint8Array, block: Block, keys: ChangeListKeys): BlockWrites {
  const { blockHash, accounts } = readChangeList(rlp);
  if (blockHash !== block.hash) {
    throw new RangeError('a change list names another block');
  }
  return {
    isChangeList: true,
    weight: [...accounts.values()].reduce((sum, account) => sum + 1 + (account?.slots.size ?? 0), 0),
    after(leaf, before) {
      const account = accounts.get(keys.of(accountOf(leaf)));
      if (account === undefined) {
        return before;
      }
      if (typeof before === 'string') {
        const isWiped = account === null || account.storageHash === KECCAK256_RLP_S;
        return isWiped ? word(0n) : (account.slots.get(keys.of(slotOf(leaf)!)) ?? before);
      }
      if (account === null) {
        return NO_ACCOUNT;
      }
      const { nonce, balance, storageHash = before.storageHash, codeHash = before.codeHash } = account;
      return { nonce, balance, storageHash, codeHash };
    },
  };
}
