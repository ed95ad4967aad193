import type { Block } from '../../read/account.js';
import type { PlainReader } from '../../read/plain-reader.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { PartyHistory } from '../blocks/party-history.js';

/** The wallet's interface to the parties. Methods throw MorphogenError if the parties are unreachable. */
export interface Parties extends PartyHistory {
  /**
   * Returns the blocks whose state both parties claim to serve, oldest first. Each party reports the Unix time at which
   * it last got a new block; `headSince` is the earlier of the two times. Makes no network request once connected.
   */
  window(): Promise<{ readonly blocks: readonly Block[]; readonly headSince: number }>;
  /** Fetches the headers of these blocks, omitting any that the parties do not have. */
  headers(blocks: readonly Block[]): Promise<BlockHeader[]>;
  /** Fetches a block's access list (EIP-7928), and verifies the list against the block's header. */
  accessList(header: BlockHeader): Promise<Uint8Array | undefined>;
  /** Returns the digest that each party has announced for a block's change list. Makes no network request. */
  changeListDigests(block: Block): readonly (string | undefined)[];
  /** Fetches a block's change list, if both parties announce the same digest for it. */
  changeList(block: Block): Promise<Uint8Array | undefined>;
  /** Sends a wave for state at this block. Throws if any response is missing. */
  wave(block: Block, wave: Wave): Promise<ProvenWave>;
  /** Returns the chain id that each party stated last, even while they disagree. Makes no network request. */
  chainIds(): readonly (number | undefined)[];
  /** Returns the number of each party's newest block, as of the last `window`. Makes no network request. */
  headNumbers(): readonly number[];
  /** Returns the parties none of whose coordinators answer. Sends no request. */
  unreachable(): readonly number[];
  /** Returns the parties that say that they have no node ready for a part of the state. Sends no request. */
  withoutNode(): readonly number[];
}

/**
 * Adds state reads that bypass PIR, so the parties see what is read. These reads exist only when this library is built
 * with its local EVM.
 */
export interface PartiesWithPlainReads extends Parties {
  /**
   * Returns a state reader that bypasses PIR, so the parties see every read. Use the reader only for the public
   * contracts, which the wallet reads regardless of what the user does.
   */
  inTheClear(block: Block): PlainReader;
}
