import type { BlockHeader } from '../../view/block-header.js';
import type { Block } from '../../read/account.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { Requests } from '../../view/headers.js';
import { requestLarge } from '../rpc/node-requests.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import { type Fields, isAbsent, quantity } from '../rpc/parameters.js';
import { type Clock, SYSTEM_CLOCK, within } from '../clock.js';
import { ALIGNED, missingBlockError } from './block-range.js';
import { BlobPrices } from './blob-prices.js';
import { HeaderJson } from './header-json.js';
import { VerifiedBlock } from './verified-block.js';
import { BlockReceipts } from './block-receipts.js';
import { Pacer, RANK } from './pacer.js';
import { SharedFetches } from './shared-fetches.js';
import {
  failureOf,
  isCausedBy,
  rateLimitTimeout,
  pauseMillisOf,
  refusalOf,
  upstreamError,
} from './upstream-failure.js';
import type { WaitingRequests } from './waiting-requests.js';

const DEADLINE_MILLIS = 30_000;
const FIRST_PAUSE_MILLIS = 250;
const MAX_PAUSE_MILLIS = 1000;
/** Maximum number of blocks by which the upstream is expected to lag the parties. */
const MAX_LAG_BLOCKS = 8;
const MAX_HEADERS = 8 * ALIGNED;
/**
 * Upper bound on the size of a block's receipts as JSON, per gas used. The worst case is a block of empty logs. Each
 * log takes about 365 bytes and costs 379 gas, or about 303 gas after the maximum refund (EIP-3529).
 */
const RECEIPT_BYTES_PER_GAS = 1.5;

interface Call {
  readonly rank: number;
  readonly method: string;
  readonly params: unknown[];
  /** Upper bound on the size of a valid response. Set for calls that may exceed the default response size limit. */
  readonly expectedBytes?: number;
}

/** A client for the upstream, whose blocks and receipts are verified before use. */
export class Upstream {
  readonly requests: WaitingRequests;
  private readonly pacer: Pacer;
  /** Caches fetched headers by number, so that a retried or overlapping range does not download them again. */
  private readonly headers = new Recent<number, BlockHeader>(MAX_HEADERS);
  private readonly fetchingHeaders = new SharedFetches<BlockHeader | undefined>();
  private newest = 0;

  /** @param timeoutMillis how long to wait for the upstream to get a block that the parties already have */
  constructor(
    private readonly node: Requests,
    readonly chainId: number,
    readonly clock: Clock = SYSTEM_CLOCK,
    private readonly timeoutMillis = 0,
  ) {
    this.pacer = new Pacer(clock);
    this.requests = this.pacer.requests;
  }

  /**
   * Records the chain head. A fetch of a block near the head gets priority, and is retried if the upstream does not
   * have the block yet.
   */
  setNewest({ number }: Block): void {
    this.newest = number;
  }

  /**
   * Returns whether a block is recent. Three consecutive aligned 64-block ranges count as recent, starting with the
   * range that contains block `head - 63`.
   */
  isRecent(number: number): boolean {
    const ranges = Math.floor(number / ALIGNED) - Math.floor((this.newest - ALIGNED + 1) / ALIGNED);
    return ranges >= 0 && ranges <= 2;
  }

  /** Calls the upstream, at the rate limiter's highest priority. The result is unverified: the caller must check it. */
  call(method: string, ...params: unknown[]): Promise<unknown> {
    return this.read({ rank: RANK.urgent, method, params });
  }

  /** Returns the upstream's unverified eth_getLogs result, which the caller must check. */
  logs(filter: Fields): Promise<unknown> {
    return this.read({ rank: RANK.old, method: 'eth_getLogs', params: [filter] });
  }

  /** Fetches a header by number. It may not be canonical: the caller must compare its hash with a trusted one. */
  headerAt(number: number): Promise<BlockHeader | undefined> {
    const call = { rank: this.rankOf(number), method: 'eth_getBlockByNumber', params: [quantity(number), false] };
    return this.fetchingHeaders.once(quantity(number), async () => {
      try {
        return this.headers.get(number) ?? this.keep(HeaderJson.parse(await this.read(call)));
      } catch (error) {
        // One pruned header must not fail the fetch of a whole block range. A caller that needs the pruned header asks
        // again by hash, and gets the error from that second call.
        if (isCausedBy(error, 'pruned')) {
          return undefined;
        }
        throw error;
      }
    });
  }

  /** Fetches and verifies the header with this hash; undefined if the upstream does not have it. */
  header(hash: Hex, retryIfNull = false): Promise<BlockHeader | undefined> {
    return this.fetchingHeaders.once(`${hash} ${retryIfNull}`, async () => {
      const known = [...this.headers].find(([, one]) => one.hash === hash);
      if (known !== undefined) {
        return known[1];
      }
      const sent = await this.find(
        { rank: RANK.urgent, method: 'eth_getBlockByHash', params: [hash, false] },
        retryIfNull,
      );
      const header = HeaderJson.parse(sent);
      if (!isAbsent(sent) && header?.hash !== hash) {
        throw unusable('a header', new RangeError('its hash is not the requested one'));
      }
      return this.keep(header);
    });
  }

