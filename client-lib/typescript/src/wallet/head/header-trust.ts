import { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { type Headers, Vouching } from '../../view/headers.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { quantity } from '../rpc/parameters.js';
import { type Head, isSame } from './head.js';
import { TrustedNode } from './trusted-node.js';

/** Returns whether a failure says that the parties are on another chain than the source, or lie. No block counts then. */
export function isConflict(error: unknown): boolean {
  return error instanceof MorphogenError && /^(PARTIES_DISAGREE|PARTY_MISBEHAVES)$/.test(error.reason);
}

/** Asks the source of headers which of the parties' blocks count. */
export class HeaderTrust {
  /** The block at which the source was when it was last asked; 0 if it cannot tell. */
  newestNumber = 0;
  /** The source, if it can be asked for blocks by number and tag. */
  private readonly node: TrustedNode | undefined;

  constructor(private readonly source: Headers | undefined) {
    this.node = typeof source === 'object' && 'request' in source ? new TrustedNode(source) : undefined;
  }

  get hasSource(): boolean {
    return this.source !== undefined;
  }

  get hasNode(): boolean {
    return this.node !== undefined;
  }

  /** Asks the source how far it is. If it does not answer, it stays where it was. */
  async updateNewestNumber(): ReturnType<TrustedNode['block']> {
    const newest = await this.node?.block('latest');
    this.newestNumber = newest?.number ?? this.newestNumber;
    return newest;
  }

  /** Returns the window up to the newest block that the source has too, with that block's time if it tells it. */
  async vouched(window: readonly Block[]): Promise<Head> {
    const head = await this.updateNewestNumber();
    if (head === undefined) {
      const latest = await this.newestByHash(window);
      return { window: window.slice(0, window.indexOf(latest) + 1), latest, time: undefined };
    }
    const vouched = window.filter(({ number }) => number <= head.number);
    const latest = vouched.at(-1);
    if (latest === undefined) {
      throw new MorphogenError(
        'UNAVAILABLE',
        `The source of headers does not have the parties' blocks; it is at block ${head.number}. Check that it is in ` +
          "sync, and on the parties' chain.",
      );
    }
    return { window: vouched, latest, time: isSame(latest, head) ? head.time : await this.require(latest) };
  }

  /** Fails unless headers link a block to one that was vouched for, or else the source has it. */
  async requireAncestor(block: Block, vouched: Block, chain: HeaderChain): Promise<void> {
    if (!isSame(block, vouched) && !chain.links(vouched, block)) {
      await this.require(block);
    }
  }

  /** Returns the source's block with a tag. If it knows no safe block, as Helios does not, a finalized one is safe. */
  async tagged(tag: 'safe' | 'finalized'): Promise<Block | undefined> {
    const block = await this.node?.block(tag);
    return block === undefined && tag === 'safe' ? this.tagged('finalized') : block;
  }

  async hashOf(number: number): Promise<Hex | undefined> {
    return (await this.node?.block(quantity(number)))?.hash;
  }

  /** Returns the number of a block, if the source knows its hash. */
  async numberOf(hash: Hex): Promise<number | undefined> {
    return this.node?.numberOf(hash);
  }

  /** Fails unless the source has a block. Returns its time, if the source tells it. */
  private async require(block: Block): Promise<number | undefined> {
    const told = await this.node?.block(quantity(block.number));
    if (told === undefined) {
      await this.newestByHash([block]);
    } else if (!isSame(told, block)) {
      throw new MorphogenError(
        told.hash === block.hash ? 'PARTY_MISBEHAVES' : 'PARTIES_DISAGREE',
        `Both parties have another block ${block.number} than the source of headers. After a reorg this passes; if it ` +
          'lasts, they follow another chain or lie.',
      );
    }
    return told?.time;
  }

  /** For a source that only knows hashes. Nothing is remembered, since a reorg may have replaced what it had before. */
  private async newestByHash(blocks: readonly Block[]): Promise<Block> {
    const infos = blocks.map(({ number, hash, stateRoot }) => ({
      number,
      hash: hash.slice(2),
      stateRoot: stateRoot.slice(2),
    }));
    return blocks[infos.indexOf(await new Vouching(this.source).newestOf(infos))];
  }
}
