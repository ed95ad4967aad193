import type { Hex } from '../../hex.js';
import { type Range, sizeOf } from '../blocks/block-range.js';
import type { Upstream } from '../blocks/upstream.js';
import { isCausedBy } from '../blocks/upstream-failure.js';
import { quantity } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import { endOf, type Page } from './log-cache.js';
import { publicLogsOf } from './public-log.js';

const MAX_BLOCKS = 1 << 20;
/** All of mainnet, in the pages of a provider that allows 2,000 blocks. */
export const MAX_PAGES = 1 << 15;
/** A failure that names no limit is taken for one only down to this length. */
const MIN_GUESSED_BLOCKS = 1024;
/** A timeout takes half a minute, so the next page is shorter than a half by this factor. */
const TIMEOUT_DIVISOR = 16;
/** A quarter of the results that most providers allow. */
const FEW_LOGS = 2500;
/** Some providers cut a result off at a multiple of this, without a word. */
const ROUND_COUNT = 1000;

/**
 * Asks the upstream for all logs of one contract, in pages that end at multiples of a power of two. Their length follows
 * from what the upstream refuses, and from how many logs the contract has. One page at a time.
 */
export class LogPages {
  private blocks = MAX_BLOCKS;
  private allowedBlocks = MAX_BLOCKS;

  constructor(
    private readonly upstream: Upstream,
    private readonly address: Hex,
  ) {}

  /**
   * Returns the first page of these blocks.
   *
   * @param needed how many blocks the request still needs
   */
  async first(range: Range, needed: number): Promise<Page> {
    const { address } = this;
    for (;;) {
      this.requireFewPages(needed);
      const page = { first: range.first, last: Math.min(endOf(range.first, this.blocks), range.last) };
      let shorter = 2 ** (31 - Math.clz32(sizeOf(page) - 1));
      try {
        const filter = { address, fromBlock: quantity(page.first), toBlock: quantity(page.last) };
        const logs = publicLogsOf(await this.upstream.logs(filter), address, page);
        if (logs.length === 0 || logs.length % ROUND_COUNT !== 0 || sizeOf(page) === 1) {
          if (logs.length < FEW_LOGS && (page.last + 1) % (2 * this.blocks) === 0) {
            this.blocks = Math.min(2 * this.blocks, this.allowedBlocks);
          }
          return { last: page.last, logs };
        }
      } catch (error) {
        if (!mayBeTooLong(page, error)) {
          if (!isCausedBy(error, 'rateLimit')) {
            this.forgetLimits();
          }
          const advice = `If the contract was deployed after block ${page.first}, say when: ADDRESS@BLOCK in publicLogs.`;
          throw isCausedBy(error, 'pruned') ? failed(`${(error as Error).message} ${advice}`) : error;
        }
        if (isCausedBy(error, 'tooManyBlocks')) {
          this.allowedBlocks = shorter;
        } else if (isCausedBy(error, 'timeout')) {
          shorter = Math.max(shorter / TIMEOUT_DIVISOR, MIN_GUESSED_BLOCKS);
        }
      }
      this.blocks = shorter;
    }
  }

  /** After a failure, what looked like a limit may have been that failure, or may be raised. */
  private forgetLimits(): void {
    this.allowedBlocks = this.blocks = MAX_BLOCKS;
  }

  private requireFewPages(needed: number): void {
    const allowed = this.allowedBlocks;
    if (Math.floor(needed / allowed) > MAX_PAGES) {
      this.forgetLimits();
      throw failed(
        `The upstream searches fewer than ${2 * allowed} blocks at a time, too few for these logs. Name another one, ` +
          "or the block of the contract's deployment: ADDRESS@BLOCK in publicLogs.",
      );
    }
  }
}

function mayBeTooLong(page: Range, error: unknown): boolean {
  return (
    (sizeOf(page) > 1 && isCausedBy(error, 'tooLarge', 'tooManyBlocks')) ||
    (sizeOf(page) > MIN_GUESSED_BLOCKS && isCausedBy(error, 'timeout', 'other'))
  );
}