  /** Throws unless the upstream has this block, or gets it before the timeout. */
  async requireBlock({ number, hash }: Block): Promise<void> {
    if ((await this.header(hash, true)) === undefined) {
      throw missingBlockError(number);
    }
  }

  /** Returns the number of the upstream's `finalized` block, if it has one. */
  async finalized(): Promise<number | undefined> {
    try {
      return HeaderJson.parse(await this.call('eth_getBlockByNumber', 'finalized', false))?.number;
    } catch (error) {
      // On a chain without finality, execution clients answer the `finalized` tag with an error.
      if (isCausedBy(error, 'behind', 'other')) {
        return undefined;
      }
      throw error;
    }
  }

  async block(header: BlockHeader): Promise<VerifiedBlock> {
    const { number, hash } = header;
    const rank = this.rankOf(number);
    const sent = await this.find({ rank, method: 'eth_getBlockByHash', params: [hash, true] }, rank === RANK.urgent);
    if (isAbsent(sent)) {
      throw rank === RANK.old ? upstreamError('pruned', `does not have block ${number}`) : missingBlockError(number);
    }
    return verified(`block ${number}`, () => VerifiedBlock.of(header, sent as Fields));
  }

  async receipts(block: VerifiedBlock): Promise<BlockReceipts> {
    const { number, hash, fields } = block.header;
    const rank = this.rankOf(number);
    const isNearHead = rank === RANK.urgent;
    const expectedBytes = Number(fields.gasUsed) * RECEIPT_BYTES_PER_GAS;
    const sent = await this.find({ rank, method: 'eth_getBlockReceipts', params: [hash], expectedBytes }, isNearHead);
    // Besu returns an empty array, not null, for receipts that it does not have.
    const areMissing = isAbsent(sent) || (Array.isArray(sent) && sent.length === 0 && !isNearHead);
    if (areMissing && block.transactions.length > 0) {
      throw upstreamError(isNearHead ? 'behind' : 'pruned', `does not have the receipts of block ${number}`);
    }
    return verified(`the receipts of block ${number}`, () =>
      BlockReceipts.of(block, sent ?? [], new BlobPrices(this.chainId)),
    );
  }

  /** Fails all queued and future calls to the upstream. */
  close(): void {
    this.pacer.close();
  }

  private rankOf(number: number): number {
    if (number > this.newest - MAX_LAG_BLOCKS) {
      return RANK.urgent;
    }
    return this.isRecent(number) ? RANK.recent : RANK.old;
  }

  private keep(header: BlockHeader | undefined): BlockHeader | undefined {
    if (header !== undefined) {
      this.headers.set(header.number, header);
    }
    return header;
  }

  /** Makes a JSON-RPC call. With `retryIfNull`, polls until the result is not null or the timeout expires. */
  private async find(call: Call, retryIfNull: boolean): Promise<unknown> {
    let left = retryIfNull ? this.timeoutMillis : 0;
    for (let pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
      const sent = await this.read(call);
      if (!isAbsent(sent) || left <= 0) {
        return sent;
      }
      await new Promise<void>((resolve) => void this.clock.after(pause, resolve));
      left -= pause;
    }
  }

  private async read({ rank, method, params, expectedBytes }: Call): Promise<unknown> {
    const { node, pacer } = this;
    const turn = pacer.newTurn(rank);
    for (let mayGo = await pacer.await(turn); mayGo;) {
      try {
        const asked = requestLarge(node, { method, params }, expectedBytes);
        const result: unknown = await within(DEADLINE_MILLIS, asked, () => new Error('timed out'));
        pacer.onCompleted(turn);
        return result;
      } catch (error) {
        const refusal = refusalOf(error);
        const failure = failureOf(method, refusal);
        if (failure !== 'rateLimit') {
          pacer.onCompleted(turn);
          throw upstreamError(failure, `failed at ${method}: ${refusal.words.replace(/\.$/, '')}`);
        }
        mayGo = await pacer.onRateLimited(turn, pauseMillisOf(refusal, this.clock.wallTime()));
      }
    }
    throw rateLimitTimeout();
  }
}

function verified<T>(what: string, verify: () => T): T {
  try {
    return verify();
  } catch (error) {
    throw unusable(what, error);
  }
}

function unusable(what: string, error: unknown): ProviderError {
  const why = error instanceof RangeError ? error.message : 'it is malformed';
  return failed(
    `The upstream sent ${what} in a form that cannot be verified: ${why}. Use another one; if the chain has forked,` +
      ' upgrade Morphogen.',
  );
}
