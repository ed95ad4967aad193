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
/** A sender takes a few milliseconds to recover, and a block of mainnet has hundreds. */
const SENDERS_AT_ONCE = 8;

/** A block whose transactions and withdrawals are those that its header commits to. */
export class VerifiedBlock {
  private recovery: Promise<void> | undefined;

  private constructor(
    readonly header: BlockHeader,
    readonly transactions: readonly Transaction[],
    private readonly withdrawals: readonly Uint8Array[] | undefined,
  ) {}

  /** Verifies what a node has sent; fails unless it is this header's block. */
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

  /** Verifies the content of a block's RLP likewise. */
  static ofRlp(header: BlockHeader, content: Uint8Array): VerifiedBlock {
    const [sentHeader, transactions, uncles, withdrawals] = rlpItems(content);
    if (hashOfBytes(sentHeader.encoded) !== header.hash || uncles.content.length > 0) {
      throw new RangeError('it has another header');
    }
    const raw = rlpItems(transactions.content).map((one) => (one.isList ? one.encoded : one.content));
    // First, since reading a transaction decodes all that is in it.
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
    paid: () => Uint8Array[],
  ): VerifiedBlock {
    const withdrawals = header.fields.withdrawalsRoot && paid();
    if (withdrawals !== undefined) {
      VerifiedBlock.requireRoot(header, 'withdrawals', withdrawals);
    }
    if (header.fields.sha3Uncles !== KECCAK256_RLP_ARRAY_S) {
      throw new RangeError('blocks with uncles are not read');
    }
    return new VerifiedBlock(header, transactions, withdrawals);
  }

  /** Fails with a RangeError unless the header commits to this list. */
  static requireRoot(
    { fields }: BlockHeader,
    list: 'transactions' | 'receipts' | 'withdrawals',
    values: readonly Uint8Array[],
  ): void {
    if (ListTrie.root(values) !== fields[`${list}Root`]) {
      throw new RangeError(`its ${list} do not have the root that the header states`);
    }
  }

  /**
   * Recovers all senders, and lets the event loop run in between. Whole transactions and receipts would otherwise recover
   * them in one go, while a page stands still.
   */
  recoverSenders(): Promise<void> {
    this.recovery ??= this.recoverInTurns();
    return this.recovery;
  }

  /** Returns the block as nodes do, with whole transactions or their hashes. */
  json(whole: boolean): Json {
    const { header, transactions, withdrawals } = this;
    return {
      ...HeaderJson.of(header),
      size: quantity(this.size()),
      transactions: transactions.map(({ hash }, i) => (whole ? this.transaction(i) : hash)),
      uncles: [],
      ...(withdrawals && { withdrawals: withdrawals.map((one) => WITHDRAWAL.decode(one)) }),
    };
  }

  /** Returns a transaction as nodes do, with the price that it has paid. */
  transaction(index: number): Json {
    const json = this.located(this.transactions[index].json(), index);
    if (json.maxFeePerGas !== undefined) {
      const baseFee = HeaderJson.baseFee(this.header);
      json.gasPrice = quantity(baseFee + this.transactions[index].tip(baseFee));
    }
    return json;
  }

  /** Adds where a transaction, or a log of it, stands. */
  located(json: Json, index: number): Json {
    const { hash, fields } = this.header;
    return {
      ...json,
      blockHash: hash,
      blockNumber: fields.number,
      blockTimestamp: fields.timestamp,
      transactionIndex: quantity(index),
    };
  }

  private async recoverInTurns(): Promise<void> {
    for (const [i, transaction] of this.transactions.entries()) {
      if (i > 0 && i % SENDERS_AT_ONCE === 0) {
        await new Promise<void>(afterPendingEvents);
      }
      transaction.keepSender();
    }
  }

  private size(): number {
    const { header, transactions, withdrawals } = this;
    return RLP.encode([
      RLP.decode(hexToBytes(header.rlp)),
      transactions.map((one) => RLP.decode(one.inBlock())),
      [],
      ...(withdrawals ? [withdrawals.map((one) => RLP.decode(one))] : []),
    ]).length;
  }
}
