// Converts between values' JSON and their RLP. What is given out is decoded from the RLP that was hashed, so nothing
// passes that the hash does not cover.
import { type NestedUint8Array, RLP } from '@ethereumjs/rlp';
import { bigIntToUnpaddedBytes, bytesToBigInt, bytesToHex, hexToBytes } from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { Hex } from '../../hex.js';
import { bytesOf, type Fields, isAbsent, listOf, numberOf, quantity } from '../rpc/parameters.js';

type Item = Uint8Array | NestedUint8Array;

export interface Shape<T = unknown> {
  toItem(value: unknown): Item;
  toJson(item: Item): T;
}

export type Json = Record<string, any>;

export const NUMBER: Shape<Hex> = {
  toItem: (value) => bigIntToUnpaddedBytes(numberOf('a number', value)),
  toJson: (item) => quantity(bytesToBigInt(item as Uint8Array)),
};

export const BYTES: Shape<Hex> = {
  toItem: (value) => hexToBytes(bytesOf('bytes', value)),
  toJson: (item) => bytesToHex(item as Uint8Array),
};

/** An address, or null where a contract is created. */
export const RECIPIENT: Shape<Hex | null> = {
  toItem: (value) => BYTES.toItem(isAbsent(value) ? '0x' : value),
  toJson: (item) => (item.length === 0 ? null : BYTES.toJson(item)),
};

export function list<T>(shape: Shape<T>): Shape<T[]> {
  return {
    toItem: (value) => listOf('a list', value ?? []).map((one) => shape.toItem(one)),
    toJson: (items) => (items as NestedUint8Array).map((one) => shape.toJson(one)),
  };
}

/** An object whose members RLP lists in the order of their names. Those without a shape are numbers. */
export function struct(names: readonly string[], shapes: Readonly<Record<string, Shape>> = {}): Shape<Json> {
  return {
    toItem: (value) => names.map((name) => (shapes[name] ?? NUMBER).toItem((value as Fields)[name])),
    toJson: (items) =>
      Object.fromEntries(names.map((name, i) => [name, (shapes[name] ?? NUMBER).toJson(items[i] as Item)])),
  };
}

export function encode(shape: Shape, value: unknown): Uint8Array {
  return RLP.encode(shape.toItem(value));
}

export function decode<T>(shape: Shape<T>, rlp: Uint8Array): T {
  return shape.toJson(RLP.decode(rlp));
}

export function hashOfBytes(bytes: Uint8Array): Hex {
  return bytesToHex(keccak_256(bytes));
}
