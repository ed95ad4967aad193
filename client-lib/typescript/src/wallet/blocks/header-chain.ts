import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Recent } from '../../recent.js';
import { Turns } from '../../turns.js';
import type { BlockHeader } from '../../view/block-header.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import { ALIGNED, around, contains, forAll, missingBlockError, only, type Range, sizeOf } from './block-range.js';
import { MAX_PARTY_BLOCKS, MAX_SUFFIX, type PartyHistory } from './party-history.js';
import type { Upstream } from './upstream.js';

/** Header cache size: all blocks that the parties store, plus room for new ones that arrive during a search. */
const MAX_HEADERS = MAX_PARTY_BLOCKS + 2048;
const MAX_NUMBERS = 1 << 16;
/**
 * Maximum number of cached skip pointers (from a block's hash to the hash 64 blocks earlier). Enough for a year and a
 * half of mainnet blocks.
 */
const MAX_SKIPS = 1 << 16;
/**
 * Blocks up to this far behind the head are verified by following parent hashes from the head. For an older block, the
 * walk starts at a nearby block hash (an anchor) from the user's light client or node.
 */
const MAX_UNANCHORED_DEPTH = 4 * ALIGNED;

type Link = Pick<Block, 'number' | 'hash'>;

/** Supplies trusted hashes of old blocks, from which headers can be verified without walking back from the head. */
export interface Anchors {
  hashOf(number: number): Promise<Hex | undefined>;
}

/**
 * Returns the error for an uncached block under cover traffic. Fetching the block on demand would show the parties that
 * the user is active.
 */
export function notCachedError(what: string): ProviderError {
  return failed(
    `${what} With coverSeconds, blocks are not fetched on demand: the cache has at most the last 128, from shortly before startup.` +
      ' A provider without it has more, but shows the parties when you ask.',
  );
}

/**
 * Fetches and caches block headers, verifying each by the parentHash links from a given head block. Recent headers come
 * from the parties, older ones from the upstream.
 */
export class HeaderChain {
  private readonly byHash = new Recent<Hex, BlockHeader>(MAX_HEADERS);
  /** Block numbers by hash. Entries outlive the cached headers, so a search by block hash need not be repeated. */
  private readonly numbers = new Recent<Hex, number>(MAX_NUMBERS);
  /**
   * Skip pointers: maps the hash of every 64th block to the hash 64 blocks earlier. A repeated walk back through the
   * chain can then jump 64 blocks at a time.
   */
  private readonly skips = new Recent<Hex, Hex>(MAX_SKIPS);
  private readonly fetching = new Turns(1);

  /**
   * @param hasCoverTraffic whether the wallet sends cover traffic. If so, JSON-RPC requests get only prefetched headers
   *   and blocks, since a fetch on demand would show the parties that the user is active
   */
  constructor(
    private readonly upstream: Upstream | undefined,
    private readonly anchors: Anchors,
    private readonly parties?: PartyHistory,
    readonly hasCoverTraffic = false,
  ) {}

  /** Caches the header, if defined, and returns it. */
  add(header: BlockHeader | undefined): BlockHeader | undefined {
    if (header !== undefined) {
      this.byHash.set(header.hash, header);
      this.numbers.set(header.hash, header.number);
    }
    return header;
  }

  /** Returns the cached header with this hash, canonical or not. */
  known(hash: Hex): BlockHeader | undefined {
    return this.byHash.get(hash);
  }

  /** Returns the cached headers of a block and its ancestors, newest first, up to the first cache miss. */
  cachedAncestry(hash: Hex, maxCount: number): BlockHeader[] {
    const headers: BlockHeader[] = [];
    for (let at = this.known(hash); at !== undefined && headers.length < maxCount; at = this.known(at.parentHash)) {
      headers.push(at);
    }
    return headers;
  }

  /** Returns whether cached headers prove that block `later` equals or descends from the other block. */
  descendsFrom(later: Block, { number, hash, stateRoot }: Block): boolean {
    const reached = this.cachedAncestry(later.hash, later.number - number + 1).at(-1);
    return reached?.hash === hash && reached.number === number && reached.stateRoot === stateRoot;
  }

  /** Returns a recent block's header from the cache, or else from the upstream; undefined if neither has it. */
  async find(hash: Hex): Promise<BlockHeader | undefined> {
    return this.known(hash) ?? this.add(await this.upstream?.header(hash, true));
  }

