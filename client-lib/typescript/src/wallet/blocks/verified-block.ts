import { MerklePatriciaTrie } from '@ethereumjs/mpt';
import { RLP } from '@ethereumjs/rlp';
import { bytesToHex, hexToBytes, KECCAK256_RLP_ARRAY_S } from '@ethereumjs/util';
import { type BlockHeader, HEADER_FIELDS, HEADER_NUMBERS, readHeader } from '../../view/block-header.js';
import { type Fields, isAbsent, listOf, quantity } from '../rpc/parameters.js';
import { BYTES, decode, encode, type Json, NUMBER, struct } from './rlp-shape.js';
import { Transaction } from './transaction.js';

const WITHDRAWAL = struct(['index', 'validatorIndex', 'address', 'amount'], { address: BYTES });
const HEADER_SHAPES = Object.fromEntries(
  HEADER_FIELDS.map((name) => [name, HEADER_NUMBERS.has(name) ? NUMBER : BYTES]),
);

/** Encodes the header of a block that a node has sent. Its hash is computed, whatever the node says. */
export function headerOf(block: unknown): BlockHeader | undefined {
  try {
    const end = HEADER_FIELDS.findIndex((name) => isAbsent((block as Fields)[name]));
    const names = end < 0 ? HEADER_FIELDS : HEADER_FIELDS.slice(0, end);
    return readHeader(bytesToHex(encode(struct(names, HEADER_SHAPES), block)));
  } catch {
    return undefined;
  }
}

export function headerJson({ fields, hash }: BlockHeader): Json {
  return { ...fields, hash };
}

/** Fails with a RangeError unless the header commits to this list. */
export async function requireRoot(
  { fields }: BlockHeader,
  list: 'transactions' | 'receipts' | 'withdrawals',
  values: readonly Uint8Array[],
): Promise<void> {
  const trie = new MerklePatriciaTrie();
  for (const [i, value] of values.entries()) {
    await trie.put(RLP.encode(i), value);
  }
  if (bytesToHex(trie.root()) !== fields[`${list}Root`]) {
    throw new RangeError(`its ${list} do not have the root that the header states`);
  }
}

/** A block whose transactions and withdrawals are those that its header commits to. */
export class VerifiedBlock {
  private constructor(
    readonly header: BlockHeader,
    readonly transactions: readonly Transaction[],
    private readonly withdrawals: readonly Uint8Array[] | undefined,
  ) {}

  /** Verifies what a node has sent; fails unless it is this header's block. */
  static async of(header: BlockHeader, sent: Fields): Promise<VerifiedBlock> {
    const transactions = listOf('transactions', sent.transactions).map((one) => Transaction.of(one as Fields));
    await requireRoot(
      header,
      'transactions',
      transactions.map(({ raw }) => raw),
    );
    const withdrawals =
      header.fields.withdrawalsRoot && listOf('withdrawals', sent.withdrawals).map((one) => encode(WITHDRAWAL, one));
    if (withdrawals !== undefined) {
      await requireRoot(header, 'withdrawals', withdrawals);
    }
    if (header.fields.sha3Uncles !== KECCAK256_RLP_ARRAY_S) {
      throw new RangeError('blocks with uncles are not read');
    }
    return new VerifiedBlock(header, transactions, withdrawals);
  }

  /** Returns the block as nodes do, with whole transactions or their hashes. */
  json(whole: boolean): Json {
    const { header, transactions, withdrawals } = this;
    const parts = [
      RLP.decode(hexToBytes(header.rlp)),
      transactions.map(({ type, raw }) => (type === 0 ? RLP.decode(raw) : raw)),
      [],
      ...(withdrawals ? [withdrawals.map((one) => RLP.decode(one))] : []),
    ];
    return {
      ...headerJson(header),
      size: quantity(RLP.encode(parts).length),
      transactions: transactions.map(({ hash }, i) => (whole ? this.transaction(i) : hash)),
      uncles: [],
      ...(withdrawals && { withdrawals: withdrawals.map((one) => decode(WITHDRAWAL, one)) }),
    };
  }

  /** Returns a transaction as nodes do, with the price that it has paid. */
  transaction(index: number): Json {
    const json: Json = { ...this.transactions[index].json(), ...this.place(index) };
    if (json.maxFeePerGas !== undefined) {
      const offered = BigInt(this.header.fields.baseFeePerGas ?? 0) + BigInt(json.maxPriorityFeePerGas);
      json.gasPrice = offered < BigInt(json.maxFeePerGas) ? quantity(offered) : json.maxFeePerGas;
    }
    return json;
  }

  /** Returns where a transaction, or a log of it, stands. */
  place(index: number): Json {
    const { hash, fields } = this.header;
    return {
      blockHash: hash,
      blockNumber: fields.number,
      blockTimestamp: fields.timestamp,
      transactionIndex: quantity(index),
    };
  }
}
