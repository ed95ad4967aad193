import { type NestedUint8Array, RLP } from '@ethereumjs/rlp';
import { bigIntToUnpaddedBytes, bytesToHex, concatBytes, ecrecover, hexToBytes, setLengthLeft } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { type Fields, quantity } from '../rpc/parameters.js';
import { BYTES, decode, encode, hashOfBytes, type Json, list, RECIPIENT, type Shape, struct } from './rlp-shape.js';

const NOBODY: Hex = '0x0000000000000000000000000000000000000000';

const SHAPES: Readonly<Record<string, Shape>> = {
  to: RECIPIENT,
  input: BYTES,
  accessList: list(struct(['address', 'storageKeys'], { address: BYTES, storageKeys: list(BYTES) })),
  blobVersionedHashes: list(BYTES),
  authorizationList: list(struct(['chainId', 'address', 'nonce', 'yParity', 'r', 's'], { address: BYTES })),
};

const FEE_MARKET = 'chainId nonce maxPriorityFeePerGas maxFeePerGas gas to value input accessList';

/** The fields of each type of transaction. */
const TYPES = [
  'nonce gasPrice gas to value input v r s',
  'chainId nonce gasPrice gas to value input accessList yParity r s',
  `${FEE_MARKET} yParity r s`,
  `${FEE_MARKET} maxFeePerBlobGas blobVersionedHashes yParity r s`,
  `${FEE_MARKET} authorizationList yParity r s`,
].map((names) => names.split(' '));

/** The least v of a legacy transaction that names its chain (EIP-155). */
const FIRST_PROTECTED_V = 35n;

function namesOf(type: number): readonly string[] {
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
    this.nonce = decode(struct(namesOf(type).slice(0, 2)), rlp).nonce;
  }

  /** Encodes a transaction that a node has sent. Its hash and sender are computed, whatever the node says. */
  static of(json: Fields): Transaction {
    const type = Number(json.type ?? 0);
    return new Transaction(type, encode(struct(namesOf(type), SHAPES), { yParity: json.v, ...json }));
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
    try {
      this.signer ??= this.recoverSender();
    } catch {
      // Development chains have transactions of impersonated accounts. geth reports those as from the zero address.
      this.signer = NOBODY;
    }
    return this.signer;
  }

  /** The address of the contract that it would create. */
  get created(): Hex {
    return addressOfHash(RLP.encode([hexToBytes(this.sender), bigIntToUnpaddedBytes(BigInt(this.nonce))]));
  }

  /** Returns whether the chain can have only one of the two: they have the same sender and nonce. */
  conflictsWith(other: Transaction): boolean {
    return this.nonce === other.nonce && this.sender === other.sender;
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
    const fields = decode(struct(namesOf(this.type), SHAPES), this.rlp);
    const isProtected = this.type === 0 && BigInt(fields.v) >= FIRST_PROTECTED_V;
    return isProtected ? { ...fields, chainId: quantity((BigInt(fields.v) - FIRST_PROTECTED_V) / 2n) } : fields;
  }

  private recoverSender(): Hex {
    const fields = this.signed();
    const names = namesOf(this.type);
    const message =
      this.type === 0 && fields.chainId !== undefined
        ? encode(struct(names, SHAPES), { ...fields, v: fields.chainId, r: 0, s: 0 })
        : encode(struct(names.slice(0, -3), SHAPES), fields);
    const parity = (this.type === 0 ? BigInt(fields.v) + 1n : BigInt(fields.yParity)) % 2n;
    const [r, s] = [fields.r, fields.s].map((half) => setLengthLeft(bigIntToUnpaddedBytes(BigInt(half)), 32));
    return addressOfHash(ecrecover(hexToBytes(hashOfBytes(this.typed(message))), parity, r, s));
  }
}

function addressOfHash(bytes: Uint8Array): Hex {
  return bytesToHex(hexToBytes(hashOfBytes(bytes)).subarray(12));
}