  /**
   * Returns the number of the block with this hash, canonical or not. A request by hash would show the upstream which
   * block the user wants. The search therefore fetches headers backwards, 64 at a time, and stops at a match or at
   * block `oldest`.
   */
  async search(newest: Link, hash: Hex, oldest: number): Promise<number | undefined> {
    let at = newest;
    while (this.numbers.get(hash) === undefined && at.number >= oldest) {
      at = await this.endOfRangeBefore(at);
    }
    return this.numbers.get(hash);
  }

  /**
   * Returns whether block `number` can be verified through parent hashes. The block must be at most `maxBlocks` behind
   * the head, unless the user's light client or node supplies the hash of a nearby descendant.
   */
  async reaches(newest: Link, number: number, maxBlocks: number): Promise<boolean> {
    return newest.number - number <= maxBlocks || (await this.anchor(newest, number)) !== undefined;
  }

  async header(newest: Link, number: number): Promise<BlockHeader> {
    return (await this.headers(newest, only(number)))[0];
  }

  /** Returns the headers in `range`, oldest first, taking `newest` as the chain head. */
  async headers(newest: Link, range: Range): Promise<BlockHeader[]> {
    const found: BlockHeader[] = [];
    let at =
      (newest.number - range.last > MAX_UNANCHORED_DEPTH ? await this.anchor(newest, range.last) : undefined) ?? newest;
    let rangeEnd = at;
    while (at.number >= range.first) {
      if ((at.number + 1) % ALIGNED === 0) {
        if (rangeEnd.number === at.number + ALIGNED) {
          this.skips.set(rangeEnd.hash, at.hash);
        }
        rangeEnd = at;
      }
      const skip = this.skips.get(at.hash);
      if (skip !== undefined && at.number - ALIGNED >= range.last) {
        at = { number: at.number - ALIGNED, hash: skip };
        continue;
      }
      if (!this.hasCoverTraffic && this.known(at.hash) === undefined && newest.number - at.number < MAX_SUFFIX) {
        await this.fetchFromParties(newest, newest.number - MAX_SUFFIX + 1);
      }
      const header = await this.fetch(at);
      if (contains(range, at.number)) {
        found.unshift(header);
      }
      at = { number: at.number - 1, hash: header.parentHash };
    }
    return found;
  }

  /**
   * Fetches the uncached headers back to block `first` from the parties. Stops at the first header that the parties
   * lack.
   */
  fetchFromParties(newest: Link, first: number): Promise<void> {
    return this.fetching.run(async () => {
      const oldest = this.cachedAncestry(newest.hash, newest.number - first + 1).at(-1);
      if (oldest !== undefined && oldest.number > Math.max(0, first) && this.parties?.chain().servesBlocks) {
        (await this.parties.ancestors(oldest, oldest.number - first)).forEach((header) => this.add(header));
      }
    });
  }

  /** Returns the number of a previously seen block, canonical or not. Makes no network request. */
  numberOf(hash: Hex): number | undefined {
    return this.numbers.get(hash);
  }

  private async anchor(newest: Link, number: number): Promise<Link | undefined> {
    const { last } = around(number, newest.number);
    const hash = await this.anchors.hashOf(last);
    return hash && { number: last, hash };
  }

  private async endOfRangeBefore(from: Link): Promise<Link> {
    const end = around(from.number, from.number).first - 1;
    const skip = this.skips.get(from.hash);
    if (skip !== undefined) {
      return { number: end, hash: skip };
    }
    let at = from;
    while (at.number > end) {
      at = { number: at.number - 1, hash: (await this.fetch(at)).parentHash };
    }
    if (from.number - end === ALIGNED) {
      this.skips.set(from.hash, at.hash);
    }
    return at;
  }

  private async fetch({ number, hash }: Link): Promise<BlockHeader> {
    const { upstream } = this;
    let header = this.known(hash);
    if (header === undefined) {
      if (this.hasCoverTraffic) {
        throw notCachedError(`The header of block ${number} is not cached.`);
      }
      if (upstream === undefined) {
        throw failed(`The parties do not serve the header of block ${number}. Set 'upstream'.`);
      }
      const range = around(number, number);
      const numbers = Array.from({ length: sizeOf(range) }, (_, i) => range.first + i);
      await forAll(numbers, async (one) => this.add(await upstream.headerAt(one)));
      // An upstream on another fork returns a different block for this number, so fall back to the hash.
      header = this.known(hash) ?? this.add(await upstream.header(hash));
    }
    if (header?.number !== number) {
      throw missingBlockError(number);
    }
    return header;
  }
}
