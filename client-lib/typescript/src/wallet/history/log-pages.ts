import type { Hex } from '../../hex.js';
import { type Range, sizeOf } from '../blocks/block-range.js';
import type { Upstream } from '../blocks/upstream.js';
import { isCausedBy } from '../blocks/upstream-failure.js';
import { quantity } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import { endOf, type Page } from './log-cache.js';
import { publicLogsOf } from './public-log.js';

const MAX_BLOCKS = 1 << 20;
/**
 * Maximum number of eth_getLogs calls to the upstream per wallet request. At 2,000 blocks per call, this covers all of
 * mainnet.
 */
export const MAX_PAGES = 1 << 15;
/** After a timeout or an unclassified error, eth_getLogs is retried with a smaller range, down to this many blocks. */
const MIN_GUESSED_BLOCKS = 1024;
/**
 * A failed eth_getLogs is retried with half the block range. After a timeout, the halved range is also divided by this
 * factor, since each further timeout would cost 30 s.
 */
const TIMEOUT_DIVISOR = 16;
/**
 * If an eth_getLogs call returns fewer logs than this, the next call may cover twice as many blocks. Most RPC providers
 * allow 10,000 logs per call.
 */
const FEW_LOGS = 2500;
/** Some providers silently truncate eth_getLogs results, so a log count that is a multiple of this is suspect. */
const TRUNCATION_MULTIPLE = 1000;

/**
 * Pages through one contract's logs with eth_getLogs. Each page is a block range aligned to a power of two. The page
 * size adapts to the upstream's limits and to the number of logs. Calls must not overlap.
 */
export class LogPages {
  private blocks = MAX_BLOCKS;
  private allowedBlocks = MAX_BLOCKS;

  constructor(
    private readonly upstream: Upstream,
    private readonly address: Hex,
  ) {}

  /**
   * Fetches the first page of logs in `range`, shrinking the page until the upstream accepts it.
   *
   * @param needed how many blocks the wallet's request still has to cover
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
        if (logs.length === 0 || logs.length % TRUNCATION_MULTIPLE !== 0 || sizeOf(page) === 1) {
          if (logs.length < FEW_LOGS && (page.last + 1) % (2 * this.blocks) === 0) {
            this.blocks = Math.min(2 * this.blocks, this.allowedBlocks);
          }
          return { last: page.last, logs };
        }
      } catch (error) {
        if (!mayBeTooLong(page, error)) {
          if (!isCausedBy(error, 'rateLimit')) {
            this.resetLimits();
          }
          const advice = `If the contract was deployed after block ${page.first}, add its block: ADDRESS@BLOCK in publicLogs.`;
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

  /**
   * Forgets the eth_getLogs range limit that was inferred from the upstream's errors. The errors may have come from an
   * outage, or the upstream may raise its limit.
   */
  private resetLimits(): void {
    this.allowedBlocks = this.blocks = MAX_BLOCKS;
  }

  private requireFewPages(needed: number): void {
    const allowed = this.allowedBlocks;
    if (Math.floor(needed / allowed) > MAX_PAGES) {
      this.resetLimits();
      throw failed(
        `The upstream searches fewer than ${2 * allowed} blocks at a time, too few for these logs. Use another one, ` +
          "or set the contract's deployment block: ADDRESS@BLOCK in publicLogs.",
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
