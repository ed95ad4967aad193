import { type NestedUint8Array, RLP } from '@ethereumjs/rlp';
import { bytesToBigInt, bytesToHex, hexToBytes, KECCAK256_RLP_S } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { hashOfBytes } from '../blocks/rlp-shape.js';
import { quantity, word } from '../rpc/parameters.js';

/** An account after a block. Its storage root and code hash are missing if they are unchanged. */
export interface ChangedAccount {
  readonly nonce: Hex;
  readonly balance: Hex;
  /** The new storage root, if it changed. The empty trie's root means that storage was wiped; `slots` is then empty. */
  readonly storageHash: Hex | undefined;
  readonly codeHash: Hex | undefined;
  readonly slots: ReadonlyMap<Hex, Hex>;
}

/** A block's state diff: the accounts and slots that differ from the parent block, indexed by truncated trie key. */
export interface ChangeList {
  readonly blockHash: Hex;
  /**
   * The changed accounts, keyed by the first 20 bytes of keccak(address). Null means that the account and its storage
   * were deleted.
   */
  readonly accounts: ReadonlyMap<Hex, ChangedAccount | null>;
}

type Item = Uint8Array | NestedUint8Array;

const KEY_BYTES = 20;
const ACCOUNT_FIELDS = 5;

/** Returns the key of an address or slot in a change list (state diff): the first 20 bytes of its Keccak hash. */
export function changeListKey(name: Hex): Hex {
  return hashOfBytes(hexToBytes(name)).slice(0, 2 + 2 * KEY_BYTES) as Hex;
}

/** Decodes a change list (a block's state diff), as specified in docs/protocol/services.md. Throws if it is malformed. */
export function readChangeList(rlp: Uint8Array): ChangeList {
  const top = items(RLP.decode(rlp));
  const blockHash = hash(top[0]);
  check(top.length === 2 && blockHash !== undefined);
  const entries = items(top[1]).map(items);
  const accounts = keyed(entries.map(([key, ...fields]) => [key, fields.length === 0 ? null : account(fields)]));
  return { blockHash, accounts };
}

function account(fields: readonly Item[]): ChangedAccount {
  check(fields.length === ACCOUNT_FIELDS);
  const [nonce, storageHash, pairs] = [unsigned(fields[0]), hash(fields[2]), items(fields[4])];
  const slots = keyed(pairs.flatMap((key, i) => (i % 2 === 0 ? [[key, word(unsigned(pairs[i + 1]))] as const] : [])));
  check(nonce < 1n << 63n && slots.size > 0 === (storageHash !== undefined && storageHash !== KECCAK256_RLP_S));
  return {
    nonce: quantity(nonce),
    balance: quantity(unsigned(fields[1])),
    storageHash,
    codeHash: hash(fields[3]),
    slots,
  };
}

function keyed<T>(entries: readonly (readonly [Item, T])[]): Map<Hex, T> {
  const keys = entries.map(([key]) => bytesToHex(bytes(key)));
  check(keys.every((key, i) => key.length === 2 + 2 * KEY_BYTES && (i === 0 || keys[i - 1] < key)));
  return new Map(entries.map(([, value], i) => [keys[i], value]));
}

function hash(item: Item): Hex | undefined {
  const { length } = bytes(item);
  check(length === 0 || length === 32);
  return length === 0 ? undefined : bytesToHex(bytes(item));
}

function unsigned(item: Item): bigint {
  const digits = bytes(item);
  check(digits.length <= 32 && digits[0] !== 0);
  return bytesToBigInt(digits);
}

function bytes(item: Item): Uint8Array {
  check(item instanceof Uint8Array);
  return item;
}

function items(item: Item): Item[] {
  check(Array.isArray(item));
  return item;
}

function check(condition: boolean): asserts condition {
  if (!condition) {
    throw new RangeError('a change list is malformed');
  }
}
