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
import type { Value } from './state-cache.js';

/** In place of a storage root that a block has changed: an access list has none. */
export const UNKNOWN_ROOT = word(1n);
const NO_ACCOUNT: AccountLeaf = {
  nonce: '0x0',
  balance: '0x0',
  storageHash: KECCAK256_RLP_S,
  codeHash: KECCAK256_NULL_S,
};
const MAX_KEYS = 1 << 15;

/** What a block has changed, as one of its lists tells it. A list never makes a leaf known that was not looked up. */
export interface BlockWrites {
  /** Whether they are the word of both parties. The block's header commits to an access list. */
  readonly isChangeList: boolean;
  /** Roughly how many values take as much memory. */
  readonly weight: number;
  /** Returns what an account or a slot holds after the block. */
  readonly after: (leaf: Leaf, before: Value) => Value;
}

/** The keys of addresses and slots in change lists. A leaf is looked for in the list of each block, and hashed once. Secret. */
export class ChangeListKeys {
  private readonly known = new Recent<Hex, Hex>(MAX_KEYS);

  of(name: Hex): Hex {
    if (this.known.get(name) === undefined) {
      this.known.set(name, changeListKey(name));
    }
    return this.known.get(name)!;
  }
}

/** Reads a block access list (EIP-7928); throws if it has another form. */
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

/** Reads a change list; throws if it is malformed, or another block's. */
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
