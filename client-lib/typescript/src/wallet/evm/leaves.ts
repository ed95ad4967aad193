import { bytesToHex, hexToBytes } from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';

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
 * Verified accounts, slots and code of one block; a nonexistent account is null. The key `warm-up <address>` holds the
 * accounts and slots that were prefetched without PIR for a well-known contract. Must not be logged.
 */
export interface Found {
  readonly [leaf: Leaf]: AccountLeaf | Hex | null | Found;
}

export const CODE_OF = 'code ';
export const WARM_UP_OF = 'warm-up ';

export type Value = AccountLeaf | null | bigint;

/** The accounts and slots that a well-known contract's `balanceOf` and `decimals` read, prefetched without PIR. */
export type WarmUp = ReadonlyMap<Leaf, Value>;

export interface CachedValue {
  /**
   * The block at which the cached account or slot was verified. A state root would not identify the block, since any
   * header can claim any root.
   */
  readonly blockHash: Hex;
  readonly value: Value;
  readonly warmUp: WarmUp | undefined;
}

const REMEMBERED_LEAVES = 32_768;
const REMEMBERED_CODE_BYTES = 16 << 20;
const PUBLIC_CODE_BYTES = 48 << 20;

/**
 * Caches the accounts, slots and code ("leaves") that earlier calls read. An account or slot is exact at the block
 * where it was verified; at other blocks it only serves as a prediction for speculative execution. Must not be logged.
 */
export class LeafCache {
  readonly values = new Recent<Leaf, CachedValue>(REMEMBERED_LEAVES, ({ warmUp }) => 1 + (warmUp?.size ?? 0));
  readonly codes = new Recent<Hex, Uint8Array>(REMEMBERED_CODE_BYTES, (code) => code.length);
  /**
   * Code prefetched without PIR for well-known contracts, by code hash. Only calls into those contracts use it:
   * elsewhere, a skipped PIR lookup would hint at which code the user needs.
   */
  readonly publicCodes = new Recent<Hex, Uint8Array>(PUBLIC_CODE_BYTES, (code) => code.length);
}

/**
 * One RPC request's view of the shared cache of accounts, slots and code. It retains the entries verified at its block,
 * even if other requests evict them from the shared cache. Must not be logged.
 */
export class Leaves {
  private readonly values = new Map<Leaf, CachedValue>();
  private readonly codes = new Map<Hex, Uint8Array>();

  constructor(
    private readonly remembered: LeafCache,
    readonly blockHash: Hex,
  ) {}

  add(found: Found): void {
    const names = Object.keys(found);
    for (const leaf of names.filter(isValue)) {
      const nested = found[WARM_UP_OF + leaf] as Found | undefined;
      const warmUp = nested ? warmUpOf(nested) : this.values.get(leaf)?.warmUp;
      const known = { blockHash: this.blockHash, value: valueOf(found[leaf]), warmUp };
      this.values.set(leaf, known);
      this.remembered.values.set(leaf, known);
    }
    for (const leaf of names.filter((name) => name.startsWith(CODE_OF))) {
      this.addCode(leaf.slice(CODE_OF.length), found[leaf] as Hex);
    }
  }

  /** Returns a cached account or slot: its value at this block if known, or else the last one seen at another block. */
  find(leaf: Leaf): CachedValue | undefined {
    const own = this.values.get(leaf);
    const known = own ?? this.remembered.values.get(leaf);
    if (own === undefined && known?.blockHash === this.blockHash) {
      this.values.set(leaf, known);
    }
    return known;
  }

  /**
   * @param isPublic whether code prefetched without PIR may be used: only for a well-known contract or one that it
   *     reads
   */
  code(hash: Hex, isPublic = false): Uint8Array | undefined {
    const code = this.codes.get(hash) ?? this.remembered.codes.get(hash);
    if (code !== undefined) {
      this.codes.set(hash, code);
    }
    return code ?? (isPublic ? this.remembered.publicCodes.get(hash) : undefined);
  }

  /**
   * Caches contract code by its hash. The code is already verified, so the account's `codeHash`, if known, saves
   * hashing it again.
   */
  private addCode(address: Leaf, text: Hex): void {
    const stated = (this.values.get(address)?.value as AccountLeaf | null | undefined)?.codeHash;
    if (text === '0x' || (stated !== undefined && this.code(stated) !== undefined)) {
      return;
    }
    const code = hexToBytes(text);
    const hash = stated ?? bytesToHex(keccak_256(code));
    this.codes.set(hash, code);
    this.remembered.codes.set(hash, code);
  }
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
