import { bytesToHex, hexToBytes } from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';

export interface AccountLeaf {
  readonly nonce: Hex;
  readonly balance: Hex;
  /** Tells only whether there may be any storage. */
  readonly storageHash: Hex;
  readonly codeHash: Hex;
}

/** Names what a call reads: an account by its address, a slot by address and slot in a row, code by `code ` and an address. */
export type Leaf = string;

/**
 * Proven state of one block. An account that does not exist is null. Beside a listed contract's account stand, under
 * `warm-up ` and its address, the accounts and slots that its warm-up has read. Secret.
 */
export interface Found {
  readonly [leaf: Leaf]: AccountLeaf | Hex | null | Found;
}

export const CODE_OF = 'code ';
export const WARM_UP_OF = 'warm-up ';

export type Value = AccountLeaf | null | bigint;

/** What a listed contract's warm-up has read. */
export type WarmUp = ReadonlyMap<Leaf, Value>;

export interface Known {
  /** The block at which it is proven. Not the state root, which any header can state. */
  readonly blockHash: Hex;
  readonly value: Value;
  readonly warmUp: WarmUp | undefined;
}

const REMEMBERED_LEAVES = 32_768;
const REMEMBERED_CODE_BYTES = 16 << 20;
const PUBLIC_CODE_BYTES = 48 << 20;

/** What earlier calls have read: proven at the same block, and a good guess at any other. Secret. */
export class RememberedLeaves {
  readonly values = new Recent<Leaf, Known>(REMEMBERED_LEAVES, ({ warmUp }) => 1 + (warmUp?.size ?? 0));
  readonly codes = new Recent<Hex, Uint8Array>(REMEMBERED_CODE_BYTES, (code) => code.length);
  /** What warm-ups have read. Like their other leaves, it serves only calls into listed contracts. */
  readonly publicCodes = new Recent<Hex, Uint8Array>(PUBLIC_CODE_BYTES, (code) => code.length);
}

/** The leaves that one request has at hand. It keeps what was proven for it, whatever other requests do. Secret. */
export class Leaves {
  private readonly values = new Map<Leaf, Known>();
  private readonly codes = new Map<Hex, Uint8Array>();

  constructor(
    private readonly remembered: RememberedLeaves,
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

  /** Returns an account or a slot as it is at this block, or else as it was last. */
  find(leaf: Leaf): Known | undefined {
    const own = this.values.get(leaf);
    const known = own ?? this.remembered.values.get(leaf);
    if (own === undefined && known?.blockHash === this.blockHash) {
      this.values.set(leaf, known);
    }
    return known;
  }

  /** @param isPublic whether its account is listed, or has come from a warm-up */
  code(hash: Hex, isPublic = false): Uint8Array | undefined {
    const code = this.codes.get(hash) ?? this.remembered.codes.get(hash);
    if (code !== undefined) {
      this.codes.set(hash, code);
    }
    return code ?? (isPublic ? this.remembered.publicCodes.get(hash) : undefined);
  }

  /** The wallet has checked the code against its account, so the hash that stands there spares computing it. */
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
