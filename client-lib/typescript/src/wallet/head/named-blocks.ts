import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { contradicted } from '../../view/headers.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { PartyHistory } from '../blocks/party-history.js';
import type { Upstream } from '../blocks/upstream.js';
import { type BlockName, type BlockTag, isHash } from '../rpc/block-name.js';
import { failed } from '../rpc/rpc-error.js';
import type { ChainHead } from './chain-head.js';
import type { ChosenBlock } from './chosen-block.js';
import { COVER_TICKS } from './freshness.js';
import { type Head, isSame } from './head.js';
import type { HeaderTrust } from './header-trust.js';

/** A caller may know so many blocks before the parties do. */
const MAX_AHEAD = 64;

/** Finds the blocks that callers name. A named block is that block or an error. */
export class NamedBlocks {
  constructor(
    readonly head: ChainHead,
    readonly trust: HeaderTrust,
    readonly chain: HeaderChain,
    readonly parties: PartyHistory,
    readonly upstream: Upstream | undefined,
  ) {}

  /** Returns a block whose state both parties answer for. Waits a while for one that they may get soon. */
  async withState(name: BlockName): Promise<ChosenBlock> {
    if (name === 'latest') {
      return this.head.latestToRead();
    }
    if (typeof name === 'number') {
      const isSettled = (newest: number): boolean => newest >= name || newest + MAX_AHEAD < name;
      const now = await this.head.await((window) => isSettled(window[window.length - 1].number));
      const block = await this.among(now, ({ number }) => number === name, `header not found: block ${name}`);
      await this.trust.requireNumber(block, () => this.chain.find(block.hash));
      return { block, staleness: this.head.refutation(now) };
    }
    if (isHash(name)) {
      const isIt = ({ hash }: Block): boolean => hash === name;
      const now = await this.head.await((window) => window.some(isIt) || this.isBefore(name, window[0]));
      const block = await this.among(now, isIt, 'header for hash not found: the block');
      return { block, staleness: this.head.refutation(now) };
    }
    const { block: latest, staleness } = await this.head.latestToRead();
    const number = await this.number(name, latest);
    const now = await this.head.await(() => true);
    return { block: await this.among(now, (one) => one.number === number, `The ${name} block, ${number},`), staleness };
  }

  /**
   * Returns the number of the block with a tag. Finality cannot be proved here: it is the word of the source of headers, or
   * else of both parties, or else of the upstream.
   */
  async number(tag: BlockTag, latest: Block): Promise<number> {
    if (tag === 'latest') {
      return latest.number;
    }
    const number = Number((await this.tagged(tag))?.number);
    if (!Number.isSafeInteger(number) || number < 0) {
      throw failed(`${tag} block not found`);
    }
    return Math.min(number, latest.number);
  }

  /** Returns a block's header, or fails with the reason why there is none. */
  async header(block: Block): Promise<BlockHeader> {
    const header = await this.chain.find(block.hash);
    if (header === undefined) {
      throw failed(
        `Calls and blocks need the header of block ${block.number}, and the parties do not serve it: they run an earlier ` +
          `release, or have no execution client. ${this.upstream ? 'The upstream lacks it too.' : "Set 'upstream'."}`,
      );
    }
    if (!isSame(header, block)) {
      throw contradicted(block.number);
    }
    return header;
  }

  private isBefore(hash: Hex, oldest: Block): boolean {
    return (this.chain.known(hash)?.number ?? Infinity) < oldest.number;
  }

  private async among({ window, latest }: Head, isIt: (block: Block) => boolean, what: string): Promise<Block> {
    const block = window.find(isIt);
    if (block === undefined) {
      throw failed(
        this.chain.isCovered
          ? `${what} is not at hand. With coverSeconds, the latest block moves every ${COVER_TICKS} ticks, and is ` +
              `${latest.number} now: ask for "latest".`
          : `${what} is outside the parties' window. The state of blocks ${window[0].number} to ${latest.number} can be read.`,
      );
    }
    await this.trust.requireAncestor(block, latest, this.chain);
    return block;
  }

  private async tagged(tag: 'safe' | 'finalized'): Promise<{ readonly number?: unknown } | null | undefined> {
    if (this.trust.hasNode) {
      return this.trust.tagged(tag);
    }
    const number = this.parties.chain()[tag];
    if (number !== undefined) {
      return { number };
    }
    if (this.upstream === undefined) {
      throw failed(`Not both parties tell which block is ${tag}. Set 'upstream'.`);
    }
    return (await this.upstream.call('eth_getBlockByNumber', tag, false)) as object | null;
  }
}
