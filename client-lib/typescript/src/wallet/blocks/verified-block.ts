import { RLP } from '@ethereumjs/rlp';
import { hexToBytes, KECCAK256_RLP_ARRAY_S } from '@ethereumjs/util';
import type { BlockHeader } from '../../view/block-header.js';
import { afterPendingEvents } from '../event-loop.js';
import { type Fields, listOf, quantity } from '../rpc/parameters.js';
import { HeaderJson } from './header-json.js';
import { ListTrie } from './list-trie.js';
import { rlpItems } from './rlp-items.js';
import { hashOfBytes, type Json, Scalar, Struct } from './rlp-shape.js';
import { Transaction } from './transaction.js';

const WITHDRAWAL = Struct.of('index validatorIndex address amount', { address: Scalar.BYTES });
/** Number of senders to recover between yields to the event loop. Each ecrecover takes a few milliseconds. */
const SENDERS_AT_ONCE = 8;

/** A block whose transactions and withdrawals are those that its header commits to. */
export class VerifiedBlock {
  private recovery: Promise<void> | undefined;

  private constructor(
    readonly header: BlockHeader,
    readonly transactions: readonly Transaction[],
    private readonly withdrawals: readonly Uint8Array[] | undefined,
  ) {}

  /** Verifies a JSON-RPC block's body against the header's roots; throws on a mismatch. */
  static of(header: BlockHeader, sent: Fields): VerifiedBlock {
    const transactions = listOf('transactions', sent.transactions ?? []).map((one) => Transaction.of(one as Fields));
    VerifiedBlock.requireRoot(
      header,
      'transactions',
      transactions.map(({ raw }) => raw),
    );
    return VerifiedBlock.withWithdrawals(header, transactions, () =>
      listOf('withdrawals', sent.withdrawals ?? []).map((one) => WITHDRAWAL.encode(one)),
    );
  }

  /** Verifies the payload of an RLP-encoded block against the header; throws if the payload is invalid. */
  static ofRlp(header: BlockHeader, content: Uint8Array): VerifiedBlock {
    const [sentHeader, transactions, uncles, withdrawals] = rlpItems(content);
    if (hashOfBytes(sentHeader.encoded) !== header.hash || uncles.content.length > 0) {
      throw new RangeError('its header does not match');
    }
    const raw = rlpItems(transactions.content).map((one) => (one.isList ? one.encoded : one.content));
    // Check the root before decoding transactions, since forged ones could be expensive to parse.
    VerifiedBlock.requireRoot(header, 'transactions', raw);
    return VerifiedBlock.withWithdrawals(
      header,
      raw.map((one) => Transaction.ofRaw(one)),
      () => rlpItems(withdrawals.content).map(({ encoded }) => encoded),
    );
  }

  private static withWithdrawals(
    header: BlockHeader,
    transactions: Transaction[],
    encodedWithdrawals: () => Uint8Array[],
  ): VerifiedBlock {
    const withdrawals = header.fields.withdrawalsRoot && encodedWithdrawals();
    if (withdrawals !== undefined) {
      VerifiedBlock.requireRoot(header, 'withdrawals', withdrawals);
    }
    if (header.fields.sha3Uncles !== KECCAK256_RLP_ARRAY_S) {
      throw new RangeError('blocks with uncles are not supported');
    }
    return new VerifiedBlock(header, transactions, withdrawals);
  }

  /** Throws a RangeError unless the trie root of `values` equals the corresponding root in the header. */
  static requireRoot(
    { fields }: BlockHeader,
    list: 'transactions' | 'receipts' | 'withdrawals',
    values: readonly Uint8Array[],
  ): void {
    if (ListTrie.root(values) !== fields[`${list}Root`]) {
      throw new RangeError(`its ${list} do not match the root in the header`);
    }
  }

  /**
   * Recovers and caches all transaction senders, yielding to the event loop between batches. Call before serializing a
   * full block or its receipts: recovering every sender in one go would freeze the web page.
   */
  recoverSenders(): Promise<void> {
    this.recovery ??= this.recoverInBatches();
    return this.recovery;
  }

  /** Returns the block in the format of eth_getBlockByNumber, with full transactions or only their hashes. */
  json(fullTransactions: boolean): Json {
    const { header, transactions, withdrawals } = this;
    return {
      ...HeaderJson.of(header),
      size: quantity(this.size()),
      transactions: transactions.map(({ hash }, i) => (fullTransactions ? this.transaction(i) : hash)),
      uncles: [],
      ...(withdrawals && { withdrawals: withdrawals.map((one) => WITHDRAWAL.decode(one)) }),
    };
  }

  /** Returns a mined transaction in JSON-RPC form, with the effective gas price as its gasPrice. */
  transaction(index: number): Json {
    const json = this.withBlockPosition(this.transactions[index].json(), index);
    if (json.maxFeePerGas !== undefined) {
      const baseFee = HeaderJson.baseFee(this.header);
      json.gasPrice = quantity(baseFee + this.transactions[index].tip(baseFee));
    }
    return json;
  }

  /** Adds the block's hash, number and timestamp and the transaction index to the JSON of a transaction or log. */
  withBlockPosition(json: Json, index: number): Json {
    const { hash, fields } = this.header;
    return {
      ...json,
      blockHash: hash,
      blockNumber: fields.number,
      blockTimestamp: fields.timestamp,
      transactionIndex: quantity(index),
    };
  }

  private async recoverInBatches(): Promise<void> {
    for (const [i, transaction] of this.transactions.entries()) {
      if (i > 0 && i % SENDERS_AT_ONCE === 0) {
        await new Promise<void>(afterPendingEvents);
      }
      transaction.cacheSender();
    }
  }

  private size(): number {
    const { header, transactions, withdrawals } = this;
    return RLP.encode([
      RLP.decode(hexToBytes(header.rlp)),
      transactions.map((one) => RLP.decode(one.blockBodyEncoding())),
      [],
      ...(withdrawals ? [withdrawals.map((one) => RLP.decode(one))] : []),
    ]).length;
  }
}
