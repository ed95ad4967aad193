import type { BlockHeader } from '../../view/block-header.js';
import type { Block } from '../../read/account.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { Requests } from '../../view/headers.js';
import { requestLarge } from '../rpc/node-requests.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import { type Fields, isAbsent, quantity } from '../rpc/parameters.js';
import { type Clock, SYSTEM_CLOCK, within } from '../clock.js';
import { ALIGNED, lacksBlock } from './block-range.js';
import { BlobPrices } from './blob-prices.js';
import { HeaderJson } from './header-json.js';
import { VerifiedBlock } from './verified-block.js';
import { BlockReceipts } from './block-receipts.js';
import { Pacer, RANK } from './pacer.js';
import { SharedFetches } from './shared-fetches.js';
import { failureOf, isCausedBy, late, pauseMillisOf, refusalOf, upstreamError } from './upstream-failure.js';
import type { WaitingRequests } from './waiting-requests.js';

const DEADLINE_MILLIS = 30_000;
const FIRST_PAUSE_MILLIS = 250;
const MAX_PAUSE_MILLIS = 1000;
/** The parties may have so many blocks first. */
const NEAR_HEAD = 8;
const MAX_HEADERS = 8 * ALIGNED;
/** An empty log costs 379 gas and takes some 365 bytes of JSON, and a fifth of the gas may be refunded (EIP-3529). */
const RECEIPT_BYTES_PER_GAS = 1.5;

interface Call {
  readonly rank: number;
  readonly method: string;
  readonly params: unknown[];
  /** How long an honest reply can be, if that is known and may exceed the usual limit. */
  readonly expectedBytes?: number;
}

/** The execution client that has blocks and receipts. Nothing that it sends is believed. */
export class Upstream {
  readonly requests: WaitingRequests;
  private readonly pacer: Pacer;
  /** So that a range of headers that has failed in part, or that two want, is not fetched again. */
  private readonly headers = new Recent<number, BlockHeader>(MAX_HEADERS);
  private readonly fetchingHeaders = new SharedFetches<BlockHeader | undefined>();
  private newest = 0;

  /** @param timeoutMillis how long to wait for a block that the parties have first */
  constructor(
    private readonly node: Requests,
    readonly chainId: number,
    readonly clock: Clock = SYSTEM_CLOCK,
    private readonly timeoutMillis = 0,
  ) {
    this.pacer = new Pacer(clock);
    this.requests = this.pacer.requests;
  }

  /** Says where the chain ends. That decides which calls go first, and which blocks are waited for. */
  setNewest({ number }: Block): void {
    this.newest = number;
  }

  /** Returns whether a block is in an aligned range that may still be followed. */
  isNew(number: number): boolean {
    const ranges = Math.floor(number / ALIGNED) - Math.floor((this.newest - ALIGNED + 1) / ALIGNED);
    return ranges >= 0 && ranges <= 2;
  }

  /** Returns a result that the caller must check. The call goes before those for older blocks. */
  call(method: string, ...params: unknown[]): Promise<unknown> {
    return this.read({ rank: RANK.urgent, method, params });
  }

  /** Returns the result of eth_getLogs, which the caller must check. */
  logs(filter: Fields): Promise<unknown> {
    return this.read({ rank: RANK.old, method: 'eth_getLogs', params: [filter] });
  }

  /** Returns what the node says is the header with this number. Only its hash can tell whether it is. */
  headerAt(number: number): Promise<BlockHeader | undefined> {
    const call = { rank: this.rankOf(number), method: 'eth_getBlockByNumber', params: [quantity(number), false] };
    return this.fetchingHeaders.once(quantity(number), async () => {
      try {
        return this.headers.get(number) ?? this.keep(HeaderJson.parse(await this.read(call)));
      } catch (error) {
        // Newer headers of the range may be there. Who needs this one asks by its hash, and hears why.
        if (isCausedBy(error, 'pruned')) {
          return undefined;
        }
        throw error;
      }
    });
  }

  /** Returns the header with this hash; nothing if the node says that there is none. */
  header(hash: Hex, mayCome = false): Promise<BlockHeader | undefined> {
    return this.fetchingHeaders.once(`${hash} ${mayCome}`, async () => {
      const known = [...this.headers].find(([, one]) => one.hash === hash);
      if (known !== undefined) {
        return known[1];
      }
      const sent = await this.find({ rank: RANK.urgent, method: 'eth_getBlockByHash', params: [hash, false] }, mayCome);
      const header = HeaderJson.parse(sent);
      if (!isAbsent(sent) && header?.hash !== hash) {
        throw unusable('a header', new RangeError('it has another hash than was asked for'));
      }
      return this.keep(header);
    });
  }

  /** Fails unless the node has the parties' latest block, or gets it soon. */
  async requireBlock({ number, hash }: Block): Promise<void> {
    if ((await this.header(hash, true)) === undefined) {
      throw lacksBlock(number);
    }
  }

  /** Returns the number of the block that the node calls finalized, if it names one. */
  async finalized(): Promise<number | undefined> {
    try {
      return HeaderJson.parse(await this.call('eth_getBlockByNumber', 'finalized', false))?.number;
    } catch (error) {
      // On a chain without finality, nodes answer with an error.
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
      throw rank === RANK.old ? upstreamError('pruned', `does not have block ${number}`) : lacksBlock(number);
    }
    return verified(`block ${number}`, () => VerifiedBlock.of(header, sent as Fields));
  }

  async receipts(block: VerifiedBlock): Promise<BlockReceipts> {
    const { number, hash, fields } = block.header;
    const rank = this.rankOf(number);
    const isNearHead = rank === RANK.urgent;
    const expectedBytes = Number(fields.gasUsed) * RECEIPT_BYTES_PER_GAS;
    const sent = await this.find({ rank, method: 'eth_getBlockReceipts', params: [hash], expectedBytes }, isNearHead);
    // Besu answers with an empty list for receipts that it lacks.
    const areMissing = isAbsent(sent) || (Array.isArray(sent) && sent.length === 0 && !isNearHead);
    if (areMissing && block.transactions.length > 0) {
      throw upstreamError(isNearHead ? 'behind' : 'pruned', `does not have the receipts of block ${number}`);
    }
    return verified(`the receipts of block ${number}`, () =>
      BlockReceipts.of(block, sent ?? [], new BlobPrices(this.chainId)),
    );
  }

  /** Gives up the calls that wait, and all later ones. */
  close(): void {
    this.pacer.close();
  }

  private rankOf(number: number): number {
    if (number > this.newest - NEAR_HEAD) {
      return RANK.urgent;
    }
    return this.isNew(number) ? RANK.recent : RANK.old;
  }

  private keep(header: BlockHeader | undefined): BlockHeader | undefined {
    if (header !== undefined) {
      this.headers.set(header.number, header);
    }
    return header;
  }

  /** Asks again for a while if the result is null and may still come. */
  private async find(call: Call, mayCome: boolean): Promise<unknown> {
    let left = mayCome ? this.timeoutMillis : 0;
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
        pacer.ended(turn);
        return result;
      } catch (error) {
        const refusal = refusalOf(error);
        const failure = failureOf(method, refusal);
        if (failure !== 'rateLimit') {
          pacer.ended(turn);
          throw upstreamError(failure, `failed at ${method}: ${refusal.words.replace(/\.$/, '')}`);
        }
        mayGo = await pacer.refused(turn, pauseMillisOf(refusal, this.clock.wallTime()));
      }
    }
    throw late();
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
    `The upstream sent ${what} in a form that cannot be verified: ${why}. Name another one; if the chain has had a ` +
      'fork, upgrade Morphogen.',
  );
}
