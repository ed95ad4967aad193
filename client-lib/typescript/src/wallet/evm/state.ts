import type { AccountFields, StateManagerInterface } from '@ethereumjs/common';
import {
  Account,
  type Address,
  bigIntToUnpaddedBytes,
  bytesToBigInt,
  bytesToHex,
  hexToBytes,
  KECCAK256_NULL,
  KECCAK256_NULL_S,
  KECCAK256_RLP,
  KECCAK256_RLP_S,
} from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { Hex } from '../../hex.js';
import type { AccountLeaf } from './leaves.js';
import type { AccountOverride } from './request.js';

/** The chain's state at a call's block. */
export interface ChainState {
  /** Whether all state read so far was verified at this block, with no placeholder standing in for unfetched state. */
  readonly isProven: boolean;
  account(address: Hex): AccountLeaf | null;
  slot(address: Hex, slot: Hex): bigint;
  code(address: Hex, hash: Hex): Uint8Array;
}

interface AccountState {
  readonly nonce: bigint;
  readonly balance: bigint;
  /** Whether unwritten slots are read from the chain's state; otherwise they are zero. */
  readonly hasStorage: boolean;
  readonly codeHash: Hex;
  readonly codeHashBytes: Uint8Array;
  /** Code from a state override, or deployed during this execution. */
  readonly code?: Uint8Array;
  /** A version number that changes when the account's storage is cleared, which invalidates earlier slot writes. */
  readonly incarnation: number;
}

const EMPTY: AccountState = {
  nonce: 0n,
  balance: 0n,
  hasStorage: false,
  codeHash: KECCAK256_NULL_S,
  codeHashBytes: KECCAK256_NULL,
  incarnation: 0,
};

/** A dummy non-empty storage root: ethereumjs only checks whether a root is the empty one. */
const SOME_ROOT = new Uint8Array(32);
const NO_CODE = new Uint8Array(0);

/**
 * The EVM's state manager. A read sees the execution's own writes first, then the RPC request's state overrides, then
 * the chain's state. Must not be logged.
 */
export class RunState implements StateManagerInterface {
  readonly originalStorageCache = {
    get: async (address: Address, key: Uint8Array): Promise<Uint8Array> => this.storage(address, key, true),
    clear: (): void => {},
  };
  private readonly accounts = new Map<Hex, AccountState | null>();
  /** Pending state overrides. They are applied lazily, so that an account that is never read needs no lookup. */
  private readonly overrides = new Map<Hex, AccountOverride[]>();
  /** The slots that state overrides and earlier transactions wrote, as of the start of the current transaction. */
  private readonly slotsBefore = new Map<string, bigint>();
  private readonly slots = new Map<string, bigint>();
  private readonly journal: (() => void)[] = [];
  private readonly checkpoints: number[] = [];
  private incarnations = 0;
  private phase: 'sender' | 'execution' | 'fees' = 'execution';

  constructor(private readonly chain: ChainState) {}

  /** Returns an independent state with the same writes and overrides. Call only between transactions. */
  copy(): RunState {
    const copy = new RunState(this.chain);
    this.accounts.forEach((account, address) => copy.accounts.set(address, account));
    this.slotsBefore.forEach((value, slot) => copy.slotsBefore.set(slot, value));
    this.overrides.forEach((all, address) => copy.overrides.set(address, all));
    copy.incarnations = this.incarnations;
    return copy;
  }

  /** Adds state overrides. Call only between transactions. */
  override(overrides: ReadonlyMap<Hex, AccountOverride>): void {
    overrides.forEach((one, address) => this.overrides.set(address, [...(this.overrides.get(address) ?? []), one]));
  }

  beginTransaction(): void {
    this.phase = 'sender';
  }

  /**
   * Marks the end of execution and the start of fee payment. No account is fetched from here on: crediting a fee
   * recipient that the call never read cannot change the call's result.
   */
  endExecution(): void {
    this.phase = 'fees';
  }

  /** Returns an account with all overrides and writes applied, or null if it does not exist. */
  loadAccount(address: Hex): AccountState | null {
    if (this.phase === 'fees') {
      return this.accounts.get(address) ?? null;
    }
    // Repeat the read even if the account is loaded. The earlier read may have used state that was prefetched for one
    // contract. Outside calls to that contract, the same account needs a lookup.
    const leaf = this.chain.account(address);
    let current = this.accounts.get(address);
    if (current === undefined || this.overrides.has(address)) {
      current = this.overridden(address, current === undefined ? leaf && accountStateOf(leaf) : current);
      this.accounts.set(address, current);
    }
    return current;
  }

  async getAccount(address: Address): Promise<Account | undefined> {
    const current = this.loadAccount(hexOf(address));
    // The first account that ethereumjs reads is the sender. ethereumjs rejects a sender with code (EIP-3607), but
    // eth_call allows any sender, so hide the code.
    const hidesCode = this.phase === 'sender';
    this.phase = hidesCode ? 'execution' : this.phase;
    if (current === null) {
      return undefined;
    }
    const root = current.hasStorage ? SOME_ROOT : KECCAK256_RLP;
    return new Account(current.nonce, current.balance, root, hidesCode ? KECCAK256_NULL : current.codeHashBytes);
  }

