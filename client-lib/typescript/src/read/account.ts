import type { Hex } from '../hex.js';

/** The block whose state was read. */
export interface Block {
  readonly number: number;
  readonly hash: Hex;
  readonly stateRoot: Hex;
  /** In seconds since 1970. A read's result and `newest` have it, unless no party serves the block's header. */
  readonly timestamp?: number;
}

/** A storage slot with its Merkle proof. */
export interface Slot {
  readonly key: Hex;
  /** 0 for a slot that was never written. */
  readonly value: bigint;
  readonly proof: readonly Hex[];
}

/** An account with Merkle proofs that the client has checked, in the form of `eth_getProof`. */
export interface Account {
  readonly address: Hex;
  readonly balance: bigint;
  readonly nonce: number;
  readonly codeHash: Hex;
  readonly storageHash: Hex;
  readonly accountProof: readonly Hex[];
  /** The slots that were asked for, in their order. */
  readonly storageProof: readonly Slot[];
  readonly block: Block;
  /**
   * Where the state root comes from with which the proofs begin: from the application's headers, or from both parties,
   * which state the same and could lie together.
   */
  readonly root: 'header' | 'both parties';
}
