import type { Block } from '../../read/account.js';
import type { PlainReader } from '../../read/plain-reader.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { PartyHistory } from '../blocks/party-history.js';

/** The wallet's interface to the two PIR servers (parties). Methods throw MorphogenError if they are unreachable. */
export interface Parties extends PartyHistory {
  /**
   * Returns the blocks whose state both PIR servers claim to serve, oldest first. `headSince` is the earlier of the
   * Unix times at which each server last got a new block. Makes no network request once connected.
   */
  window(): Promise<{ readonly blocks: readonly Block[]; readonly headSince: number }>;
  /** Fetches the headers of these blocks, omitting any that the PIR servers do not have. */
  headers(blocks: readonly Block[]): Promise<BlockHeader[]>;
  /** Fetches a block's access list (EIP-7928), checked against its header. */
  accessList(header: BlockHeader): Promise<Uint8Array | undefined>;
  /**
   * Returns the digest that each of the two PIR servers has announced for a block's state diff (change list). Makes no
   * network request.
   */
  changeListDigests(block: Block): readonly (string | undefined)[];
  /** Fetches a block's state diff (change list), if both PIR servers announce the same digest for it. */
  changeList(block: Block): Promise<Uint8Array | undefined>;
  /** Sends a wave (a padded batch of PIR lookups) for state at this block. Throws if any response is missing. */
  wave(block: Block, wave: Wave): Promise<ProvenWave>;
}

/**
 * Extends the PIR servers' interface with plain state reads, which bypass PIR and so reveal what is read. Only this
 * library's build with a local EVM includes them.
 */
export interface PartiesWithPlainReads extends Parties {
  /**
   * Returns a state reader that bypasses PIR, so the servers see what it reads. Only for the configured list of
   * well-known contracts, which are read regardless of what the user does.
   */
  inTheClear(block: Block): PlainReader;
}
