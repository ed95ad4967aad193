import { type NestedUint8Array, RLP } from '@ethereumjs/rlp';
import { bigIntToUnpaddedBytes, bytesToBigInt, bytesToHex, concatBytes, hexToBytes } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { type Fields, quantity } from '../rpc/parameters.js';
import { rlpItems } from './rlp-items.js';
import { hashOfBytes, type Json, ListOf, type RlpShape, Scalar, Struct } from './rlp-shape.js';
import { Secp256k1 } from './secp256k1.js';

const ZERO_ADDRESS: Hex = '0x0000000000000000000000000000000000000000';
export const BLOB_TYPE = 3;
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

/** The RLP fields of a transaction, indexed by its EIP-2718 type. */
const TYPES = [
  'nonce gasPrice gas to value input v r s',
  'chainId nonce gasPrice gas to value input accessList yParity r s',
  `${FEE_MARKET} yParity r s`,
  `${FEE_MARKET} maxFeePerBlobGas blobVersionedHashes yParity r s`,
  `${FEE_MARKET} authorizationList yParity r s`,
].map((names) => Struct.of(names, SHAPES));

/** The smallest `v` of a replay-protected legacy transaction (EIP-155). */
const FIRST_PROTECTED_V = 35n;

function shapeOf(type: number): Struct {
  if (TYPES[type] === undefined) {
    throw new RangeError('a transaction has an unsupported type');
  }
  return TYPES[type];
}

/** A signed transaction, stored in its canonical (EIP-2718) encoding. */
export class Transaction {
  readonly hash: Hex;
  readonly nonce: Hex;

  private constructor(
    readonly type: number,
    private readonly rlp: Uint8Array,
    private signer?: Hex,
  ) {
    this.hash = hashOfBytes(this.raw);
    this.nonce = quantity(this.numbers('nonce')[0]!);
  }

  /** Rebuilds a transaction from its JSON-RPC form. Hash and sender are recomputed, not taken from the JSON. */
  static of(json: Fields): Transaction {
    const type = Number(json.type ?? 0);
    return new Transaction(type, shapeOf(type).encode({ yParity: json.v, ...json }));
  }

  /** Decodes a transaction from its EIP-2718 encoding, as stored in the transactions trie. */
  static ofRaw(raw: Uint8Array, knownSender?: Hex): Transaction {
    return new Transaction(raw[0] < 0x80 ? raw[0] : 0, Transaction.untyped(raw), knownSender);
  }

  /** Returns the RLP of a transaction or a receipt, without its leading type byte (EIP-2718). */
  static untyped(raw: Uint8Array): Uint8Array {
    return raw[0] > 0 && raw[0] < 0x80 ? raw.subarray(1) : raw;
  }

  /**
   * Parses the payload of eth_sendRawTransaction, dropping any blob sidecar; undefined unless it is a signed
   * transaction of a known type.
   */
  static parse(raw: Hex): Transaction | undefined {
    try {
      const bytes = hexToBytes(raw);
      const type = bytes[0] < 0x80 ? bytes[0] : 0;
      const items = RLP.decode(bytes.subarray(type === 0 ? 0 : 1)) as NestedUint8Array;
      const parsed = new Transaction(type, RLP.encode(Array.isArray(items[0]) ? items[0] : items));
      return parsed.sender === ZERO_ADDRESS ? undefined : parsed;
    } catch {
      return undefined;
    }
  }

  /** The EIP-2718 encoding, whose keccak256 is the transaction hash. */
  get raw(): Uint8Array {
    return Transaction.typed(this.type, this.rlp);
  }

  get sender(): Hex {
    return this.signer ?? this.cacheSender();
  }

  /** The CREATE address for this transaction's sender and nonce. */
  get contractAddress(): Hex {
    return Secp256k1.addressOfHash(RLP.encode([hexToBytes(this.sender), bigIntToUnpaddedBytes(BigInt(this.nonce))]));
  }

  /** Returns the sender, recovering it on first use and caching it, since ecrecover takes milliseconds. */
  cacheSender(): Hex {
    this.signer ??= this.senderOrZeroAddress();
    return this.signer;
  }

  /** Returns the effective priority fee per gas at this base fee (EIP-1559). */
  tip(baseFee: bigint): bigint {
    const [gasPrice, maxFee, maxTip] = this.numbers('gasPrice', 'maxFeePerGas', 'maxPriorityFeePerGas');
    const room = (gasPrice ?? maxFee!) - baseFee;
    return maxTip !== undefined && maxTip < room ? maxTip : room;
  }

  /** Returns the encoding used in a block body, where a typed transaction is wrapped in an RLP string. */
  blockBodyEncoding(): Uint8Array {
    return this.type === 0 ? this.raw : RLP.encode(this.raw);
  }

  /** Prepends an EIP-2718 type byte to a payload. Legacy transactions have none. */
  static typed(type: number, bytes: Uint8Array): Uint8Array {
    return type === 0 ? bytes : concatBytes(Uint8Array.of(type), bytes);
  }

  /** Returns the transaction in JSON-RPC form as if pending, with null block fields. */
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

  /** Returns the answer of eth_fillTransaction for these fields: a transaction whose signature is zero. */
  static unsigned(fields: Fields): { raw: Hex; tx: Json } {
    const transaction = Transaction.of({ ...fields, v: '0x0', yParity: '0x0', r: '0x0', s: '0x0' });
    const { type, hash, raw } = transaction;
    const absent = { gasPrice: null, maxPriorityFeePerGas: null, maxFeePerGas: null };
    return { raw: bytesToHex(raw), tx: { ...absent, v: '0x0', ...transaction.signed(), type: quantity(type), hash } };
  }

  /** Decodes only these fields, as far as the type has them. Every transaction of every block comes through here. */
  private numbers(...wanted: string[]): (bigint | undefined)[] {
    const { names } = shapeOf(this.type);
    const items = rlpItems(rlpItems(this.rlp)[0].content);
    return wanted.map((name) => (names.includes(name) ? bytesToBigInt(items[names.indexOf(name)].content) : undefined));
  }

  /** Returns the decoded RLP fields, plus the chainId that a legacy transaction encodes in `v` (EIP-155). */
  private signed(): Json {
    const fields = shapeOf(this.type).decode(this.rlp);
    const isProtected = this.type === 0 && BigInt(fields.v) >= FIRST_PROTECTED_V;
    return isProtected ? { ...fields, chainId: quantity((BigInt(fields.v) - FIRST_PROTECTED_V) / 2n) } : fields;
  }

  /**
   * Recovers the sender. Like geth, returns the zero address if the signature is invalid. Impersonated accounts on
   * devnets produce such signatures.
   */
  private senderOrZeroAddress(): Hex {
    try {
      return this.recoverSender();
    } catch {
      return ZERO_ADDRESS;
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
    return Secp256k1.signer(
      hashOfBytes(Transaction.typed(this.type, message)),
      oddY,
      BigInt(fields.r),
      BigInt(fields.s),
    );
  }
}
