import type { BlockHeader } from '../../view/block-header.js';
import type { StatedChain } from '../../view/stated-chain.js';

/** Number of recent blocks for which the parties store headers, bodies and receipts. */
export const MAX_PARTY_BLOCKS = 8192;

/** Maximum number of recent blocks to fetch from the parties and cache. */
export const MAX_SUFFIX = 256;
/** With cover traffic, waves name blocks whose numbers are multiples of this, or of a divisor. */
export const MAX_WAVE_BLOCK_INTERVAL = 32;

/** Recent headers, blocks and receipts, which the parties serve as ordinary downloads, without PIR. */
export interface PartyHistory {
  /**
   * Returns the chain metadata that the parties last reported, such as the finalized block. The metadata is empty until
   * the wallet connects to the parties. Makes no network request.
   */
  chain(): StatedChain;
  /**
   * Fetches up to `count` ancestor headers of `child`, newest first. Stops at the first header that the parties lack.
   */
  ancestors(child: BlockHeader, count: number): Promise<BlockHeader[]>;
  /**
   * Downloads each block with its receipts as RLP, and passes the RLP to `tryAccept`. If `tryAccept` returns false,
   * asks the other party for that block.
   *
   * @param isApart whether to use connections of their own, as the search for an old transaction of the user does
   */
  fetchBlocks(
    headers: readonly BlockHeader[],
    tryAccept: (header: BlockHeader, rlp: Uint8Array) => boolean,
    isApart: boolean,
  ): Promise<void>;
}
