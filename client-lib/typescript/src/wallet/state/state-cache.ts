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
import type { Value } from './value.js';

export type Proof = Account | Slot;

/** Maximum number of cached blocks: the 128 that parties usually serve, plus a few that were reorged out. */
const MAX_BLOCKS = 136;
const MAX_VALUES_OF_A_BLOCK = 16_384;
const MAX_ENTRIES = 1 << 18;
const MAX_PROOFS = 4096;

interface CachedBlock {
  readonly block: Block;
  readonly values: Recent<Leaf, Value>;
  /** A block's parent, and the state diff from the parent to the block. */
  link?: { readonly parent: CachedBlock; readonly writes: BlockWrites } | undefined;
  /** Whether cached state at this block may derive from a change list. */
  dependsOnChangeList?: boolean;
  /**
   * The accounts and slots preloaded without PIR for public contracts. Stored apart from the results of lookups: if
   * such a result let the preload skip a download, the parties would learn what the user had read.
   */
  publicLeaves?: PublicLeaves | undefined;
}

/** Accounts and slots that were looked up, as they are after a block. */
export interface BlockValues {
  readonly block: Block;
  readonly dependsOnChangeList: boolean;
  readonly values: ReadonlyMap<Leaf, Value>;
}

interface Proven {
  readonly leaf: Leaf;
  readonly proof: Proof;
  readonly value: Value;
}

/**
 * Splits a proven account into one entry for the account and one per storage slot, each with its Merkle proof and
 * value.
 */
export function leavesOf(address: Hex, account: Account): Proven[] {
  const { nonce, balance, storageHash, codeHash, storageProof } = account;
  const value = { nonce: quantity(nonce), balance: quantity(balance), storageHash, codeHash };
  return [
    { leaf: address, proof: { ...account, storageProof: [] }, value },
    ...storageProof.map((slot) => ({ leaf: address + slot.key, proof: slot, value: word(slot.value) })),
  ];
}

/**
 * Returns the accounts and slots that a wave fetched with Merkle proofs. If an account came from the cache, returns
 * only its fetched slots.
 */
export function provenBy({ known = [] }: Wave, { accounts }: ProvenWave): Proven[] {
  const given = new Set<Leaf>(known.map(({ address }) => address));
  return [...accounts]
    .flatMap(([address, account]) => leavesOf(address, account))
    .filter(({ leaf }) => !given.has(leaf));
}

const cacheKeyOf = ({ hash, stateRoot }: Block, leaf: Leaf): string => hash + stateRoot + leaf;

/**
 * Caches proven accounts and slots by block. Also caches each block's state diff, to derive the values at later blocks.
 * Holds private data.
 */
export class StateCache {
  /** Values of an earlier run. They enter the cache together with their block, so never if that was replaced. */
  restoring: BlockValues | undefined;
  private readonly blocks = new Map<Hex, CachedBlock>();
  private readonly proofs = new Recent<string, Proof>(MAX_PROOFS);
  /**
   * Failed proofs, cached to prevent retries at the same block. A retry would tell a malicious party that the wallet
   * reads the account or slot whose proof it corrupted.
   */
  private readonly failures = new Recent<string, MorphogenError>(MAX_PROOFS);

  /**
   * Creates an empty state cache.
   *
   * @param countsValues whether accounts and slots count towards the cache's size limit. Pass false with cover traffic:
   *   the rate already bounds the cache's growth, and evictions must not reveal user activity. A party can detect
   *   evicted blocks by announcing an old head and watching which state diffs the wallet fetches again.
   */
  constructor(
    readonly codes: CodeStore,
    readonly publicCodes: CodeStore,
    private readonly listed: ReadonlySet<Hex>,
    private readonly countsValues: boolean,
  ) {}

  /** Returns whether the cache has an entry for the block with this hash. */
  has(hash: Hex): boolean {
    return this.blocks.has(hash);
  }

