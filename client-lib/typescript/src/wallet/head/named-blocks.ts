import type { Block } from '../../read/account.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { pause, type Upstream } from '../blocks/upstream.js';
import { asFailure } from '../../failure.js';
import type { Vouching } from '../../view/headers.js';
import type { Latest } from './chain-head.js';
import { type BlockName, type BlockTag, isHash } from '../rpc/block-name.js';
import { failed, invalid } from '../rpc/rpc-error.js';

/** A caller may know so many blocks before the parties do. */
const MAX_AHEAD = 64;
/** 12 s. */
const MAX_PAUSES = 48;

/** Finds the blocks that callers name. A named block is that block or an error. */
export class NamedBlocks {
  constructor(
    private readonly head: Latest,
    readonly chain: HeaderChain,
    private readonly source: Pick<Vouching, 'block' | 'isNode'>,
    private readonly upstream: Upstream | undefined,
  ) {}

  /** Returns the latest block. After a reorg, the parties and the source of headers need a moment to agree. */
  async latest(): Promise<Block> {
    for (let left = MAX_PAUSES; ; left--) {
      try {
        return await this.head.block();
      } catch (error) {
        if (asFailure(error).reason !== 'PARTIES_DISAGREE' || left === 0) {
          throw error;
        }
        await pause();
      }
    }
  }

  /** Returns the latest block, however old. Older blocks stay what they are. */
  async newest(): Promise<Block> {
    return (await this.head.window()).blocks.at(-1)!;
  }

  /** Returns a block whose state both parties answer for. Waits a while for one that they may get soon. */
  async withState(name: BlockName): Promise<Block> {
    if (name === 'latest') {
      return this.latest();
    }
    const wanted = typeof name === 'number' || isHash(name) ? name : await this.numberOf(name, await this.latest());
    for (let left = MAX_PAUSES; ; left--) {
      const { blocks } = await this.head.window();
      const [first, last] = [blocks[0], blocks[blocks.length - 1]];
      const found = blocks.find(({ number, hash }) => number === wanted || hash === wanted);
      if (found !== undefined) {
        return this.linked(found, last);
      }
      const number = typeof wanted === 'number' ? wanted : (this.chain.known.get(wanted)?.number ?? last.number + 1);
      if (left === 0 || number <= last.number || number > last.number + MAX_AHEAD) {
        const what = isHash(name) ? 'header for hash not found: the block' : `header not found: block ${number}`;
        throw failed(
          `${name === wanted ? what : `The ${name} block, ${number},`} is outside the parties' window. ` +
            `The state of blocks ${first.number} to ${last.number} can be read.`,
        );
      }
      await pause();
    }
  }

  /** Returns a block's number. Finality cannot be proved here: it is the source's or the upstream's word. */
  async numberOf(name: BlockName, latest: Block): Promise<number> {
    if (isHash(name)) {
      throw invalid('This block must be named by a number or a tag.');
    }
    if (typeof name === 'number' || name === 'latest') {
      return name === 'latest' ? latest.number : name;
    }
    return Math.min(await this.tagged(name), latest.number);
  }

  private async tagged(tag: BlockTag): Promise<number> {
    // Helios knows no safe block; a finalized one is safe.
    const vouched = (await this.source.block(tag)) ?? (await this.source.block('finalized'));
    if (vouched === undefined && this.source.isNode) {
      throw failed(`${tag} block not found: the source of headers does not tell it.`);
    }
    const sent = vouched ?? ((await this.upstream?.call('eth_getBlockByNumber', tag, false)) as Block | undefined);
    const number = Number(sent?.number);
    if (!Number.isSafeInteger(number) || number < 0) {
      throw failed(
        this.upstream ? `${tag} block not found` : `The parties do not tell the ${tag} block. Set 'upstream'.`,
      );
    }
    return number;
  }

  /** The source has vouched for the newest block. A node also knows blocks that a reorg has replaced. */
  private linked(block: Block, newest: Block): Block {
    const ancestor = this.chain.knownFrom(newest.hash, newest.number - block.number + 1).at(-1);
    if (ancestor?.number === block.number && ancestor.hash !== block.hash) {
      throw failed(`Both parties have another block ${block.number} than the headers after it. Trust neither.`);
    }
    return block;
  }
}
