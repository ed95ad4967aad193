import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Recent } from '../../recent.js';
import { Turns } from '../../turns.js';
import type { BlockHeader } from '../../view/block-header.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import { ALIGNED, around, contains, forAll, lacksBlock, only, type Range, sizeOf } from './block-range.js';
import { MAX_PARTY_BLOCKS, MAX_SUFFIX, type PartyHistory } from './party-history.js';
import type { Upstream } from './upstream.js';

/** All that the parties keep, and room for those that come while they are walked. */
const MAX_HEADERS = MAX_PARTY_BLOCKS + 2048;
const MAX_NUMBERS = 1 << 16;
/** A year and a half of mainnet. */
const MAX_SKIPS = 1 << 16;
/** Up to here, a source of headers is not asked. */
const SHORT_WALK = 4 * ALIGNED;

type Link = Pick<Block, 'number' | 'hash'>;

/** Tells the hashes of old blocks, if the user trusts somebody who knows them. */
export interface Anchors {
  hashOf(number: number): Promise<Hex | undefined>;
}

/** Returns the error for history that cover traffic does not bring. */
export function notAtHand(what: string): ProviderError {
  return failed(
    `${what} With coverSeconds, no block is fetched for a request: at hand are those since 20 before the start, and the ` +
      'last 128 at most. A provider without it has more, and shows the parties when you ask.',
  );
}

/**
 * The headers of the chain that ends in a given block: each is taken only if its child names its hash. The newest come
 * from the parties, and older ones from the upstream.
 */
export class HeaderChain {
  private readonly byHash = new Recent<Hex, BlockHeader>(MAX_HEADERS);
  /** Outlasts the headers, so that the search for a hash is not repeated. */
  private readonly numbers = new Recent<Hex, number>(MAX_NUMBERS);
  /** Leads from the last block of an aligned range to that of the range before, so that a long way is walked once. */
  private readonly skips = new Recent<Hex, Hex>(MAX_SKIPS);
  private readonly fetching = new Turns(1);

  /** @param isCovered whether there is cover traffic, under which requests get only the headers and blocks that are followed */
  constructor(
    private readonly upstream: Upstream | undefined,
    private readonly anchors: Anchors,
    private readonly parties?: PartyHistory,
    readonly isCovered = false,
  ) {}

  /** Keeps a header, if there is one, and returns it. */
  add(header: BlockHeader | undefined): BlockHeader | undefined {
    if (header !== undefined) {
      this.byHash.set(header.hash, header);
      this.numbers.set(header.hash, header.number);
    }
    return header;
  }

  /** Returns a header that is at hand, whether its block is on the chain or not. */
  known(hash: Hex): BlockHeader | undefined {
    return this.byHash.get(hash);
  }

  /** Returns a block's header and those before it, newest first, as far as they are at hand. Asks nobody. */
  knownFrom(hash: Hex, maxCount: number): BlockHeader[] {
    const headers: BlockHeader[] = [];
    for (let at = this.known(hash); at !== undefined && headers.length < maxCount; at = this.known(at.parentHash)) {
      headers.push(at);
    }
    return headers;
  }

  /** Returns whether the headers at hand lead from a block to an earlier one. */
  links(later: Block, { number, hash, stateRoot }: Block): boolean {
    const reached = this.knownFrom(later.hash, later.number - number + 1).at(-1);
    return reached?.hash === hash && reached.number === number && reached.stateRoot === stateRoot;
  }

  /** Returns the header of a block of the window; nothing if neither the parties nor the upstream have it. */
  async find(hash: Hex): Promise<BlockHeader | undefined> {
    return this.known(hash) ?? this.add(await this.upstream?.header(hash, true));
  }

  /**
   * Returns the number of the block with a hash, which may be off the chain. Fetches aligned ranges of headers, back to
   * the one with that block or with the oldest: asking for the hash would point at the block.
   */
  async search(newest: Link, hash: Hex, oldest: number): Promise<number | undefined> {
    let at = newest;
    while (this.numbers.get(hash) === undefined && at.number >= oldest) {
      at = await this.endOfRangeBefore(at);
    }
    return this.numbers.get(hash);
  }

  /** Returns whether a block is within reach of a walk of this length, or of the source of headers. */
  async reaches(newest: Link, number: number, maxBlocks: number): Promise<boolean> {
    return newest.number - number <= maxBlocks || (await this.anchor(newest, number)) !== undefined;
  }

  async header(newest: Link, number: number): Promise<BlockHeader> {
    return (await this.headers(newest, only(number)))[0];
  }

  /** Returns the headers of blocks of the chain, oldest first. */
  async headers(newest: Link, range: Range): Promise<BlockHeader[]> {
    const found: BlockHeader[] = [];
    let at = (newest.number - range.last > SHORT_WALK ? await this.anchor(newest, range.last) : undefined) ?? newest;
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
      if (!this.isCovered && this.known(at.hash) === undefined && newest.number - at.number < MAX_SUFFIX) {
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

  /** Fetches the headers that are not at hand from this number on, as far as parties that serve blocks have them. */
  fetchFromParties(newest: Link, first: number): Promise<void> {
    return this.fetching.run(async () => {
      const oldest = this.knownFrom(newest.hash, newest.number - first + 1).at(-1);
      if (oldest !== undefined && oldest.number > Math.max(0, first) && this.parties?.chain().servesBlocks) {
        (await this.parties.ancestors(oldest, oldest.number - first)).forEach((header) => this.add(header));
      }
    });
  }

  /** Returns the number of a block whose header was at hand, on the chain or not. Asks nobody. */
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
      if (this.isCovered) {
        throw notAtHand(`The header of block ${number} is not at hand.`);
      }
      if (upstream === undefined) {
        throw failed(`The parties do not serve the header of block ${number}. Set 'upstream'.`);
      }
      const range = around(number, number);
      const numbers = Array.from({ length: sizeOf(range) }, (_, i) => range.first + i);
      await forAll(numbers, async (one) => this.add(await upstream.headerAt(one)));
      // The upstream may be on another branch, and still have this one.
      header = this.known(hash) ?? this.add(await upstream.header(hash));
    }
    if (header?.number !== number) {
      throw lacksBlock(number);
    }
    return header;
  }
}
