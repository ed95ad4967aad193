import { bytesToHex, hexToBytes } from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import { type LeafKind, Misses } from './misses.js';

export interface AccountLeaf {
  readonly nonce: Hex;
  readonly balance: Hex;
  /** The storage root. The EVM only checks whether it is the empty root. */
  readonly storageHash: Hex;
  readonly codeHash: Hex;
}

/** The key of a piece of state: `<address>` for an account, `<address><slot>` for a slot, `code <address>` for code. */
export type Leaf = string;

/**
 * Verified accounts, slots and code of one block. A nonexistent account is null. An entry with the key `warm-up
 * <address>` is a nested map: the state prefetched without PIR for that contract. Must not be logged.
 */
export interface Found {
  readonly [leaf: Leaf]: AccountLeaf | Hex | null | Found;
}

export const CODE_OF = 'code ';
export const WARM_UP_OF = 'warm-up ';

export type Value = AccountLeaf | null | bigint;

/** The prefetched state of a public token: the accounts and slots that its `balanceOf` and `decimals` read. */
export type WarmUp = ReadonlyMap<Leaf, Value>;

export interface CachedValue {
  /**
   * The hash of the block at which the cached account or slot was verified. A state root would not identify the block,
   * since a forged header can repeat another block's state root.
   */
  readonly blockHash: Hex;
  readonly value: Value;
  readonly warmUp: WarmUp | undefined;
}

interface CacheEntry {
  readonly newest: CachedValue;
  /** The value with which the leaf entered the cache. Unlike the newest, it does not show who has read the leaf since. */
  readonly first: CachedValue;
}

const ADDRESS_LENGTH = 42;
const REMEMBERED_LEAVES = 32_768;
const REMEMBERED_CODE_BYTES = 16 << 20;
/** Holds the longest list of public contracts at 13 KB each. A token on mainnet has 8.2 KB on average. */
export const PUBLIC_CODE_BYTES = 128 << 20;

/**
 * Caches the accounts, slots and code that earlier calls read. A cached account or slot is valid only at the block
 * where it was verified. A call at another block uses the value only to predict what to fetch. Must not be logged.
 */
export class LeafCache {
  readonly values = new Recent<Leaf, CacheEntry>(
    REMEMBERED_LEAVES,
    ({ first, newest }) => 1 + Math.max(first.warmUp?.size ?? 0, newest.warmUp?.size ?? 0),
  );
  readonly codes = new Recent<Hex, Uint8Array>(REMEMBERED_CODE_BYTES, (code) => code.length);
  /**
   * Code prefetched without PIR for public contracts, by code hash. Only calls into those contracts use this cache. If
   * other calls did, the parties could notice a skipped lookup and guess which code the user needs.
   */
  readonly publicCodes = new Recent<Hex, Uint8Array>(PUBLIC_CODE_BYTES, (code) => code.length);

  add(leaf: Leaf, newest: CachedValue): void {
    const first = this.values.get(leaf)?.first ?? newest;
    // A prediction without the warm-up would make a call look up a public contract's state.
    this.values.set(leaf, { first: newest.warmUp && !first.warmUp ? newest : first, newest });
  }
}

/**
 * One RPC request's view of the shared cache of accounts, slots and code. The view keeps every entry that it has seen
 * verified at the request's block, even after the shared cache evicts the entry. Once the request has had its `Misses`,
 * it sees only what the wallet gives it. Must not be logged.
 */
export class Leaves {
  private readonly values = new Map<Leaf, CachedValue>();
  private readonly codes = new Map<Hex, Uint8Array>();
  private readonly misses = new Misses();
  /** The cached leaves whose newest value was of another block. */
  private readonly outdated = new Misses();

  constructor(
    private readonly remembered: LeafCache,
    readonly blockHash: Hex,
  ) {}

  get size(): number {
    return this.values.size + this.codes.size;
  }

  add(found: Found): void {
    const names = Object.keys(found);
    for (const leaf of names.filter(isValue)) {
      const nested = found[WARM_UP_OF + leaf] as Found | undefined;
      const warmUp = nested ? warmUpOf(nested) : this.values.get(leaf)?.warmUp;
      const known = { blockHash: this.blockHash, value: valueOf(found[leaf]), warmUp };
      this.values.set(leaf, known);
      this.remembered.add(leaf, known);
      this.misses.forget(kindOf(leaf), leaf);
    }
    for (const leaf of names.filter((name) => name.startsWith(CODE_OF))) {
      this.addCode(leaf.slice(CODE_OF.length), found[leaf] as Hex);
    }
  }

  /**
   * Returns a cached account or slot: its value at this block, or else one of another block as a prediction. After a
   * wave's worth of predictions, a request sees only first values. Otherwise a caller could fetch many leaves once, and
   * later find in a single call those that the user has refreshed.
   */
  find(leaf: Leaf): CachedValue | undefined {
    const own = this.values.get(leaf);
    if (own !== undefined) {
      return own;
    }
    const kind = kindOf(leaf);
    const entry = this.misses.probe(kind, leaf, () => this.remembered.values.get(leaf));
    if (entry === undefined) {
      return undefined;
    }
    const isCurrent = ({ blockHash }: CachedValue): boolean => blockHash === this.blockHash;
    const shared = isCurrent(entry.first)
      ? entry.first
      : (this.outdated.probe(kind, leaf, () => entry.newest, isCurrent) ?? entry.first);
    if (isCurrent(shared)) {
      this.values.set(leaf, shared);
    }
    return shared;
  }

  /**
   * Returns the cached code with this hash.
   *
   * @param isPublic whether to also search the code that was prefetched without PIR. Pass true only for public
   *     contracts and their dependencies, such as a proxy's implementation.
   */
  code(hash: Hex, isPublic = false): Uint8Array | undefined {
    const known = this.codes.get(hash) ?? (isPublic ? this.remembered.publicCodes.get(hash) : undefined);
    if (known !== undefined) {
      return known;
    }
    const shared = this.misses.probe('code', hash, () => this.remembered.codes.get(hash));
    if (shared !== undefined) {
      this.codes.set(hash, shared);
    }
    return shared;
  }

  /** Caches verified contract code by its hash. Computes the hash only if the account's `codeHash` is unknown. */
  private addCode(address: Leaf, text: Hex): void {
    const stated = (this.values.get(address)?.value as AccountLeaf | null | undefined)?.codeHash;
    if (text === '0x') {
      return;
    }
    const code = (stated && (this.codes.get(stated) ?? this.remembered.codes.get(stated))) ?? hexToBytes(text);
    const hash = stated ?? bytesToHex(keccak_256(code));
    this.codes.set(hash, code);
    this.remembered.codes.set(hash, code);
    this.misses.forget('code', hash);
  }
}

export function kindOf(leaf: Leaf): LeafKind {
  return leaf.startsWith(CODE_OF) ? 'code' : leaf.length === ADDRESS_LENGTH ? 'account' : 'slot';
}

export function isValue(name: string): boolean {
  return name.startsWith('0x');
}

export function valueOf(held: Found[Leaf]): Value {
  return typeof held === 'string' ? BigInt(held) : (held as AccountLeaf | null);
}

function warmUpOf(found: Found): WarmUp {
  return new Map(Object.keys(found).map((leaf) => [leaf, valueOf(found[leaf])]));
}
