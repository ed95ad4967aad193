import type { Block } from '../../read/account.js';
import { Turns } from '../../turns.js';
import { AnswerSize } from '../blocks/answer-size.js';
import { ALIGNED, type Range, sizeOf } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Json } from '../blocks/rlp-shape.js';
import type { Upstream } from '../blocks/upstream.js';
import { isCausedBy, upstreamError } from '../blocks/upstream-failure.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import type { HistoryLimits } from './history-limits.js';
import { between, endOf, LogCache, MAX_CACHE_BYTES, type Page, SECTION_BLOCKS, startOf } from './log-cache.js';
import type { LogContract } from './log-contract.js';
import type { LogFilter } from './log-filter.js';
import { LogPages, MAX_PAGES } from './log-pages.js';
import { bytesOfLogs, compareLogs, type PublicLog, publicLogOf } from './public-log.js';

/** Logs less than this many blocks deep are never cached, even if the upstream calls their blocks finalized. */
const MIN_DEPTH = 2 * ALIGNED;
/** Maximum size of an eth_getLogs response, about 100,000 logs. */
const MAX_ANSWER_BYTES = MAX_CACHE_BYTES / 2;

/** The progress of one eth_getLogs request across its pages. */
interface Search {
  readonly latest: Block;
  readonly lastCacheable: number;
  readonly found: PublicLog[][];
  readonly timeoutBefore: Error | undefined;
  finalized?: number;
  bytes: number;
  fetched: number;
}

/**
 * Answers long-range eth_getLogs requests with unverified logs from the upstream, for contracts where the user has
 * allowed that. The upstream sees only the address and coarse block ranges; topics and exact bounds are applied
 * locally.
 */
export class PublicLogs {
  private readonly cache = new LogCache();
  /** Each search can hold as many logs as the cache. */
  private readonly searches = new Turns(2);
  /**
   * Serializes eth_getLogs calls to the upstream. If two requests need the same logs, the second finds the logs in the
   * cache.
   */
  private readonly fetching = new Turns(1);
  private readonly pages: ReadonlyMap<LogContract, LogPages>;
  /**
   * The error from the last eth_getLogs call that timed out at the upstream. Requests queued behind that call fail with
   * the same error, so that the wallet's retries do not pile up.
   */
  private lastTimeout: Error | undefined;

  constructor(
    private readonly upstream: Upstream,
    private readonly chain: HeaderChain,
    private readonly limits: HistoryLimits,
  ) {
    this.pages = new Map(limits.publicLogs.map((one) => [one, new LogPages(upstream, one.address)]));
  }

  /**
   * Returns whether to answer eth_getLogs with the upstream's unverified logs: the user has allowed that for all of the
   * filter's contracts, and the range is too long or too old to search in verified blocks.
   */
  shouldAnswer(filter: LogFilter, range: Range, latest: Block): boolean {
    const { size } = filter.addresses;
    const reach = Math.max(sizeOf(range), latest.number - range.first);
    return size > 0 && this.contractsOf(filter).length === size && reach > this.limits.searchBlocks;
  }

  /**
   * Answers eth_getLogs by fetching all logs of the filter's contracts and filtering locally, so the upstream never
   * sees the requested topics.
   *
   * @param cached returns those verified blocks of the range that take no fetch
   */
  async logs(filter: LogFilter, range: Range, latest: Block, cached: () => BlockReceipts[]): Promise<Json[]> {
    this.cache.forgetIfBeyond(latest.number);
    const lastCacheable = Math.floor((latest.number - MIN_DEPTH) / ALIGNED) * ALIGNED - 1;
    const search: Search = { latest, lastCacheable, found: [], timeoutBefore: this.lastTimeout, bytes: 0, fetched: 0 };
    await this.searches.run(async () => {
      for (const contract of this.contractsOf(filter)) {
        await this.collect(search, contract, range);
      }
    });
    // Verified blocks overrule the upstream, which could mark a user of a shielded pool by hiding the newest deposits.
    // Only cached ones are taken, since a fetch would show the parties that the pool is used.
    const verified = cached();
    const overruled = new Set(verified.map(({ header }) => header.number));
    const size = new AnswerSize();
    const wanted = search.found
      .flat()
      .filter(({ number, json }) => !overruled.has(number) && filter.matches(JSON.parse(json)))
      .concat(verified.flatMap((block) => filter.select(block, size)).map(publicLogOf));
    if (bytesOfLogs(wanted) > MAX_ANSWER_BYTES) {
      throw tooMany(MAX_ANSWER_BYTES);
    }
    return wanted.sort(compareLogs).map(({ json }): Json => JSON.parse(json));
  }

