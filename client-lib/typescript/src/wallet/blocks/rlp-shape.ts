import { type NestedUint8Array, RLP } from '@ethereumjs/rlp';
import { bigIntToUnpaddedBytes, bytesToBigInt, bytesToHex, hexToBytes } from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { Hex } from '../../hex.js';
import { bytesOf, type Fields, isAbsent, listOf, numberOf, quantity } from '../rpc/parameters.js';

type Item = Uint8Array | NestedUint8Array;

export type Json = Record<string, any>;

/**
 * Converts between a value's JSON and its RLP. What is given out is decoded from the RLP that was hashed, so nothing
 * passes that the hash does not cover.
 */
export abstract class RlpShape<T = unknown> {
  abstract toItem(value: unknown): Item;

  abstract toJson(item: Item): T;

  encode(value: unknown): Uint8Array {
    return RLP.encode(this.toItem(value));
  }

  decode(rlp: Uint8Array): T {
    return this.toJson(RLP.decode(rlp));
  }
}

/** One RLP string. */
export class Scalar<T> extends RlpShape<T> {
  static readonly NUMBER: Scalar<Hex> = new Scalar(
    (value) => bigIntToUnpaddedBytes(numberOf('a number', value)),
    (bytes) => quantity(bytesToBigInt(bytes)),
  );

  static readonly BYTES: Scalar<Hex> = new Scalar((value) => hexToBytes(bytesOf('bytes', value)), bytesToHex);

  /** An address, or null where a contract is created. */
  static readonly RECIPIENT: Scalar<Hex | null> = new Scalar(
    (value) => Scalar.BYTES.toItem(isAbsent(value) ? '0x' : value),
    (bytes) => (bytes.length === 0 ? null : bytesToHex(bytes)),
  );

  private constructor(
    readonly toItem: (value: unknown) => Uint8Array,
    private readonly ofBytes: (bytes: Uint8Array) => T,
  ) {
    super();
  }

  toJson(item: Item): T {
    return this.ofBytes(item as Uint8Array);
  }
}

/** A JSON array. */
export class ListOf<T> extends RlpShape<T[]> {
  constructor(private readonly item: RlpShape<T>) {
    super();
  }

  toItem(value: unknown): Item {
    return listOf('a list', value ?? []).map((one) => this.item.toItem(one));
  }

  toJson(items: Item): T[] {
    return (items as NestedUint8Array).map((one) => this.item.toJson(one));
  }
}

/** A JSON object, whose members RLP lists in the order of their names. Those without a shape are numbers. */
export class Struct extends RlpShape<Json> {
  constructor(
    readonly names: readonly string[],
    private readonly shapes: Readonly<Record<string, RlpShape>>,
  ) {
    super();
  }

  /** @param names separated by spaces */
  static of(names: string, shapes: Readonly<Record<string, RlpShape>>): Struct {
    return new Struct(names.split(' '), shapes);
  }

  /** Returns the shape of the first members alone. */
  first(count: number): Struct {
    return new Struct(this.names.slice(0, count), this.shapes);
  }

  toItem(value: unknown): Item {
    return this.names.map((name) => this.shapeOf(name).toItem((value as Fields)[name]));
  }

  toJson(items: Item): Json {
    return Object.fromEntries(this.names.map((name, i) => [name, this.shapeOf(name).toJson(items[i] as Item)]));
  }

  private shapeOf(name: string): RlpShape {
    return this.shapes[name] ?? Scalar.NUMBER;
  }
}

export function hashOfBytes(bytes: Uint8Array): Hex {
  return bytesToHex(keccak_256(bytes));
}

/** Returns whether a node has sent a number as JSON-RPC writes them. */
export function isQuantity(sent: unknown): sent is Hex {
  return typeof sent === 'string' && /^0x[0-9a-f]{1,64}$/i.test(sent);
}
