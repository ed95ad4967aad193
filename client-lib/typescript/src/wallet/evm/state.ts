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
  /** Whether all that was read is proven. */
  readonly isProven: boolean;
  account(address: Hex): AccountLeaf | null;
  slot(address: Hex, slot: Hex): bigint;
  code(address: Hex, hash: Hex): Uint8Array;
}

interface Held {
  readonly nonce: bigint;
  readonly balance: bigint;
  /** Whether slots that were not written are the chain's, and not zero. */
  readonly hasStorage: boolean;
  readonly codeHash: Hex;
  readonly codeHashBytes: Uint8Array;
  /** Code that does not come from the chain. */
  readonly code?: Uint8Array;
  /** Changes when the storage is cleared. */
  readonly incarnation: number;
}

const EMPTY: Held = {
  nonce: 0n,
  balance: 0n,
  hasStorage: false,
  codeHash: KECCAK256_NULL_S,
  codeHashBytes: KECCAK256_NULL,
  incarnation: 0,
};

/** The library asks only whether a storage root is the empty one. */
const SOME_ROOT = new Uint8Array(32);
const NO_CODE = new Uint8Array(0);

/** The state as the EVM sees it: its own writes, over the caller's overrides, over the chain's. Secret. */
export class RunState implements StateManagerInterface {
  readonly originalStorageCache = {
    get: async (address: Address, key: Uint8Array): Promise<Uint8Array> => this.storage(address, key, true),
    clear: (): void => {},
  };
  private readonly accounts = new Map<Hex, Held | null>();
  /** They are applied when their account is next read, so that one that is not needs no lookup. */
  private readonly overrides = new Map<Hex, AccountOverride[]>();
  /** What stood written when the transaction began. */
  private readonly slotsBefore = new Map<string, bigint>();
  private readonly slots = new Map<string, bigint>();
  private readonly journal: (() => void)[] = [];
  private readonly checkpoints: number[] = [];
  private incarnations = 0;
  private phase: 'sender' | 'execution' | 'fees' = 'execution';

  constructor(private readonly chain: ChainState) {}

  /** Only between transactions. */
  override(overrides: ReadonlyMap<Hex, AccountOverride>): void {
    overrides.forEach((one, address) => this.overrides.set(address, [...(this.overrides.get(address) ?? []), one]));
  }

  beginTransaction(): void {
    this.phase = 'sender';
  }

  /** Says that the result is fixed. Paying a fee recipient that was not read changes nothing, and needs no lookup. */
  endExecution(): void {
    this.phase = 'fees';
  }

  /** Returns an account as it is now, without the EVM's help. */
  held(address: Hex): Held | null {
    if (this.phase === 'fees') {
      return this.accounts.get(address) ?? null;
    }
    // Each read goes to the chain's state, where what is proven in one frame may lack in another.
    const leaf = this.chain.account(address);
    let held = this.accounts.get(address);
    if (held === undefined || this.overrides.has(address)) {
      held = this.overridden(address, held === undefined ? leaf && heldOf(leaf) : held);
      this.accounts.set(address, held);
    }
    return held;
  }

  async getAccount(address: Address): Promise<Account | undefined> {
    const held = this.held(hexOf(address));
    // The first account that is read is the sender's, to refuse one with code (EIP-3607). A call may come from any.
    const hidesCode = this.phase === 'sender';
    this.phase = hidesCode ? 'execution' : this.phase;
    if (held === null) {
      return undefined;
    }
    const root = held.hasStorage ? SOME_ROOT : KECCAK256_RLP;
    return new Account(held.nonce, held.balance, root, hidesCode ? KECCAK256_NULL : held.codeHashBytes);
  }

  async putAccount(address: Address, account?: Account): Promise<void> {
    return account === undefined ? this.deleteAccount(address) : this.modifyAccountFields(address, account);
  }