  /** Adds an empty cache entry for a block, unless it has one. */
  addBlock(block: Block): CachedBlock {
    const known = this.known(block);
    if (known !== undefined) {
      return known;
    }
    const entries = () =>
      [...this.blocks.values()].reduce(
        (sum, one) => sum + (this.countsValues ? one.values.size : 0) + (one.link?.writes.weight ?? 0),
        0,
      );
    for (const oldest of this.blocks.values()) {
      if (this.blocks.size < MAX_BLOCKS && (this.blocks.size === 1 || entries() <= MAX_ENTRIES)) {
        break;
      }
      this.evict(oldest);
    }
    const added: CachedBlock = { block, values: new Recent<Leaf, Value>(MAX_VALUES_OF_A_BLOCK) };
    if (this.restoring !== undefined && isSame(this.restoring.block, block)) {
      this.restoring.values.forEach((value, leaf) => added.values.set(leaf, value));
      added.dependsOnChangeList = this.restoring.dependsOnChangeList;
    }
    this.blocks.set(block.hash, added);
    return added;
  }

  /** Caches a block and the state diff from its parent. The caller must have verified the diff. */
  follow(header: BlockHeader, writes: BlockWrites): void {
    const known = this.addBlock(header);
    const parent = this.blocks.get(header.parentHash);
    known.link = parent && { parent, writes };
    known.dependsOnChangeList ||= writes.isChangeList || parent?.dependsOnChangeList === true;
    known.publicLeaves ??= parent?.publicLeaves?.with(writes.after);
  }

  /** Returns whether the cache can derive a block's state from the parent block and a state diff. */
  isLinkedToParent(block: Block): boolean {
    return this.known(block)?.link !== undefined;
  }

  /** Returns whether `to` is the block `from`, or cached state diffs lead from that block to it. */
  carries(from: Block, to: Block): boolean {
    let at: Block | undefined = to;
    while (at !== undefined && at.number > from.number) {
      at = this.known(at)?.link?.parent.block;
    }
    return at !== undefined && isSame(at, from);
  }

  /** Returns the accounts and slots preloaded without PIR for public contracts, if they are cached at this block. */
  publicLeaves(block: Block): PublicLeaves | undefined {
    return this.known(block)?.publicLeaves;
  }

  /**
   * Caches the public contracts' preloaded state at a block. If descendant blocks arrived during the preload, applies
   * their state diffs to cache the contracts' state at those blocks too.
   */
  setPublicLeaves(block: Block, leaves: PublicLeaves): void {
    const known = this.addBlock(block);
    known.publicLeaves = leaves;
    for (const child of this.blocks.values()) {
      if (child.link?.parent === known && child.publicLeaves === undefined) {
        this.setPublicLeaves(child.block, leaves.with(child.link.writes.after));
      }
    }
  }

  /** Returns whether cached state at a block may derive from a change list. */
  dependsOnChangeList({ hash }: Block): boolean {
    return this.blocks.get(hash)?.dependsOnChangeList === true;
  }

  /** Drops all cached blocks and their accounts and slots. Cached Merkle proofs remain. */
  clear(): void {
    this.blocks.clear();
    this.restoring = undefined;
  }

  /**
   * Caches the state, proofs and proof failures from a wave. Skips `spotChecked`, the accounts and slots that were
   * fetched only to audit the cache.
   */
  add(asked: Wave, proven: ProvenWave, spotChecked: ReadonlySet<Leaf>): void {
    const { block, codes, failures } = proven;
    const { values } = this.addBlock(block);
    codes.forEach((code) => this.codes.add(code));
    for (const { leaf, proof, value } of provenBy(asked, proven).filter((one) => !spotChecked.has(one.leaf))) {
      this.proofs.set(cacheKeyOf(block, leaf), proof);
      values.set(leaf, value);
    }
    for (const { address, slots = [] } of asked.leaves.filter((one) => failures.has(one.address))) {
      const leaves = [address, ...slots.map((slot) => address + slot)].filter(
        (leaf) => !spotChecked.has(leaf) && !this.proof(block, leaf),
      );
      const lacksCode = asked.codes?.includes(address) && this.find(block, CODE_OF + address) === undefined;
      for (const leaf of lacksCode ? [...leaves, CODE_OF + address] : leaves) {
        this.failures.set(cacheKeyOf(block, leaf), failures.get(address)!);
      }
    }
  }

