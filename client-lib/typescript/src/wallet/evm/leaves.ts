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

/** Proven state of one block. An account that does not exist is null. Secret. */
export type Found = Readonly<Record<Leaf, AccountLeaf | Hex | null>>;

export const CODE_OF = 'code ';

type Value = AccountLeaf | null | bigint;

const REMEMBERED_LEAVES = 16_384;
const REMEMBERED_CODE_BYTES = 16 << 20;

/** What earlier calls have read: proven at the same block, and a good guess at any other. Secret. */
export class RememberedLeaves {
  readonly values = new Recent<string, { readonly blockHash: Hex; readonly value: Value }>(REMEMBERED_LEAVES);
  readonly codes = new Recent<Hex, Uint8Array>(REMEMBERED_CODE_BYTES, (code) => code.length);
}

/** The leaves that one request has at hand. It keeps what was proven for it, whatever other requests do. Secret. */
export class Leaves {
  private readonly values = new Map<string, Value>();
  private readonly codes = new Map<Hex, Uint8Array>();

  /** @param blockHash and not the state root, which any header can state */
  constructor(
    private readonly remembered: RememberedLeaves,
    private readonly blockHash: Hex,
  ) {}

  add(found: Found): void {
    for (const [leaf, held] of Object.entries(found)) {
      if (leaf.startsWith(CODE_OF)) {
        const bytes = hexToBytes(held as Hex);
        const hash = bytesToHex(keccak_256(bytes));
        this.codes.set(hash, bytes);
        this.remembered.codes.set(hash, bytes);
      } else {
        const value = typeof held === 'string' ? BigInt(held) : held;
        this.values.set(leaf, value);
        this.remembered.values.set(leaf, { blockHash: this.blockHash, value });
      }
    }
  }

  account(address: Hex): { readonly value: AccountLeaf | null | undefined; readonly isProven: boolean } {
    return this.find(address) as { value: AccountLeaf | null | undefined; isProven: boolean };
  }

  slot(address: Hex, slot: Hex): { readonly value: bigint | undefined; readonly isProven: boolean } {
    return this.find(address + slot) as { value: bigint | undefined; isProven: boolean };
  }

  code(hash: Hex): Uint8Array | undefined {
    const code = this.codes.get(hash) ?? this.remembered.codes.get(hash);
    if (code !== undefined) {
      this.codes.set(hash, code);
    }
    return code;
  }

  private find(key: string): { value: Value | undefined; isProven: boolean } {
    const before = this.remembered.values.get(key);
    if (before?.blockHash === this.blockHash) {
      this.values.set(key, before.value);
    }
    const isProven = this.values.has(key);
    return { value: isProven ? this.values.get(key) : before?.value, isProven };
  }
}