  private contractsOf({ addresses }: LogFilter): LogContract[] {
    return this.limits.publicLogs.filter(({ address }) => addresses.has(address));
  }

  private async collect(search: Search, contract: LogContract, range: Range): Promise<void> {
    const limit = range.last > search.lastCacheable ? search.latest.number : search.lastCacheable;
    const end = Math.min(endOf(range.last), limit);
    for (let at = startOf(contract, range.first); at <= end;) {
      const rest = { first: at, last: limit };
      const page =
        this.cache.from(contract, at) ??
        (await this.fetching.run(
          async () =>
            this.cache.from(contract, rest.first) ??
            this.sharingTimeouts(search, () => this.fetch(search, contract, rest, end)),
        ));
      // Reject a request whose logs do not fit in the cache. Retries after a timeout resume from the cached logs, so a
      // request that overflows the cache might never complete.
      search.bytes += bytesOfLogs(between(page, at, end));
      if (search.bytes > MAX_CACHE_BYTES) {
        throw tooMany(MAX_CACHE_BYTES);
      }
      search.found.push(between(page, range.first, range.last));
      at = page.last + 1;
    }
  }

  private async sharingTimeouts(search: Search, fetch: () => Promise<Page>): Promise<Page> {
    if (this.lastTimeout && this.lastTimeout !== search.timeoutBefore) {
      throw this.lastTimeout;
    }
    try {
      return await fetch();
    } catch (error) {
      if (isCausedBy(error, 'timeout')) {
        this.lastTimeout = error as Error;
      }
      throw error;
    }
  }

  private async fetch(search: Search, contract: LogContract, range: Range, end: number): Promise<Page> {
    const { latest, lastCacheable } = search;
    if (++search.fetched > MAX_PAGES) {
      throw upstreamError('other', `needs more than ${MAX_PAGES} pages for these logs`);
    }
    if (search.finalized === undefined) {
      // A lagging upstream would silently omit the logs of the blocks that it lacks.
      await this.upstream.requireBlock(latest);
      search.finalized = (await this.upstream.finalized()) ?? lastCacheable;
    }
    const page = await this.pages.get(contract)!.first(this.uncachedPrefix(contract, range), end - range.first + 1);
    const hashes = new Map(this.chain.cachedAncestry(latest.hash, MIN_DEPTH).map(({ number, hash }) => [number, hash]));
    if (page.logs.some(({ number, blockHash }) => (hashes.get(number) ?? blockHash) !== blockHash)) {
      throw upstreamError('other', "has sent logs from a different branch than the parties'");
    }
    this.cache.add(contract, { first: range.first, last: Math.min(page.last, lastCacheable, search.finalized) }, page);
    return page;
  }

  private uncachedPrefix(contract: LogContract, range: Range): Range {
    let last = endOf(range.first);
    while (last < range.last && this.cache.from(contract, last + 1) === undefined) {
      last += SECTION_BLOCKS;
    }
    return { first: range.first, last: Math.min(last, range.last) };
  }
}

function tooMany(maxBytes: number): ProviderError {
  return failed(
    `query returned more than ${maxBytes >> 20} MiB of logs. Ask for several ranges; they are fetched in sections of ` +
      `${SECTION_BLOCKS} blocks.`,
  );
}