  /** Records a failure for each of these slots whose account a wave has failed to prove. */
  failWithAccounts(slots: readonly Leaf[], { block, accounts, failures }: ProvenWave): void {
    for (const slot of slots) {
      const failure = failures.get(accountOf(slot));
      if (failure !== undefined && !accounts.has(accountOf(slot))) {
        this.failures.set(cacheKeyOf(block, slot), failure);
      }
    }
  }

  /** Returns an account or slot with its Merkle proof, if it was fetched at exactly this block. */
  proof(block: Block, leaf: Leaf): Proof | undefined {
    return this.proofs.get(cacheKeyOf(block, leaf));
  }

  /** Returns the error of an earlier failed attempt to prove this account, slot or code at this block, if any. */
  failure(block: Block, leaf: Leaf): MorphogenError | undefined {
    return this.failures.get(cacheKeyOf(block, leaf));
  }

  /** Returns the value of an account, slot or code in a block's post-state, if it is cached. */
  find(block: Block, leaf: Leaf): Value | undefined {
    if (isCode(leaf)) {
      const account = this.find(block, accountOf(leaf)) as AccountLeaf | undefined;
      // Returns cached bytecode. Uses code preloaded without PIR only if `account` is a public contract. A malicious
      // public contract can get any address's code preloaded by calling the address. A skipped lookup would then tell
      // the parties that the user reads that address.
      const listed = account && this.listed.has(accountOf(leaf)) ? this.publicCodes.find(account.codeHash) : undefined;
      return listed ?? (account && this.codes.find(account.codeHash));
    }
    const known = this.known(block);
    return this.listedAccount(block, leaf) ?? (known && this.findIn(known, leaf));
  }

  /** Returns a leaf's value `depth` blocks before the block with this hash, if it is cached. */
  findBefore(hash: Hex, depth: number, leaf: Leaf): Value | undefined {
    let at = this.blocks.get(hash);
    for (let i = 0; i < depth && at !== undefined; i++) {
      at = at.link?.parent;
    }
    return at && this.find(at.block, leaf);
  }

  /**
   * Returns the account of a public contract. Never returns other preloaded state: a malicious contract can get any
   * address preloaded, and a skipped lookup would then tell the parties that the user reads that address.
   */
  listedAccount(block: Block, leaf: Leaf): AccountLeaf | undefined {
    return this.publicLeaves(block)
      ?.warmUpOf(leaf as Hex)
      ?.values.get(leaf) as AccountLeaf | undefined;
  }

  /** Returns the first of these accounts and slots that were looked up, and are cached at a block. */
  valuesAt(block: Block, leaves: readonly Leaf[], maxCount: number): BlockValues {
    const known = this.known(block);
    const values = new Map<Leaf, Value>();
    for (const leaf of new Set(leaves)) {
      const value = known && values.size < maxCount && this.findIn(known, leaf);
      if (value) {
        values.set(leaf, value);
      }
    }
    return { block, dependsOnChangeList: this.dependsOnChangeList(block), values };
  }

  private known(block: Block): CachedBlock | undefined {
    const known = this.blocks.get(block.hash);
    return known && isSame(known.block, block) ? known : undefined;
  }

  private findIn({ values, link }: CachedBlock, leaf: Leaf): Value | undefined {
    const own = values.get(leaf);
    const before = own === undefined && link ? this.findIn(link.parent, leaf) : undefined;
    return own ?? (before && link!.writes.after(leaf, before));
  }

  /** Moves an evicted block's cached accounts and slots to its child blocks, applying each child's state diff. */
  private evict(old: CachedBlock): void {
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
