import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { contradicted } from '../../view/headers.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { MAX_SUFFIX, type PartyHistory } from '../blocks/party-history.js';
import type { Upstream } from '../blocks/upstream.js';
import { type BlockName, type BlockTag, isHash } from '../rpc/block-name.js';
import { failed } from '../rpc/rpc-error.js';
import type { ChainHead } from './chain-head.js';
import type { ChosenBlock } from './chosen-block.js';
import { type Head, isSame } from './head.js';
import type { HeaderTrust } from './header-trust.js';

/** A request for a future block waits if that block is at most this far past the head, and otherwise fails at once. */
const MAX_AHEAD = 64;

/**
 * Resolves JSON-RPC block parameters (tag, number or hash). An unavailable block is an error, never replaced by
 * another.
 */
export class NamedBlocks {
  constructor(
    readonly head: ChainHead,
    readonly trust: HeaderTrust,
    readonly chain: HeaderChain,
    readonly parties: PartyHistory,
    readonly upstream: Upstream | undefined,
  ) {}

  /**
   * Resolves a block parameter to a block whose state both parties serve. Waits briefly for a block that may be about
   * to reach the parties.
   */
  async withState(name: BlockName): Promise<ChosenBlock> {
    if (name === 'latest') {
      return this.head.latestToRead();
    }
    if (typeof name === 'number') {
      const isSettled = (newest: number): boolean => newest >= name || newest + MAX_AHEAD < name;
      const now = await this.head.await((window) => isSettled(window[window.length - 1].number));
      const block = await this.findInWindow(now, ({ number }) => number === name, `header not found: block ${name}`);
      await this.trust.requireNumber(block, () => this.chain.find(block.hash));
      return { block, staleness: this.head.conflictReason(now) };
    }
    if (isHash(name)) {
      const matches = ({ hash }: Block): boolean => hash === name;
      const now = await this.head.await((window) => window.some(matches) || this.isShortlyBefore(name, window));
      const block = await this.findInWindow(now, matches, 'header for hash not found: the block');
      return { block, staleness: this.head.conflictReason(now) };
    }
    const { block: latest, staleness } = await this.head.latestToRead();
    const number = await this.number(name, latest);
    const now = await this.head.await(() => true);
    return {
      block: await this.findInWindow(now, (one) => one.number === number, `The ${name} block, ${number},`),
      staleness,
    };
  }

  /**
   * Resolves a block tag to a number. Finality cannot be proved here, so `safe` and `finalized` are taken on trust:
   * from the user's light client or execution client, else from both parties, else from the upstream.
   */
  async number(tag: BlockTag, latest: Block): Promise<number> {
    if (tag === 'latest') {
      return latest.number;
    }
    const number = this.head.tags.pinned(tag, latest) ?? Number((await this.tagged(tag))?.number);
    if (!Number.isSafeInteger(number) || number < 0) {
      throw failed(`${tag} block not found`);
    }
    this.head.tags.record(tag, latest, number);
    return Math.min(number, latest.number);
  }

  /** Returns a block's header, or fails with the reason why there is none. */
  async header(block: Block): Promise<BlockHeader> {
    const header = await this.chain.find(block.hash);
    if (header === undefined) {
      throw failed(
        `Calls and blocks need the header of block ${block.number}, and the parties do not serve it: they may have ` +
          `no execution client. ${this.upstream ? 'The upstream lacks it too.' : "Set 'upstream'."}`,
      );
    }
    if (!isSame(header, block)) {
      throw contradicted(block.number);
    }
    return header;
  }

  /** Older headers are cached by the search for an old transaction of the user, which a quick refusal would locate. */
  private isShortlyBefore(hash: Hex, window: readonly Block[]): boolean {
    const number = this.chain.known(hash)?.number ?? Infinity;
    return number < window[0].number && number > window[window.length - 1].number - MAX_SUFFIX;
  }

  private async findInWindow(
    { window, latest }: Head,
    matches: (block: Block) => boolean,
    what: string,
  ): Promise<Block> {
    const block = window.find(matches);
    if (block === undefined) {
      throw failed(
        this.chain.hasCoverTraffic
          ? `${what} is not cached. With coverSeconds, the latest block is ${latest.number} now: ask for "latest".`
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
    const number = this.head.tags.stated(tag);
    if (number !== undefined) {
      return { number };
    }
    if (this.upstream === undefined) {
      throw failed(`At least one party does not report which block is ${tag}. Set 'upstream'.`);
    }
    return (await this.upstream.call('eth_getBlockByNumber', tag, false)) as object | null;
  }
}
