import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { OwnTransaction } from '../blocks/block-memory.js';
import { ALIGNED } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import type { Json } from '../blocks/rlp-shape.js';

/** Maximum age of a pending transaction. This is about three hours, roughly as long as mempools keep one. */
export const MAX_PENDING_BLOCKS = 1024;
/** The height of a submission while the latest block was stale or missing, as after sleep. It does not age. */
export const UNDATED = -1;
/**
 * Number of confirmations after which a transaction is treated as final; far deeper than any reorg since the Merge.
 * After a receipt request, the wallet prefetches new blocks for long enough to see all of these confirmations.
 */
const SETTLED_DEPTH = 32;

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
    block: receipts.block.transactions.hasHashes ? receipts.block.json(false) : undefined,
  };
}

/**
 * A transaction that the user has sent, and the progress of the search for it on chain. Holds data that could identify
 * the user.
 */
export interface SentTransaction {
  readonly hash: Hex;
  /**
   * The pending transaction in JSON-RPC form. eth_sendTransaction returns only the hash, so this is undefined until the
   * signing wallet has shown the rest.
   */
  readonly pending?: Json | undefined;
  /**
   * The transaction's position in submission order. A later transaction replaces earlier ones with the same sender and
   * nonce.
   */
  readonly sequence: number;
  /** Whether the RPC endpoint to which the transaction was sent has acknowledged it. */
  readonly isAccepted: boolean;
  /** The id of the relay that acknowledged the transaction, if known. */
  readonly relay?: string;
  /** Whether that relay is a wallet which signed the transaction too. */
  readonly isSignedByRelay?: boolean;
  /** Whether the relay has lost the transaction since, or the user has had it forgotten. */
  readonly isDropped?: boolean;
  /** Whether it was dropped since it may have been mined before its submission, where no search has reached. */
  readonly mayBeMined?: boolean;
  /** The chain height at the transaction's first submission, if known. */
  readonly sentAt?: number | undefined;
  /** The chain height at the transaction's most recent submission, or UNDATED. */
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
  readonly isSettled?: boolean | undefined;
}

export function asOwn({ hash, pending }: SentTransaction): OwnTransaction {
  return { hash, nonce: pending?.nonce, from: pending?.from };
}

/** Returns the chain height at which a transaction was last sent, or UNDATED. */
export function heightOf({ sentAt, resentAt }: SentTransaction): number {
  return resentAt ?? sentAt ?? UNDATED;
}

/** Returns how many blocks ago a transaction was last sent. */
export function ageOf(one: SentTransaction, block: Block): number {
  return heightOf(one) === UNDATED ? 0 : block.number - heightOf(one);
}

/** Returns whether a transaction may still be in a mempool, unless a later one has replaced it. */
export function isLive(one: SentTransaction, block: Block): boolean {
  const age = ageOf(one, block);
  return !one.isSettled && !one.isDropped && age <= MAX_PENDING_BLOCKS && age >= -ALIGNED;
}

/** Returns whether the block in which a transaction or its replacement was found is too deep for a reorg. */
export function isDeep({ outcome, searched }: SentTransaction, latest: Block): boolean {
  return outcome !== undefined && latest.number - searched!.number >= SETTLED_DEPTH;
}
