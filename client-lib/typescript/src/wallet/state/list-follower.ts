import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { Turns } from '../../turns.js';
import { warnOnce } from '../../warning.js';
import { readAccessList } from './access-list.js';
import type { StateCache } from './state-cache.js';
import type { StateSource } from './source.js';

const MAX_BLOCKS = 64;
const IN_USE_MILLIS = 600_000;

/**
 * Fetches the access list of every block, whole, while the wallet is in use. What it fetches depends on when the user has
 * asked something, never on what a list holds.
 */
export class ListFollower {
  private readonly fetching = new Turns(1);
  private usedUntil = 0;

  constructor(
    private readonly source: StateSource,
    private readonly cache: StateCache,
  ) {}

  /** Carries what is known to a block at which the wallet reads. */
  use(block: Block): Promise<void> {
    this.usedUntil = Date.now() + IN_USE_MILLIS;
    return this.follow(block);
  }

  /** Carries what is known to a new block, if the wallet is in use. */
  async follow(block: Block): Promise<void> {
    if (Date.now() < this.usedUntil && !this.cache.has(block.hash)) {
      await this.fetching.run(() => this.reach(block));
    }
  }

  private async reach(block: Block): Promise<void> {
    try {
      for (const header of this.pathTo(block)) {
        const list = await this.source.accessList(header);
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
    const headers = this.source.headersFrom(block.hash, MAX_BLOCKS);
    const end = headers.findIndex(({ hash, fields }) => this.cache.has(hash) || !fields.blockAccessListHash);
    const path = headers.slice(0, end < 0 ? undefined : end).reverse();
    return path.length > 0 && this.cache.has(path[0].parentHash) ? path : [];
  }
}
