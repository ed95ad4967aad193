import type { AccountFields, StateManagerInterface } from '@ethereumjs/common';
import {
  Account,
  type Address,
  bigIntToUnpaddedBytes,
  bytesToBigInt,
  bytesToHex,
  hexToBytes,
  KECCAK256_NULL_S,
  KECCAK256_RLP_S,
} from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { Hex } from '../../hex.js';
import type { Reads } from './reads.js';
import type { AccountOverride } from './request.js';

interface Held {
  readonly nonce: bigint;
  readonly balance: bigint;
  readonly storageRoot: Hex;
  readonly codeHash: Hex;
  /** Code that does not come from the chain. */
  readonly code?: Uint8Array;
  /** Counts how often the storage was cleared; only that of 0 is the chain's. */
  readonly incarnation: number;
}

const EMPTY: Held = {
  nonce: 0n,
  balance: 0n,
  storageRoot: KECCAK256_RLP_S,
  codeHash: KECCAK256_NULL_S,
  incarnation: 0,
};

/** The state as the EVM sees it in one run: its own writes, over the caller's overrides, over the chain's. Secret. */
export class RunState implements StateManagerInterface {
  readonly originalStorageCache = {
    get: async (address: Address, key: Uint8Array): Promise<Uint8Array> => this.storage(address, key, false),
    clear: (): void => {},
  };
  private readonly accounts = new Map<Hex, Held | null>();
  private readonly overridden = new Map<Hex, Held>();
  private readonly slots = new Map<string, bigint>();
  private readonly journal: (() => void)[] = [];
  private readonly checkpoints: number[] = [];
  private phase: 'sender' | 'execution' | 'fees' = 'sender';

  /** @param pace called at each frame, which may come without a jump */
  constructor(
    private readonly reads: Reads,
    private readonly overrides: ReadonlyMap<Hex, AccountOverride>,
    private readonly pace: () => Promise<void> | undefined,
  ) {}

  /** Says that the result is fixed. Paying the fee recipient changes nothing about it, and needs no lookup. */
  endExecution(): void {
    this.phase = 'fees';
  }

  /** Returns an account as it is now, without the EVM's help. */
  held(address: Hex): Held | null {
    if (this.accounts.has(address) || this.phase === 'fees') {
      return this.accounts.get(address) ?? null;
    }
    return this.overridden.get(address) ?? this.before(address);
  }

  async getAccount(address: Address): Promise<Account | undefined> {
    const held = this.held(address.toString());
    // The first account that is read is the sender's, to refuse one with code (EIP-3607). A call may come from any.
    const hidesCode = this.phase === 'sender';
    this.phase = hidesCode ? 'execution' : this.phase;
    if (held === null) {
      return undefined;
    }
    const codeHash = hexToBytes(hidesCode ? KECCAK256_NULL_S : held.codeHash);
    return new Account(held.nonce, held.balance, hexToBytes(held.storageRoot), codeHash);
  }

  async putAccount(address: Address, account?: Account): Promise<void> {
    return account === undefined ? this.deleteAccount(address) : this.modifyAccountFields(address, account);
  }

  async deleteAccount(address: Address): Promise<void> {
    this.write(this.accounts, address.toString(), null);
  }

  async modifyAccountFields(address: Address, { nonce, balance }: AccountFields): Promise<void> {
    this.change(address, (held) => ({ nonce: nonce ?? held.nonce, balance: balance ?? held.balance }));
  }

  async putCode(address: Address, code: Uint8Array): Promise<void> {
    this.change(address, () => withCode(code));
  }

  async getCode(address: Address): Promise<Uint8Array> {
    const { code, codeHash } = this.held(address.toString()) ?? EMPTY;
    return code ?? (codeHash === KECCAK256_NULL_S ? new Uint8Array(0) : this.reads.code(address.toString(), codeHash));
  }

  async getCodeSize(address: Address): Promise<number> {
    return (await this.getCode(address)).length;
  }

  async getStorage(address: Address, key: Uint8Array): Promise<Uint8Array> {
    return this.storage(address, key, true);
  }

  async putStorage(address: Address, key: Uint8Array, value: Uint8Array): Promise<void> {
    const { incarnation } = this.held(address.toString()) ?? EMPTY;
    this.write(this.slots, `${address.toString()}${bytesToHex(key)}${incarnation}`, bytesToBigInt(value));
  }

  async clearStorage(address: Address): Promise<void> {
    if (this.held(address.toString()) !== null) {
      this.change(address, (held) => ({ storageRoot: KECCAK256_RLP_S, incarnation: held.incarnation + 1 }));
    }
  }

  async checkpoint(): Promise<void> {
    this.checkpoints.push(this.journal.length);
    await this.pace();
  }

  async commit(): Promise<void> {
    this.checkpoints.pop();
  }

  async revert(): Promise<void> {
    for (const undo of this.journal.splice(this.checkpoints.pop() ?? 0).reverse()) {
      undo();
    }
  }

  getStateRoot = noTrie;
  setStateRoot = noTrie;
  hasStateRoot = noTrie;
  shallowCopy = noTrie;
  clearCaches(): void {}

  private before(address: Hex): Held | null {
    const leaf = this.reads.account(address);
    const held = leaf && {
      ...EMPTY,
      nonce: BigInt(leaf.nonce),
      balance: BigInt(leaf.balance),
      storageRoot: leaf.storageHash,
      codeHash: leaf.codeHash,
    };
    const override = this.overrides.get(address);
    if (override === undefined) {
      return held;
    }
    const base = held ?? EMPTY;
    const changed: Held = {
      ...base,
      nonce: override.nonce ?? base.nonce,
      balance: override.balance ?? base.balance,
      ...(override.code !== undefined && withCode(hexToBytes(override.code))),
      ...(override.replacesStorage && { storageRoot: KECCAK256_RLP_S }),
    };
    this.overridden.set(address, changed);
    return changed;
  }

  private storage(of: Address, key: Uint8Array, withWrites: boolean): Uint8Array {
    const [address, slot] = [of.toString(), bytesToHex(key)];
    const { incarnation, storageRoot } = this.held(address) ?? EMPTY;
    const value =
      (withWrites ? this.slots.get(`${address}${slot}${incarnation}`) : undefined) ??
      (incarnation === 0 ? this.overrides.get(address)?.slots.get(slot) : undefined) ??
      (storageRoot === KECCAK256_RLP_S ? 0n : this.reads.slot(address, slot));
    return bigIntToUnpaddedBytes(value);
  }

  private change(address: Address, fields: (held: Held) => Partial<Held>): void {
    const held = this.held(address.toString()) ?? EMPTY;
    this.write(this.accounts, address.toString(), { ...held, ...fields(held) });
  }

  private write<K, V>(map: Map<K, V>, key: K, value: V): void {
    const before = map.get(key);
    this.journal.push(before === undefined ? () => map.delete(key) : () => map.set(key, before));
    map.set(key, value);
  }
}

function withCode(code: Uint8Array): Pick<Held, 'code' | 'codeHash'> {
  return { code, codeHash: bytesToHex(keccak_256(code)) };
}

function noTrie(): never {
  throw new Error('a call has no state trie');
}
