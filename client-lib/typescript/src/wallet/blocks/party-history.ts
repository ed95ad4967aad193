import type { BlockHeader } from '../../view/block-header.js';
import type { StatedChain } from '../../view/stated-chain.js';

/** Number of recent blocks for which the PIR servers store headers, bodies and receipts. */
export const MAX_PARTY_BLOCKS = 8192;

/** Maximum number of recent blocks to fetch from the PIR servers and cache: about 100 MB of memory on mainnet. */
export const MAX_SUFFIX = 256;

/**
 * Recent headers, blocks and receipts, which the two PIR servers (parties) serve as ordinary downloads, without PIR.
 */
export interface PartyHistory {
  /**
   * Returns the chain metadata that the PIR servers last reported, such as the finalized block; blank until they are
   * connected. Makes no network request.
   */
  chain(): StatedChain;
  /** Fetches up to `count` ancestor headers of `child`, newest first, as far as the PIR servers have them. */
  ancestors(child: BlockHeader, count: number): Promise<BlockHeader[]>;
  /** Downloads each block with its receipts as RLP, trying one server after another until `tryAccept` returns true. */
  fetchBlocks(
    headers: readonly BlockHeader[],
    tryAccept: (header: BlockHeader, rlp: Uint8Array) => boolean,
  ): Promise<void>;
}
