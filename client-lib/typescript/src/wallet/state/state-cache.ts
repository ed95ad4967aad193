import type { Account, Block, Slot } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { type AccountLeaf, CODE_OF, type Leaf } from '../evm/leaves.js';
import type { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import { quantity, word } from '../rpc/parameters.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import type { AccountWrites } from './access-list.js';
import { isSame } from '../head/head.js';
import type { CodeStore } from './code-store.js';
import { accountOf, isCode, slotOf } from './leaf.js';

/** An account, a slot's word, or code. */
export type Value = AccountLeaf | Hex;
export type Proof = Account | Slot;

/** The parties' usual window, and some blocks that reorgs have replaced. */
const MAX_BLOCKS = 72;
const MAX_VALUES_OF_A_BLOCK = 16_384;
const MAX_ENTRIES = 1 << 18;
const MAX_PROOFS = 4096;
/** In place of a storage root that a block has changed: a list has none. */
const UNKNOWN_ROOT = word(1n);

interface Known {
  readonly block: Block;
  readonly values: Recent<Leaf, Value>;
  link?:
    { readonly parent: Known; readonly writes: ReadonlyMap<Hex, AccountWrites>; readonly entries: number } | undefined;
}

const placeOf = ({ hash, stateRoot }: Block, leaf: Leaf): string => hash + stateRoot + leaf;

/**
 * Values that were proven at some block, and the access lists (EIP-7928) of the blocks after it. A header commits to its
 * list, so a value stays proven at each block that lists lead to. A list never makes
 * a leaf known that was not looked up. Secret.
 */
export class StateCache {
  private readonly blocks = new Map<Hex, Known>();
  private readonly proofs = new Recent<string, Proof>(MAX_PROOFS);
  /** Asking again at that block would tell a party that lies that its guess was right. */
  private readonly failures = new Recent<string, MorphogenError>(MAX_PROOFS);

  constructor(readonly codes: CodeStore) {}

  /** Returns whether a block was read at or followed. */
  has(hash: Hex): boolean {
    return this.blocks.has(hash);
  }

  /** Adds a block at which nothing is known, unless it is there. */
  addBlock(block: Block): Known {
    const known = this.blocks.get(block.hash);
    if (known !== undefined && isSame(known.block, block)) {
      return known;
    }
    const entries = () =>
      [...this.blocks.values()].reduce((sum, one) => sum + one.values.size + (one.link?.entries ?? 0), 0);
    for (const oldest of this.blocks.values()) {
      if (this.blocks.size < MAX_BLOCKS && (this.blocks.size === 1 || entries() <= MAX_ENTRIES)) {
        break;
      }
      this.forget(oldest);
    }
    const added = { block, values: new Recent<Leaf, Value>(MAX_VALUES_OF_A_BLOCK) };
    this.blocks.set(block.hash, added);
    return added;
  }

  /** Adds a block with what its access list says, which the caller has checked. */
  follow(header: BlockHeader, writes: ReadonlyMap<Hex, AccountWrites>): void {
    const known = this.addBlock(header);
    const parent = this.blocks.get(header.parentHash);
    const entries = [...writes.values()].reduce(
      (sum, { slots, code = '' }) => sum + 1 + slots.size + (code.length >> 9),
      0,
    );
    known.link = parent && { parent, writes, entries };
  }

  /** Keeps what a wave has proved. */
  add(asked: Wave, { block, accounts, codes, failures }: ProvenWave): void {
    const { values } = this.addBlock(block);
    codes.forEach((code) => this.codes.add(code));
    for (const [address, account] of accounts) {
      const { nonce, balance, storageHash, codeHash, storageProof } = account;
      this.proofs.set(placeOf(block, address), { ...account, storageProof: [] });
      values.set(address, { nonce: quantity(nonce), balance: quantity(balance), storageHash, codeHash });
      for (const slot of storageProof) {
        this.proofs.set(placeOf(block, address + slot.key), slot);
        values.set(address + slot.key, word(slot.value));
      }
    }
    for (const { address, slots = [] } of asked.leaves.filter((one) => failures.has(one.address))) {
      const leaves = [address, ...slots.map((slot) => address + slot)].filter((leaf) => !this.proof(block, leaf));
      const lacksCode = asked.codes?.includes(address) && this.find(block, CODE_OF + address) === undefined;
      for (const leaf of lacksCode ? [...leaves, CODE_OF + address] : leaves) {
        this.failures.set(placeOf(block, leaf), failures.get(address)!);
      }
    }
  }

  /** Returns a leaf with its proof, if it was looked up at this very block. */
  proof(block: Block, leaf: Leaf): Proof | undefined {
    return this.proofs.get(placeOf(block, leaf));
  }

  /** Returns why a leaf cannot be proved at a block, if that was tried. */
  failure(block: Block, leaf: Leaf): MorphogenError | undefined {
    return this.failures.get(placeOf(block, leaf));
  }

  /** Returns what a leaf holds after a block, if that is known. */
  find(block: Block, leaf: Leaf): Value | undefined {
    if (isCode(leaf)) {
      const account = this.find(block, accountOf(leaf)) as AccountLeaf | undefined;
      return account && this.codes.find(account.codeHash);
    }
    const known = this.blocks.get(block.hash);
    return known && isSame(known.block, block) ? this.findIn(known, leaf) : undefined;
  }

  private findIn({ values, link }: Known, leaf: Leaf): Value | undefined {
    const own = values.get(leaf);
    const before = own === undefined && link ? this.findIn(link.parent, leaf) : undefined;
    return own ?? (before && this.after(link!.writes, leaf, before));
  }

  private after(all: ReadonlyMap<Hex, AccountWrites>, leaf: Leaf, before: Value): Value {
    const writes = all.get(accountOf(leaf));
    if (writes === undefined || typeof before === 'string') {
      return writes?.slots.get(slotOf(leaf)!) ?? before;
    }
    return {
      nonce: writes.nonce ?? before.nonce,
      balance: writes.balance ?? before.balance,
      storageHash: writes.slots.size === 0 ? before.storageHash : UNKNOWN_ROOT,
      codeHash: writes.code === undefined ? before.codeHash : this.codes.add(writes.code),
    };
  }

  /** Hands a block's values on to its children. */
  private forget(old: Known): void {
    this.blocks.delete(old.block.hash);
    for (const child of this.blocks.values()) {
      if (child.link?.parent === old) {
        const { writes } = child.link;
        const carried = [...old.values].map(([leaf, value]) => [leaf, this.after(writes, leaf, value)] as const);
        [...carried, ...child.values].forEach(([leaf, value]) => child.values.set(leaf, value));
        child.link = undefined;
      }
    }
  }
}
