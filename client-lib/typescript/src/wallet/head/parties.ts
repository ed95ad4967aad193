import type { Block } from '../../read/account.js';
import type { PlainReader } from '../../read/plain-reader.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { PartyHistory } from '../blocks/party-history.js';

/** What the wallet asks both parties. Methods fail with a MorphogenError while they do not answer. */
export interface Parties extends PartyHistory {
  /**
   * Returns the blocks whose state both answer for, oldest first, on their word alone; and since when, in seconds since
   * 1970, one of them has had no new block. Asks nobody, once they are connected.
   */
  window(): Promise<{ readonly blocks: readonly Block[]; readonly headSince: number }>;
  /** Fetches the headers of some of these blocks, as far as the parties have them. */
  headers(blocks: readonly Block[]): Promise<BlockHeader[]>;
  /** Fetches a block's access list (EIP-7928), checked against its header. */
  accessList(header: BlockHeader): Promise<Uint8Array | undefined>;
  /** Returns the digest that party 0 states for a block's change list, and party 1's. Asks nobody. */
  changeListDigests(block: Block): readonly (string | undefined)[];
  /** Fetches a block's change list, if both parties state its digest. */
  changeList(block: Block): Promise<Uint8Array | undefined>;
  /** Sends a wave; fails if an answer is missing. */
  wave(block: Block, wave: Wave): Promise<ProvenWave>;
}

/** The parties of a wallet with an EVM. The smaller bundle has no plain reads. */
export interface PartiesWithPlainReads extends Parties {
  /** Returns a reader that tells the parties what it reads. It is for public contracts alone. */
  inTheClear(block: Block): PlainReader;
}
