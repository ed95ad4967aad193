import { type NestedUint8Array, RLP } from '@ethereumjs/rlp';
import { bigIntToUnpaddedBytes, bytesToBigInt, concatBytes, hexToBytes } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { type Fields, quantity } from '../rpc/parameters.js';
import { rlpItems } from './rlp-items.js';
import { hashOfBytes, type Json, ListOf, type RlpShape, Scalar, Struct } from './rlp-shape.js';
import { Secp256k1 } from './secp256k1.js';

const NOBODY: Hex = '0x0000000000000000000000000000000000000000';
const BLOB_TYPE = 3;
const SIGNATURE_FIELDS = 3;

const SHAPES: Readonly<Record<string, RlpShape>> = {
  to: Scalar.RECIPIENT,
  input: Scalar.BYTES,
  accessList: new ListOf(
    Struct.of('address storageKeys', { address: Scalar.BYTES, storageKeys: new ListOf(Scalar.BYTES) }),
  ),
  blobVersionedHashes: new ListOf(Scalar.BYTES),
  authorizationList: new ListOf(Struct.of('chainId address nonce yParity r s', { address: Scalar.BYTES })),
};

const FEE_MARKET = 'chainId nonce maxPriorityFeePerGas maxFeePerGas gas to value input accessList';

/** The fields of each type of transaction. */
const TYPES = [
  'nonce gasPrice gas to value input v r s',
  'chainId nonce gasPrice gas to value input accessList yParity r s',
  `${FEE_MARKET} yParity r s`,
  `${FEE_MARKET} maxFeePerBlobGas blobVersionedHashes yParity r s`,
  `${FEE_MARKET} authorizationList yParity r s`,
].map((names) => Struct.of(names, SHAPES));

/** The least v of a legacy transaction that names its chain (EIP-155). */
const FIRST_PROTECTED_V = 35n;

function shapeOf(type: number): Struct {
  if (TYPES[type] === undefined) {
    throw new RangeError('a transaction has a type that this release does not know');
  }
  return TYPES[type];
}

/** A signed transaction, kept as the bytes that are hashed. */
export class Transaction {
  readonly hash: Hex;
  readonly nonce: Hex;
  private signer: Hex | undefined;

  private constructor(
    readonly type: number,
    private readonly rlp: Uint8Array,
  ) {
    this.hash = hashOfBytes(this.raw);
    this.nonce = quantity(
      bytesToBigInt(rlpItems(rlpItems(rlp)[0].content)[shapeOf(type).names.indexOf('nonce')].content),
    );
  }

  /** Encodes a transaction that a node has sent. Its hash and sender are computed, whatever the node says. */
  static of(json: Fields): Transaction {
    const type = Number(json.type ?? 0);
    return new Transaction(type, shapeOf(type).encode({ yParity: json.v, ...json }));
  }

  /** Reads the bytes that a block's trie holds. */
  static ofRaw(raw: Uint8Array): Transaction {
    return new Transaction(raw[0] < 0x80 ? raw[0] : 0, Transaction.untyped(raw));
  }

  /** Returns the RLP of a transaction or a receipt, without the type before it (EIP-2718). */
  static untyped(raw: Uint8Array): Uint8Array {
    return raw[0] > 0 && raw[0] < 0x80 ? raw.subarray(1) : raw;
  }

  /** Reads what a wallet sends; nothing if that is no signed transaction of a known type. Blobs are dropped. */
  static parse(raw: Hex): Transaction | undefined {
    try {
      const bytes = hexToBytes(raw);
      const type = bytes[0] < 0x80 ? bytes[0] : 0;
      const items = RLP.decode(bytes.subarray(type === 0 ? 0 : 1)) as NestedUint8Array;
      const parsed = new Transaction(type, RLP.encode(Array.isArray(items[0]) ? items[0] : items));
      return parsed.sender === NOBODY ? undefined : parsed;
    } catch {
      return undefined;
    }
  }

  /** The bytes that are hashed. */
  get raw(): Uint8Array {
    return this.typed(this.rlp);
  }

  get sender(): Hex {
    return this.keepSender();
  }

  get hasBlobs(): boolean {
    return this.type === BLOB_TYPE;
  }

  /** The address of the contract that it would create. */
  get created(): Hex {
    return Secp256k1.addressOfHash(RLP.encode([hexToBytes(this.sender), bigIntToUnpaddedBytes(BigInt(this.nonce))]));
  }

  /** Recovers the sender, which takes milliseconds, unless that is done. */
  keepSender(): Hex {
    this.signer ??= this.signerOrNobody();
    return this.signer;
  }

  /** Returns what it pays for each unit of gas beyond a base fee (EIP-1559). */
  tip(baseFee: bigint): bigint {
    const shape = shapeOf(this.type);
    const { gasPrice, maxFeePerGas, maxPriorityFeePerGas } = shape.first(shape.names.indexOf('gas')).decode(this.rlp);
    const room = BigInt(gasPrice ?? maxFeePerGas) - baseFee;
    return gasPrice === undefined && BigInt(maxPriorityFeePerGas) < room ? BigInt(maxPriorityFeePerGas) : room;
  }

  /** Returns whether the chain can have only one of the two: they have the same sender and nonce. */
  conflictsWith(other: Transaction): boolean {
    return this.nonce === other.nonce && this.sender === other.sender;
  }

  /** Returns the bytes that stand in a block's list. */
  inBlock(): Uint8Array {
    return this.type === 0 ? this.raw : RLP.encode(this.raw);
  }

  /** Puts this transaction's type before some RLP, unless it is a legacy one. */
  typed(bytes: Uint8Array): Uint8Array {
    return this.type === 0 ? bytes : concatBytes(Uint8Array.of(this.type), bytes);
  }

  /** Returns the JSON of a transaction that is in no block. */
  json(): Json {
    const fields = this.signed();
    return {
      gasPrice: fields.maxFeePerGas,
      v: fields.yParity,
      ...fields,
      type: quantity(this.type),
      hash: this.hash,
      from: this.sender,
      blockHash: null,
      blockNumber: null,
      blockTimestamp: null,
      transactionIndex: null,
    };
  }

  /** Returns the fields of the RLP, and the chain that a legacy signature names. */
  private signed(): Json {
    const fields = shapeOf(this.type).decode(this.rlp);
    const isProtected = this.type === 0 && BigInt(fields.v) >= FIRST_PROTECTED_V;
    return isProtected ? { ...fields, chainId: quantity((BigInt(fields.v) - FIRST_PROTECTED_V) / 2n) } : fields;
  }

  /** Development chains have transactions of impersonated accounts. geth reports those as from the zero address. */
  private signerOrNobody(): Hex {
    try {
      return this.recoverSender();
    } catch {
      return NOBODY;
    }
  }

  private recoverSender(): Hex {
    const fields = this.signed();
    const shape = shapeOf(this.type);
    const message =
      this.type === 0 && fields.chainId !== undefined
        ? shape.encode({ ...fields, v: fields.chainId, r: 0, s: 0 })
        : shape.first(shape.names.length - SIGNATURE_FIELDS).encode(fields);
    const oddY = this.type === 0 ? BigInt(fields.v) % 2n === 0n : BigInt(fields.yParity) % 2n === 1n;
    return Secp256k1.signer(hashOfBytes(this.typed(message)), oddY, BigInt(fields.r), BigInt(fields.s));
  }
}
