import type { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import type { Account, Block, Slot } from '../../read/account.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import { Recent } from '../../recent.js';
import type { BlockHeader } from '../../view/block-header.js';
import { type AccountLeaf, CODE_OF, type Leaf } from '../evm/leaves.js';
import { isSame } from '../head/head.js';
import { quantity, word } from '../rpc/parameters.js';
import type { BlockWrites } from './block-writes.js';
import type { CodeStore } from './code-store.js';
import { accountOf, isCode } from './leaf.js';
import type { PublicLeaves } from './public-leaves.js';

/** An account, a slot's word, or code. */
export type Value = AccountLeaf | Hex;
export type Proof = Account | Slot;

/** The parties' usual window, and some blocks that reorgs have replaced. */
const MAX_BLOCKS = 136;
const MAX_VALUES_OF_A_BLOCK = 16_384;
const MAX_ENTRIES = 1 << 18;
const MAX_PROOFS = 4096;

interface Known {
  readonly block: Block;
  readonly values: Recent<Leaf, Value>;
  /** Its parent, and what has changed since. */
  link?: { readonly parent: Known; readonly writes: BlockWrites } | undefined;
  /** Whether a change list has carried some of its values to it. */
  restsOnChangeList?: boolean;
  /** They lie apart from the values, so that no private use evicts them or adds to them. */
  publicLeaves?: PublicLeaves | undefined;
}

interface Proven {
  readonly leaf: Leaf;
  readonly proof: Proof;
  readonly value: Value;
}

/** Returns an account and its slots, with their proofs and their values. */
export function leavesOf(address: Hex, account: Account): Proven[] {
  const { nonce, balance, storageHash, codeHash, storageProof } = account;
  const value = { nonce: quantity(nonce), balance: quantity(balance), storageHash, codeHash };
  return [
    { leaf: address, proof: { ...account, storageProof: [] }, value },
    ...storageProof.map((slot) => ({ leaf: address + slot.key, proof: slot, value: word(slot.value) })),
  ];
}

/** Returns the accounts and slots of a wave; not the accounts that it was given. */
export function provenBy({ known = [] }: Wave, { accounts }: ProvenWave): Proven[] {
  const given = new Set<Leaf>(known.map(({ address }) => address));
  return [...accounts]
    .flatMap(([address, account]) => leavesOf(address, account))
    .filter(({ leaf }) => !given.has(leaf));
}

const placeOf = ({ hash, stateRoot }: Block, leaf: Leaf): string => hash + stateRoot + leaf;

/** Values that were proven at some block, and the lists of the blocks after it, which carry each value on. Secret. */
export class StateCache {
  private readonly blocks = new Map<Hex, Known>();
  private readonly proofs = new Recent<string, Proof>(MAX_PROOFS);
  /** Asking again at that block would tell a party that lies that its guess was right. */
  private readonly failures = new Recent<string, MorphogenError>(MAX_PROOFS);

  /**
   * @param weighsValues false under cover traffic, whose ticks bound the values. A party can see which blocks were
   * forgotten, by the lists that are fetched when it rolls its view back
   */
  constructor(
    readonly codes: CodeStore,
    readonly publicCodes: CodeStore,
    private readonly listed: ReadonlySet<Hex>,
    private readonly weighsValues: boolean,
  ) {}

  /** Returns whether a block was read at or followed. */
  has(hash: Hex): boolean {
    return this.blocks.has(hash);
  }

  /** Adds a block at which nothing is known, unless it is there. */
  addBlock(block: Block): Known {
    const known = this.known(block);
    if (known !== undefined) {
      return known;
    }
    const entries = () =>
      [...this.blocks.values()].reduce(
        (sum, one) => sum + (this.weighsValues ? one.values.size : 0) + (one.link?.writes.weight ?? 0),
        0,
      );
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

  /** Adds a block with what its list says, which the caller has checked. */
  follow(header: BlockHeader, writes: BlockWrites): void {
    const known = this.addBlock(header);
    const parent = this.blocks.get(header.parentHash);
    known.link = parent && { parent, writes };
    known.restsOnChangeList = writes.isChangeList || parent?.restsOnChangeList === true;
    known.publicLeaves ??= parent?.publicLeaves?.with(writes.after);
  }

  /** Returns whether a list has carried values to a block. */
  isCarriedTo(block: Block): boolean {
    return this.known(block)?.link !== undefined;
  }

  /** Returns what the warm-ups of the public contracts have read, if that is known at a block. */
  publicLeaves(block: Block): PublicLeaves | undefined {
    return this.known(block)?.publicLeaves;
  }

  /** Keeps what the warm-ups have read at a block, and carries it to those that were followed meanwhile. */
  setPublicLeaves(block: Block, leaves: PublicLeaves): void {
    const known = this.addBlock(block);
    known.publicLeaves = leaves;
    for (const child of this.blocks.values()) {
      if (child.link?.parent === known && child.publicLeaves === undefined) {
        this.setPublicLeaves(child.block, leaves.with(child.link.writes.after));
      }
    }
  }

  /** Returns whether what is known at a block may rest on the parties' change lists. */
  restsOnChangeList({ hash }: Block): boolean {
    return this.blocks.get(hash)?.restsOnChangeList === true;
  }

  /** Forgets all values, but for those with proofs. */
  clear(): void {
    this.blocks.clear();
  }

  /** Keeps what a wave has proved, but for the leaves that were only spot-checked. */
  add(asked: Wave, proven: ProvenWave, spotChecked: ReadonlySet<Leaf>): void {
    const { block, codes, failures } = proven;
    const { values } = this.addBlock(block);
    codes.forEach((code) => this.codes.add(code));
    for (const { leaf, proof, value } of provenBy(asked, proven).filter((one) => !spotChecked.has(one.leaf))) {
      this.proofs.set(placeOf(block, leaf), proof);
      values.set(leaf, value);
    }
    for (const { address, slots = [] } of asked.leaves.filter((one) => failures.has(one.address))) {
      const leaves = [address, ...slots.map((slot) => address + slot)].filter(
        (leaf) => !spotChecked.has(leaf) && !this.proof(block, leaf),
      );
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
      // Other code that a warm-up has read spares no lookup: a listed contract could test guessed addresses by it.
      const listed = account && this.listed.has(accountOf(leaf)) ? this.publicCodes.find(account.codeHash) : undefined;
      return listed ?? (account && this.codes.find(account.codeHash));
    }
    const known = this.known(block);
    return this.listedAccount(block, leaf) ?? (known && this.findIn(known, leaf));
  }

  /** Returns a leaf if it is a public contract's own account. All else that warm-ups have read serves only calls into them. */
  listedAccount(block: Block, leaf: Leaf): AccountLeaf | undefined {
    return this.publicLeaves(block)
      ?.warmUpOf(leaf as Hex)
      ?.values.get(leaf) as AccountLeaf | undefined;
  }

  private known(block: Block): Known | undefined {
    const known = this.blocks.get(block.hash);
    return known && isSame(known.block, block) ? known : undefined;
  }

  private findIn({ values, link }: Known, leaf: Leaf): Value | undefined {
    const own = values.get(leaf);
    const before = own === undefined && link ? this.findIn(link.parent, leaf) : undefined;
    return own ?? (before && link!.writes.after(leaf, before));
  }

  /** Hands a block's values on to its children. */
  private forget(old: Known): void {
    this.blocks.delete(old.block.hash);
    for (const child of this.blocks.values()) {
      if (child.link?.parent === old) {
        const { writes } = child.link;
        const carried = [...old.values].map(([leaf, value]) => [leaf, writes.after(leaf, value)] as const);
        [...carried, ...child.values].forEach(([leaf, value]) => child.values.set(leaf, value));
        child.link = undefined;
      }
    }
  }
}
