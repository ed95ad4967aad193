import { bytesToHex, hexToBytes } from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { Gate } from '../gate/gate.js';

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
 * <address>` is a nested map: the state prefetched without PIR for that contract. `LAST_WAVE` has the time at which
 * the wallet's last wave was answered. Must not be logged.
 */
export interface Found {
  readonly [leaf: Leaf]: AccountLeaf | Hex | null | Found;
}

export const CODE_OF = 'code ';
export const WARM_UP_OF = 'warm-up ';
export const LAST_WAVE = 'last wave';
/**
 * Among a call's first values, this key offers the leaves that recent requests have read, as they are at the call's block.
 * If the EVM asks for it, the wallet gives them as a nested map. They are for the shared cache, not for that call.
 */
export const RECENT = 'recent';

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

const ADDRESS_LENGTH = 42;
const REMEMBERED_LEAVES = 32_768;
/** More than the parties serve, so that no caller can have a block refreshed again and again. */
const REFRESHED_BLOCKS = 256;
const REMEMBERED_CODE_BYTES = 16 << 20;
/** Holds the longest list of public contracts at 13 KB each. A token on mainnet has 8.2 KB on average. */
export const PUBLIC_CODE_BYTES = 128 << 20;

/**
 * Caches the accounts, slots and code that earlier calls read. A cached account or slot is seen only at the block
 * where it was verified: an older value would show a caller that has just read many guesses which one the user had read
 * before. For a single caller, the value of another block predicts what to fetch. Must not be logged.
 */
export class LeafCache {
  private readonly values = new Recent<string, CachedValue>(REMEMBERED_LEAVES, ({ warmUp }) => 1 + (warmUp?.size ?? 0));
  readonly codes = new Recent<Hex, Uint8Array>(REMEMBERED_CODE_BYTES, (code) => code.length);
  /**
   * Code prefetched without PIR for public contracts, by code hash. Only calls into those contracts use this cache. If
   * other calls did, the parties could notice a skipped lookup and guess which code the user needs.
   */
  readonly publicCodes = new Recent<Hex, Uint8Array>(PUBLIC_CODE_BYTES, (code) => code.length);

  private lastWave = 0;
  private readonly refreshed = new Recent<Hex, Promise<void>>(REFRESHED_BLOCKS);

  constructor(readonly gate: Gate) {}

  get(blockHash: Hex, leaf: Leaf): CachedValue | undefined {
    return this.values.get(this.keyOf(blockHash, leaf));
  }

  add(leaf: Leaf, value: CachedValue): void {
    this.values.set(this.keyOf(value.blockHash, leaf), value);
  }

  /** Takes the wallet's RECENT leaves, once for each block. Otherwise a call with new data would find nothing here. */
  async refresh(blockHash: Hex, read: () => Promise<Found>): Promise<void> {
    const earlier = this.refreshed.get(blockHash);
    if (earlier !== undefined) {
      return earlier;
    }
    const adding = read().then((found) => new Leaves(this, blockHash).add(found[RECENT] as Found));
    this.refreshed.set(
      blockHash,
      adding.catch(() => this.refreshed.delete(blockHash)),
    );
    return adding;
  }

  private keyOf(blockHash: Hex, leaf: Leaf): string {
    return this.gate.isAlwaysOpen ? leaf : blockHash + leaf;
  }

  /**
   * Opens the gate if the wallet has had another wave. A missed leaf's arrival must not open it, since a caller can put
   * its guesses into the wallet's cache beforehand.
   */
  noteWave(answeredAt: number): void {
    if (answeredAt > this.lastWave) {
      this.lastWave = answeredAt;
      this.gate.open();
    }
  }
}

/**
 * One RPC request's view of the shared cache of accounts, slots and code. The view keeps every entry that it has seen,
 * even after the shared cache evicts the entry. While the cache's gate is
 * closed, the request sees only what it has seen before, and what the wallet gives it. Must not be logged.
 */
export class Leaves {
  private readonly values = new Map<Leaf, CachedValue>();
  private readonly codes = new Map<Hex, Uint8Array>();

  constructor(
    private readonly remembered: LeafCache,
    readonly blockHash: Hex,
  ) {}

  get size(): number {
    return this.values.size + this.codes.size;
  }

  add(found: Found): void {
    const names = Object.keys(found);
    this.remembered.noteWave(Number(found[LAST_WAVE] ?? 0));
    for (const leaf of names.filter(isValue)) {
      const nested = found[WARM_UP_OF + leaf] as Found | undefined;
      const warmUp = nested ? warmUpOf(nested) : this.proven(leaf)?.warmUp;
      const known = { blockHash: this.blockHash, value: valueOf(found[leaf]), warmUp };
      this.values.set(leaf, known);
      this.remembered.add(leaf, known);
    }
    for (const leaf of names.filter((name) => name.startsWith(CODE_OF))) {
      this.addCode(leaf.slice(CODE_OF.length), found[leaf] as Hex);
    }
  }

  /** Returns a cached account or slot: its value at this block, or else one of another block as a prediction. */
  find(leaf: Leaf): CachedValue | undefined {
    const { remembered } = this;
    const found = this.values.get(leaf) ?? remembered.gate.look(() => remembered.get(this.blockHash, leaf));
    if (found !== undefined) {
      this.values.set(leaf, found);
    }
    return found;
  }

  /** Only public contracts have a warm-up, so to ask for one is no guess. */
  warmUpOf(address: Hex): WarmUp | undefined {
    return (this.values.get(address) ?? this.remembered.get(this.blockHash, address))?.warmUp;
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
    const shared = this.remembered.gate.look(() => this.remembered.codes.get(hash));
    if (shared !== undefined) {
      this.codes.set(hash, shared);
    }
    return shared;
  }

  private proven(leaf: Leaf): CachedValue | undefined {
    const known = this.values.get(leaf);
    return known?.blockHash === this.blockHash ? known : undefined;
  }

  /** Caches verified contract code by its hash. Computes the hash only if the account's `codeHash` is unknown. */
  private addCode(address: Leaf, text: Hex): void {
    const stated = (this.proven(address)?.value as AccountLeaf | null | undefined)?.codeHash;
    if (text === '0x') {
      return;
    }
    const code = (stated && (this.codes.get(stated) ?? this.remembered.codes.get(stated))) ?? hexToBytes(text);
    const hash = stated ?? bytesToHex(keccak_256(code));
    this.codes.set(hash, code);
    this.remembered.codes.set(hash, code);
  }
}

export function kindOf(leaf: Leaf): 'account' | 'slot' | 'code' {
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
