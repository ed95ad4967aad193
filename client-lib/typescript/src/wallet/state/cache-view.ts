import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { NO_CODE } from '../../trie/account.js';
import type { AccountLeaf, Leaf } from '../evm/leaves.js';
import type { Gate } from '../gate/gate.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import type { Proof, StateCache } from './state-cache.js';
import type { Value } from './value.js';

/**
 * What one RPC request may see of the cache that all callers share. Its own leaves are those of public contracts, those
 * for which it has had a place in a wave, and those that it has seen through the gate. Holds private data.
 */
export class CacheView {
  /** The hashes of the request's own codes. */
  private readonly codeHashes = new Set<Hex>([`0x${NO_CODE}`]);
  private own = new Set<Leaf>();

  constructor(
    private readonly cache: StateCache,
    private readonly gate: Gate,
  ) {}

  /** Returns whether the request may have a leaf without the gate, if that is cached. */
  owns(block: Block, leaf: Leaf, withProof = false): boolean {
    if (this.gate.isAlwaysOpen || this.own.has(leaf)) {
      return true;
    }
    // A public contract's proof is cached only if somebody has looked it up.
    if (withProof || slotOf(leaf)) {
      return false;
    }
    const account = accountOf(leaf);
    const hasOwnCode = (): boolean => this.own.has(account) && this.codeHashes.has(this.codeHashOf(block, account)!);
    return this.cache.listedAccount(block, account) !== undefined || (isCode(leaf) && hasOwnCode());
  }

  ownsCode(hash: Hex): boolean {
    return this.gate.isAlwaysOpen || this.codeHashes.has(hash);
  }

  /** Returns a cached value of the request's own. */
  find(block: Block, leaf: Leaf): Value | undefined {
    return this.owns(block, leaf) ? this.cache.find(block, leaf) : undefined;
  }

  /** Returns a cached value or proof, if it is the request's own or the gate is open. A miss closes the gate. */
  look(block: Block, leaf: Leaf, withProof: boolean): Value | Proof | undefined {
    const { cache } = this;
    const find = (): Value | Proof | undefined => (withProof ? cache.proof(block, leaf) : cache.find(block, leaf));
    const guess = (): Value | Proof | undefined => {
      // A cached account spares its slot or code a place for the account.
      if (leaf !== accountOf(leaf) && cache.find(block, accountOf(leaf)) !== undefined) {
        this.own.add(accountOf(leaf));
      }
      return find();
    };
    const found = this.owns(block, leaf, withProof) ? find() : this.gate.look(guess);
    if (found !== undefined) {
      this.add(block, leaf);
    }
    return found;
  }

  /** Makes a leaf the request's own. */
  add(block: Block, leaf: Leaf): void {
    this.own.add(leaf);
    const hash = isCode(leaf) ? this.codeHashOf(block, accountOf(leaf)) : undefined;
    if (hash !== undefined) {
      this.codeHashes.add(hash);
    }
  }

  /** Makes a leaf the request's own after it has had a place in an answered wave, which has brought these codes. */
  addPlaced(block: Block, leaf: Leaf, codes: ReadonlyMap<Hex, Hex>): void {
    this.own.add(accountOf(leaf));
    // More codes are offered than a wave has places for.
    if (!isCode(leaf) || codes.has(this.codeHashOf(block, accountOf(leaf))!)) {
      this.add(block, leaf);
    }
  }

  /** Call it when the request moves to another block, where a cached value may be one that the user has read since. */
  forgetValues(): void {
    this.own = new Set([...this.own].filter(isCode));
  }

  private codeHashOf(block: Block, account: Hex): Hex | undefined {
    return (this.cache.find(block, account) as AccountLeaf | undefined)?.codeHash;
  }
}
