import { type NestedUint8Array, RLP } from '@ethereumjs/rlp';
import { bigIntToUnpaddedBytes, bytesToBigInt, bytesToHex, hexToBytes } from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { Hex } from '../../hex.js';
import { bytesOf, type Fields, isAbsent, listOf, numberOf, quantity } from '../rpc/parameters.js';

type Item = Uint8Array | NestedUint8Array;

export type Json = Record<string, any>;

/**
 * A schema that converts a value between JSON-RPC and RLP. The wallet receives JSON that is rebuilt from hash-verified
 * RLP, so an upstream cannot slip in unverified fields.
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

/** A JSON value that is encoded as a single RLP string. */
export class Scalar<T> extends RlpShape<T> {
  static readonly NUMBER: Scalar<Hex> = new Scalar(
    (value) => bigIntToUnpaddedBytes(numberOf('a number', value)),
    (bytes) => quantity(bytesToBigInt(bytes)),
  );

  static readonly BYTES: Scalar<Hex> = new Scalar((value) => hexToBytes(bytesOf('bytes', value)), bytesToHex);

  /** A transaction's `to` field: an address, or null for a contract creation. */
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

/** A JSON array that is encoded as an RLP list. */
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

/** A JSON object that is encoded as an RLP list of its fields, in the order of `names`. Fields default to numbers. */
export class Struct extends RlpShape<Json> {
  constructor(
    readonly names: readonly string[],
    private readonly shapes: Readonly<Record<string, RlpShape>>,
  ) {
    super();
  }

  /** @param names the field names in RLP order, separated by spaces. Fields absent from `shapes` are numbers */
  static of(names: string, shapes: Readonly<Record<string, RlpShape>>): Struct {
    return new Struct(names.split(' '), shapes);
  }

  /** Returns the schema of only the first `count` fields. */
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

/** Returns whether a value is a JSON-RPC hex quantity of at most 256 bits. */
export function isQuantity(sent: unknown): sent is Hex {
  return typeof sent === 'string' && /^0x[0-9a-f]{1,64}$/i.test(sent);
}