  async deleteAccount(address: Address): Promise<void> {
    if (this.held(hexOf(address)) !== null) {
      this.write(this.accounts, hexOf(address), null);
    }
  }

  async modifyAccountFields(address: Address, fields: AccountFields): Promise<void> {
    const held = this.held(hexOf(address));
    const { nonce = held?.nonce ?? 0n, balance = held?.balance ?? 0n } = fields;
    if (nonce !== held?.nonce || balance !== held.balance) {
      this.change(address, { nonce, balance });
    }
  }

  async putCode(address: Address, code: Uint8Array): Promise<void> {
    this.change(address, withCode(code));
  }

  async getCode(of: Address): Promise<Uint8Array> {
    const address = hexOf(of);
    const { code, codeHash } = this.held(address) ?? EMPTY;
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
    const { incarnation } = this.held(address) ?? EMPTY;
    this.write(this.slots, `${address}${bytesToHex(key)}${incarnation}`, bytesToBigInt(value));
  }

  async clearStorage(address: Address): Promise<void> {
    if (this.held(hexOf(address)) !== null) {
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

  private overridden(address: Hex, before: Held | null): Held | null {
    let held = before;
    for (const { nonce, balance, code, slots, replacesStorage } of this.overrides.get(address) ?? []) {
      const base = held ?? { ...EMPTY, ...this.noStorage() };
      held = {
        ...base,
        nonce: nonce ?? base.nonce,
        balance: balance ?? base.balance,
        ...(code !== undefined && withCode(hexToBytes(code))),
        ...(replacesStorage && this.noStorage()),
      };
      for (const [slot, value] of slots) {
        this.slotsBefore.set(`${address}${slot}${held.incarnation}`, value);
      }
    }
    this.overrides.delete(address);
    return held;
  }

  private storage(of: Address, key: Uint8Array, isOriginal: boolean): Uint8Array {
    const [address, slot] = [hexOf(of), bytesToHex(key)];
    const { incarnation, hasStorage } = this.held(address) ?? EMPTY;
    const name = `${address}${slot}${incarnation}`;
    const original = this.slotsBefore.get(name) ?? (hasStorage ? this.chain.slot(address, slot) : 0n);
    return bigIntToUnpaddedBytes(isOriginal ? original : (this.slots.get(name) ?? original));
  }

  private noStorage(): Pick<Held, 'hasStorage' | 'incarnation'> {
    return { hasStorage: false, incarnation: ++this.incarnations };
  }

  private change(of: Address, fields: Partial<Held>): void {
    const address = hexOf(of);
    const held = this.held(address) ?? { ...EMPTY, ...this.noStorage() };
    if (this.accounts.has(address)) {
      this.write(this.accounts, address, { ...held, ...fields });
    }
  }

  private write<K, V>(map: Map<K, V>, key: K, value: V): void {
    const before = map.get(key);
    this.journal.push(before === undefined ? () => map.delete(key) : () => map.set(key, before));
    map.set(key, value);
  }
}

const texts = new WeakMap<Address, Hex>();

/** A frame asks for its address a dozen times. */
export function hexOf(address: Address): Hex {
  let text = texts.get(address);
  if (text === undefined) {
    text = address.toString();
    texts.set(address, text);
  }
  return text;
}

function heldOf({ nonce, balance, storageHash, codeHash }: AccountLeaf): Held {
  return {
    nonce: BigInt(nonce),
    balance: BigInt(balance),
    hasStorage: storageHash !== KECCAK256_RLP_S,
    codeHash,
    codeHashBytes: hexToBytes(codeHash),
    incarnation: 0,
  };
}

function withCode(code: Uint8Array): Pick<Held, 'code' | 'codeHash' | 'codeHashBytes'> {
  const codeHashBytes = keccak_256(code);
  return { code, codeHash: bytesToHex(codeHashBytes), codeHashBytes };
}

function noTrie(): never {
  throw new Error('a call has no state trie');
}