  async putAccount(address: Address, account?: Account): Promise<void> {
    return account === undefined ? this.deleteAccount(address) : this.modifyAccountFields(address, account);
  }

  async deleteAccount(address: Address): Promise<void> {
    if (this.loadAccount(hexOf(address)) !== null) {
      this.write(this.accounts, hexOf(address), null);
    }
  }

  async modifyAccountFields(address: Address, fields: AccountFields): Promise<void> {
    const current = this.loadAccount(hexOf(address));
    const { nonce = current?.nonce ?? 0n, balance = current?.balance ?? 0n } = fields;
    if (nonce !== current?.nonce || balance !== current.balance) {
      this.change(address, { nonce, balance });
    }
  }

  async putCode(address: Address, code: Uint8Array): Promise<void> {
    this.change(address, withCode(code));
  }

  async getCode(of: Address): Promise<Uint8Array> {
    const address = hexOf(of);
    const { code, codeHash } = this.loadAccount(address) ?? EMPTY;
    return code ?? (codeHash === KECCAK256_NULL_S ? NO_CODE : this.chain.code(address, codeHash));
  }

  async getCodeSize(address: Address): Promise<number> {
    return (await this.getCode(address)).length;
  }

  async getStorage(address: Address, key: Uint8Array): Promise<Uint8Array> {
    return this.storage(address, key, false);
  }

  async putStorage(of: Address, key: Uint8Array, value: Uint8Array): Promise<void> {
    const address = hexOf(of);
    const { incarnation } = this.loadAccount(address) ?? EMPTY;
    this.write(this.slots, `${address}${bytesToHex(key)}${incarnation}`, bytesToBigInt(value));
  }

  async clearStorage(address: Address): Promise<void> {
    if (this.loadAccount(hexOf(address)) !== null) {
      this.change(address, this.noStorage());
    }
  }

  async checkpoint(): Promise<void> {
    this.checkpoints.push(this.journal.length);
  }

  async commit(): Promise<void> {
    this.checkpoints.pop();
    if (this.checkpoints.length === 0) {
      this.slots.forEach((value, key) => this.slotsBefore.set(key, value));
      this.slots.clear();
      this.journal.length = 0;
      this.phase = 'execution';
    }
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

  private overridden(address: Hex, before: AccountState | null): AccountState | null {
    let current = before;
    for (const { nonce, balance, code, slots, replacesStorage } of this.overrides.get(address) ?? []) {
      const base = current ?? { ...EMPTY, ...this.noStorage() };
      current = {
        ...base,
        nonce: nonce ?? base.nonce,
        balance: balance ?? base.balance,
        ...(code !== undefined && withCode(hexToBytes(code))),
        ...(replacesStorage && this.noStorage()),
      };
      for (const [slot, value] of slots) {
        this.slotsBefore.set(`${address}${slot}${current.incarnation}`, value);
      }
    }
    this.overrides.delete(address);
    return current;
  }

  private storage(of: Address, key: Uint8Array, isOriginal: boolean): Uint8Array {
    const [address, slot] = [hexOf(of), bytesToHex(key)];
    const { incarnation, hasStorage } = this.loadAccount(address) ?? EMPTY;
    const name = `${address}${slot}${incarnation}`;
    const original = this.slotsBefore.get(name) ?? (hasStorage ? this.chain.slot(address, slot) : 0n);
    return bigIntToUnpaddedBytes(isOriginal ? original : (this.slots.get(name) ?? original));
  }

  private noStorage(): Pick<AccountState, 'hasStorage' | 'incarnation'> {
    return { hasStorage: false, incarnation: ++this.incarnations };
  }

  private change(of: Address, fields: Partial<AccountState>): void {
    const address = hexOf(of);
    const current = this.loadAccount(address) ?? { ...EMPTY, ...this.noStorage() };
    if (this.accounts.has(address)) {
      this.write(this.accounts, address, { ...current, ...fields });
    }
  }

  private write<K, V>(map: Map<K, V>, key: K, value: V): void {
    const before = map.get(key);
    this.journal.push(before === undefined ? () => map.delete(key) : () => map.set(key, before));
    map.set(key, value);
  }
}

const texts = new WeakMap<Address, Hex>();

/** Returns an address in hex; memoised, because each call frame needs it about a dozen times. */
export function hexOf(address: Address): Hex {
  let text = texts.get(address);
  if (text === undefined) {
    text = address.toString();
    texts.set(address, text);
  }
  return text;
}

function accountStateOf({ nonce, balance, storageHash, codeHash }: AccountLeaf): AccountState {
  return {
    nonce: BigInt(nonce),
    balance: BigInt(balance),
    hasStorage: storageHash !== KECCAK256_RLP_S,
    codeHash,
    codeHashBytes: hexToBytes(codeHash),
    incarnation: 0,
  };
}

function withCode(code: Uint8Array): Pick<AccountState, 'code' | 'codeHash' | 'codeHashBytes'> {
  const codeHashBytes = keccak_256(code);
  return { code, codeHash: bytesToHex(codeHashBytes), codeHashBytes };
}

function noTrie(): never {
  throw new Error('a call has no state trie');
}
