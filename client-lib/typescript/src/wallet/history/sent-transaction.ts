import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { ALIGNED } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import type { Json } from '../blocks/rlp-shape.js';

/**
 * Number of blocks for which a sent transaction counts as pending. This is about three hours, roughly as long as
 * mempools keep a transaction.
 */
export const PENDING_BLOCKS = 1024;

/**
 * The results of eth_getTransactionByHash and eth_getTransactionReceipt for one hash. Both are JSON null if the
 * transaction does not exist, for example because another transaction with the same nonce was mined.
 */
export interface Outcome {
  readonly transaction: Json | null;
  readonly receipt: Json | null;
  /**
   * The block that contains the transaction, with transaction hashes only. MetaMask fetches this block before accepting
   * a receipt.
   */
  readonly block?: Json | undefined;
}

export const NONE: Outcome = { transaction: null, receipt: null };

export function outcomeOf(receipts: BlockReceipts, index: number): Outcome {
  return {
    transaction: receipts.block.transaction(index),
    receipt: receipts.receipt(index),
    block: receipts.block.json(false),
  };
}

/**
 * A transaction that the user has sent, and the progress of the search for it on chain. Holds data that could identify
 * the user.
 */
export interface SentTransaction {
  readonly hash: Hex;
  /**
   * The pending transaction in JSON-RPC form; undefined if it was sent with eth_sendTransaction, which returns only the
   * hash.
   */
  readonly pending?: Json | undefined;
  /**
   * The transaction's position in submission order. A later transaction replaces earlier ones with the same sender and
   * nonce.
   */
  readonly sequence: number;
  /** Whether the RPC endpoint to which the transaction was sent has acknowledged it. */
  readonly isAccepted: boolean;
  /** The chain height at the transaction's first submission, if known. */
  readonly sentAt?: number | undefined;
  /** The chain height at the transaction's most recent submission. */
  readonly resentAt?: number | undefined;
  /**
   * The last block searched for the transaction. The search stops at the block that contains the transaction or its
   * replacement.
   */
  readonly searched?: Pick<Block, 'number' | 'hash'> | undefined;
  readonly outcome?: Outcome | undefined;
  /**
   * Whether the block in which the transaction was mined or replaced has enough confirmations to be treated as final.
   */
  readonly isSettled?: boolean;
}

/** Returns how many blocks ago a transaction was last sent. */
export function ageOf({ sentAt, resentAt }: SentTransaction, block: Block): number {
  return block.number - (resentAt ?? sentAt ?? block.number);
}

export function isRecent(one: SentTransaction, block: Block): boolean {
  const age = ageOf(one, block);
  return one.isAccepted && !one.isSettled && age <= PENDING_BLOCKS && age >= -ALIGNED;
}
