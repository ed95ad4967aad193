import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { contradicted, type Vouching } from '../../view/headers.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import { failed } from '../rpc/rpc-error.js';
import { quantity } from '../rpc/parameters.js';
import { ALIGNED, around, contains, only, type Range, sizeOf } from './block-range.js';
import { forAll, lacksBlock, type Upstream } from './upstream.js';

const MAX_SKIPS = 1 << 16;
/** Up to here, a source of headers is not asked. */
const SHORT_WALK = 4 * ALIGNED;

type Link = Pick<Block, 'number' | 'hash'>;

/** The headers of the chain that ends in a given block: each is taken only if its child names its hash. */
export class HeaderChain {
  /** Leads from the last block of an aligned range to that of the range before, so that a long way is walked once. */
  private readonly skips = new Recent<Hex, Hex>(MAX_SKIPS);

  constructor(
    readonly known: Recent<Hex, BlockHeader>,
    private readonly upstream: Upstream | undefined,
    private readonly source: Pick<Vouching, 'block'>,
  ) {}

  /** Returns a block's header and those before it, newest first, as far as they are at hand. Asks nobody. */
  knownFrom(hash: Hex, most: number): BlockHeader[] {
    const headers: BlockHeader[] = [];
    for (let at = this.known.get(hash); at !== undefined && headers.length < most; at = this.known.get(at.parentHash)) {
      headers.push(at);
    }
    return headers;
  }

  /** Returns the header of a block of the window, or fails with the reason why there is none. */
  async headerOf({ number, hash, stateRoot }: Block): Promise<BlockHeader> {
    const header = this.known.get(hash) ?? this.keep(await this.upstream?.header(hash, true));
    if (header === undefined) {
      throw failed(
        `Calls and blocks need the header of block ${number}, and the parties do not serve it: they run an earlier ` +
          `release, or have no execution client. ${this.upstream ? 'The upstream lacks it too.' : "Set 'upstream'."}`,
      );
    }
    if (header.number !== number || header.stateRoot !== stateRoot) {
      throw contradicted(number);
    }
    return header;
  }

  /** Returns whether a block is within reach of a walk of this length, or of the source of headers. */
  async reaches(newest: Link, number: number, mostBlocks: number): Promise<boolean> {
    return newest.number - number <= mostBlocks || (await this.anchor(newest, number)) !== undefined;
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
      const header = await this.fetch(at);
      if (contains(range, at.number)) {
        found.unshift(header);
      }
      at = { number: at.number - 1, hash: header.parentHash };
    }
    return found;
  }

  private anchor(newest: Link, number: number): Promise<Link | undefined> {
    return this.source.block(quantity(around(number, newest.number).last));
  }

  private async fetch({ number, hash }: Link): Promise<BlockHeader> {
    const { upstream } = this;
    let header = this.known.get(hash);
    if (header === undefined) {
      if (upstream === undefined) {
        throw failed(`The parties do not serve the header of block ${number}. Set 'upstream'.`);
      }
      const range = around(number, number);
      const numbers = Array.from({ length: sizeOf(range) }, (_, i) => range.first + i);
      await forAll(numbers, async (one) => this.keep(await upstream.headerAt(one)));
      // The upstream may be on another branch, and still have this one.
      header = this.known.get(hash) ?? this.keep(await upstream.header(hash));
    }
    if (header?.number !== number) {
      throw lacksBlock(number);
    }
    return header;
  }

  private keep(header: BlockHeader | undefined): BlockHeader | undefined {
    if (header !== undefined) {
      this.known.set(header.hash, header);
    }
    return header;
  }
}
