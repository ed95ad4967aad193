import type { Block } from '../../read/account.js';
import { type BlockHeader, HEADER_FIELDS } from '../../view/block-header.js';
import { Turns } from '../../turns.js';
import { warnOnce } from '../../warning.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Clock } from '../clock.js';
import type { Parties } from '../head/parties.js';
import { readAccessList } from './access-list.js';
import type { StateCache } from './state-cache.js';

const MAX_BLOCKS = 64;
const IN_USE_MILLIS = 600_000;

/**
 * Fetches the access list (EIP-7928) of every block, whole, while the wallet is in use. What it fetches depends on when
 * the user has asked something, never on what a list holds.
 */
export class ListFollower {
  private readonly fetching = new Turns(1);
  private usedUntil = -Infinity;

  constructor(
    private readonly parties: Parties,
    private readonly chain: HeaderChain,
    private readonly cache: StateCache,
    private readonly clock: Clock,
  ) {}

  /** Carries what is known to a block at which the wallet reads. */
  use(block: Block): Promise<void> {
    this.usedUntil = this.clock.now() + IN_USE_MILLIS;
    return this.follow(block);
  }

  /** Carries what is known to a new block, if the wallet is in use. */
  async follow(block: Block | undefined): Promise<void> {
    if (block !== undefined && this.clock.now() < this.usedUntil && !this.cache.has(block.hash)) {
      await this.fetching.run(() => this.reach(block));
    }
  }

  private async reach(block: Block): Promise<void> {
    try {
      for (const header of this.pathTo(block)) {
        const list = await this.parties.accessList(header);
        if (list === undefined) {
          break;
        }
        this.cache.follow(header, readAccessList(list));
      }
    } catch {
      warnOnce('an access list cannot be read, so values are proved anew. If the chain has had a fork, upgrade.');
    }
    this.cache.addBlock(block);
  }

  /** Returns the blocks that lead from one in the cache to this one; none if lists do not. */
  private pathTo(block: Block): BlockHeader[] {
    const headers = this.chain.knownFrom(block.hash, MAX_BLOCKS);
    const end = headers.findIndex((header) => this.cache.has(header.hash) || !this.listsAllChanges(header));
    const path = headers.slice(0, end < 0 ? undefined : end).reverse();
    return path.length > 0 && this.cache.has(path[0].parentHash) ? path : [];
  }

  /**
   * A fork may change state outside its blocks' lists, which coordinators would notice by the state root, but a wallet
   * never. So nothing is carried into the first block with new fields in its header, nor into one with unknown fields.
   */
  private listsAllChanges({ fields, fieldCount, parentHash }: BlockHeader): boolean {
    return (
      fields.blockAccessListHash !== undefined &&
      fieldCount <= HEADER_FIELDS.length &&
      this.chain.known(parentHash)?.fieldCount === fieldCount
    );
  }
}
