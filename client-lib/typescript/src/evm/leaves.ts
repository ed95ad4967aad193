import { hexToBytes } from '@ethereumjs/util';
import type { Hex } from '../hex.js';
import { Recent } from '../recent.js';
import { keccak } from '../trie/keccak.js';

export interface AccountLeaf {
  readonly nonce: Hex;
  readonly balance: Hex;
  readonly storageHash: Hex;
  readonly codeHash: Hex;
}

/** What a call has read without a proof, in the order in which it came to it. The first is no guess. Secret. */
export interface Lacks {
  readonly accounts: Hex[];
  readonly slots: { readonly address: Hex; readonly slot: Hex }[];
  /** Accounts whose code is needed, if they have any. */
  readonly codes: Hex[];
}

/** Proven state of one block. Secret. */
export interface Found {
  /** An account that does not exist is null. */
  readonly accounts: readonly { readonly address: Hex; readonly leaf: AccountLeaf | null }[];
  readonly slots: readonly { readonly address: Hex; readonly slot: Hex; readonly value: Hex }[];
  readonly codes: readonly Hex[];
}

type Value = AccountLeaf | null | bigint;

const REMEMBERED_LEAVES = 16_384;
const REMEMBERED_CODE_BYTES = 16 << 20;

/** What earlier calls have read: proven at the same state root, and a good guess at any other. Secret. */
export class RememberedLeaves {
  readonly values = new Recent<string, { readonly root: Hex; readonly value: Value }>(REMEMBERED_LEAVES);
  readonly codes = new Recent<Hex, Uint8Array>(REMEMBERED_CODE_BYTES, (code) => code.length);
}

/** The leaves that one request has at hand. It keeps what was proven for it, whatever other requests do. Secret. */
export class Leaves {
  private readonly values = new Map<string, Value>();
  private readonly codes = new Map<Hex, Uint8Array>();

  constructor(
    private readonly remembered: RememberedLeaves,
    private readonly root: Hex,
  ) {}

  get size(): number {
    return this.values.size + this.codes.size;
  }

  add({ accounts, slots, codes }: Found): void {
    const keep = (key: string, value: Value): void => {
      this.values.set(key, value);
      this.remembered.values.set(key, { root: this.root, value });
    };
    accounts.forEach(({ address, leaf }) => keep(address, leaf));
    slots.forEach(({ address, slot, value }) => keep(address + slot, BigInt(value)));
    for (const code of codes) {
      const [hash, bytes]: [Hex, Uint8Array] = [`0x${keccak(code.slice(2))}`, hexToBytes(code)];
      this.codes.set(hash, bytes);
      this.remembered.codes.set(hash, bytes);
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
    if (before?.root === this.root) {
      this.values.set(key, before.value);
    }
    const isProven = this.values.has(key);
    return { value: isProven ? this.values.get(key) : before?.value, isProven };
  }
}
