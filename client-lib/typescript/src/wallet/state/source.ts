import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { Hex } from '../../hex.js';
import type { ProvenWave, Wave } from '../../read/wave.js';

/** The parties, and the chain as far as it is known. */
export interface StateSource {
  /** Sends a wave; fails if an answer is missing. */
  wave(block: Block, wave: Wave): Promise<ProvenWave>;
  /** Fetches a block's access list, checked against its header. */
  accessList(header: BlockHeader): Promise<Uint8Array | undefined>;
  /** Returns a block's header and those before it, newest first, as far as they are at hand. */
  headersFrom(hash: Hex, most: number): readonly BlockHeader[];
  /** Returns the latest block, if there is one. */
  latest(): Promise<Block | undefined>;
}
