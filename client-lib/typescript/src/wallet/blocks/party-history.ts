import type { BlockHeader } from '../../view/block-header.js';
import type { StatedChain } from '../../view/stated-chain.js';

/** Number of recent blocks for which the PIR servers store headers, bodies and receipts. */
export const MAX_PARTY_BLOCKS = 8192;

/** Maximum number of recent blocks to fetch from the PIR servers and cache: about 100 MB of memory on mainnet. */
export const MAX_SUFFIX = 256;
/** With cover traffic, PIR lookups name blocks whose numbers are multiples of this, or of a divisor. */
export const MAX_WAVE_BLOCK_INTERVAL = 32;

/**
 * Recent headers, blocks and receipts, which the two PIR servers (parties) serve as ordinary downloads, without PIR.
 */
export interface PartyHistory {
  /**
   * Returns the chain metadata that the PIR servers last reported, such as the finalized block. The metadata is empty
   * until the wallet connects to the servers. Makes no network request.
   */
  chain(): StatedChain;
  /**
   * Fetches up to `count` ancestor headers of `child`, newest first. Stops at the first header that the PIR servers
   * lack.
   */
  ancestors(child: BlockHeader, count: number): Promise<BlockHeader[]>;
  /**
   * Downloads each block with its receipts as RLP, and passes the RLP to `tryAccept`. If `tryAccept` returns false,
   * asks the other PIR server for that block.
   *
   * @param isApart whether to use connections of their own, as the search for an old transaction of the user does
   */
  fetchBlocks(
    headers: readonly BlockHeader[],
    tryAccept: (header: BlockHeader, rlp: Uint8Array) => boolean,
    isApart: boolean,
  ): Promise<void>;
}
