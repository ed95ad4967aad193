import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { ALIGNED } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import type { Json } from '../blocks/rlp-shape.js';

/** So many blocks, some three hours, a transaction counts as pending. Nodes drop one after about that time. */
export const PENDING_BLOCKS = 1024;

/** What wallets get for a hash. The first two are null if there is no such transaction, as when another has used its nonce. */
export interface Outcome {
  readonly transaction: Json | null;
  readonly receipt: Json | null;
  /** Has the hashes of its transactions. MetaMask asks for it before it believes a receipt. */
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

/** A transaction that went to the wallet or the relay, and how far it was looked for. Secret. */
export interface SentTransaction {
  readonly hash: Hex;
  /** Its JSON while it is in no block; unknown if a wallet has signed it. */
  readonly pending?: Json | undefined;
  /** Orders the transactions with one nonce. */
  readonly sequence: number;
  /** False while the relay has not said that it took it. */
  readonly isAccepted: boolean;
  /** The latest block when it was first sent, if there was one. */
  readonly sentAt?: number | undefined;
  /** The one when it was last sent. */
  readonly resentAt?: number | undefined;
  /** The last block that was looked through; the one of the outcome if there is any. */
  readonly searched?: Pick<Block, 'number' | 'hash'> | undefined;
  readonly outcome?: Outcome | undefined;
  /** Whether the outcome's block was seen deep in the chain. */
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
