import { MorphogenError } from '../failure.js';
import type { Found } from '../pir/key-batch.js';
import type { EpochLookups, Prepared } from '../pir/lookup.js';
import { type Joined, PAGE_BYTES, PagePool, pagesFor } from './page-pool.js';
import type { UnfinishedCodes } from './unfinished-codes.js';

/** The round of lookups for a pool of pages. Secret. */
export class CodePages {
  /** No lie, and must not count as one: the silence after three would tell the parties that the code was long. */
  readonly tooLong: MorphogenError;
  /** When the last answer arrived, as `performance.now()` tells it. */
  answeredAt = 0;
  private readonly pool: PagePool;
  private readonly prepared: Promise<Prepared>;
  private found: readonly Found[] = [];

  /**
   * @param wanted the hashes of up to `count` codes
   * @param maxCodeBytes length of the longest code, unless both parties state a higher one
   */
  constructor(
    at: EpochLookups,
    wanted: readonly string[],
    count: number,
    maxCodeBytes: number,
    unfinished?: UnfinishedCodes,
  ) {
    const pages = pagesFor(Math.max(maxCodeBytes, at.maxCodeBytes));
    this.pool = new PagePool(wanted, count, pages, unfinished);
    this.prepared = at.prepare([{ table: 'code', keys: this.pool.keys() }]);
    this.tooLong = new MorphogenError(
      'REQUEST_INVALID',
      `maxCodeBytes: the code is longer than the ${pages * PAGE_BYTES} bytes that this client fetches, and the parties do not both state a higher limit. Raise the setting; Amsterdam allows 65536.`,
    );
  }

  /** Waits until the keys are made, which must be over before the pause ends. */
  async ready(): Promise<void> {
    await this.prepared;
  }

  /** Sends the lookups, and returns whether all rows had the right seals. */
  async ask(): Promise<boolean> {
    [{ found: this.found, answeredAt: this.answeredAt }] = await (await this.prepared)();
    return this.found.every(({ isIntact }) => isIntact);
  }

  join(): Joined {
    return this.pool.join(this.found);
  }
}
