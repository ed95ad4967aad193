import type { BlockHeader } from '../../view/block-header.js';
import type { StatedChain } from '../../view/stated-chain.js';

/** Parties keep headers, bodies and receipts of so many blocks. */
export const MAX_PARTY_BLOCKS = 8192;

/** The longest suffix of the chain that they are asked for: some 100 MB of memory on mainnet. */
export const MAX_SUFFIX = 256;

/** What the parties serve of the chain's last blocks, to everybody alike. */
export interface PartyHistory {
  /** Returns what the parties state of the chain; nothing while they are not there. Asks nobody. */
  chain(): StatedChain;
  /** Fetches up to so many headers before this one, newest first, as far as the parties have them. */
  ancestors(child: BlockHeader, count: number): Promise<BlockHeader[]>;
  /** Hands the RLP of blocks with their receipts to a verifier, from one coordinator after another until it accepts. */
  fetchBlocks(
    headers: readonly BlockHeader[],
    accepts: (header: BlockHeader, rlp: Uint8Array) => boolean,
  ): Promise<void>;
}
