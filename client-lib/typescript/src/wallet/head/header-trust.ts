import { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { contradicted, type Headers, stateRootOf } from '../../view/headers.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { within } from '../clock.js';
import { quantity } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import { MAX_LAG } from './freshness.js';
import { type Head, isSame } from './head.js';
import { SOURCE_TIMEOUT_MILLIS, TrustedNode } from './trusted-node.js';

/** A source that only knows hashes has answered that a block is not on its chain. */
class NotOnChain extends MorphogenError {}

/** Returns whether a failure says that the parties are on another chain than the source, or lie. No block counts then. */
export function isConflict(error: unknown): boolean {
  const isContradicted = error instanceof MorphogenError && /^(PARTIES_DISAGREE|PARTY_MISBEHAVES)$/.test(error.reason);
  return isContradicted || error instanceof NotOnChain;
}

/** Asks the source of headers which of the parties' blocks count. */
export class HeaderTrust {
  /** The block at which the source was when it was last asked; 0 if it cannot tell. */
  newestNumber = 0;
  /** The source, if it can be asked for blocks by number and tag. */
  private readonly node: TrustedNode | undefined;
  /** Once a node has told its latest block, it is never asked by hash: it also knows blocks that a reorg has replaced. */
  private tellsLatest = false;

  constructor(private readonly source: Headers | undefined) {
    this.node = typeof source === 'object' && 'request' in source ? new TrustedNode(source) : undefined;
  }

  get hasSource(): boolean {
    return this.source !== undefined;
  }

  get hasNode(): boolean {
    return this.node !== undefined;
  }

  /** Asks the source how far it is, and fails unless it still has a block. */
  async check(block: Block | undefined, chain: HeaderChain): Promise<void> {
    const newest = await this.newest();
    if (block !== undefined) {
      await (newest === undefined ? this.require(block) : this.requireAncestor(block, newest, chain));
    }
  }

  /** Returns the window up to the newest block that the source has too, with that block's time if it tells it. */
  async vouched(window: readonly Block[]): Promise<Head> {
    const head = await this.newest();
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
  async require(block: Block): Promise<number | undefined> {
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

  /** Fails unless the source, or else the block's header, confirms the number of a block that was vouched for. */
  async requireNumber(block: Block, findHeader: () => Promise<BlockHeader | undefined>): Promise<void> {
    const { source } = this;
    if (source === undefined || this.hasNode || ('number' in source && source.number !== undefined)) {
      return;
    }
    const header = await findHeader();
    if (header === undefined) {
      throw failed(
        `The source of headers does not vouch for the number of block ${block.number}, and the parties do not serve ` +
          "its header. Name the block by its hash, or give the known block its 'number'.",
      );
    }
    if (!isSame(header, block)) {
      throw contradicted(block.number);
    }
  }

  /** If the source does not answer, its number stays where it was. */
  private async newest(): ReturnType<TrustedNode['block']> {
    const newest = await this.node?.block('latest');
    this.newestNumber = newest?.number ?? this.newestNumber;
    this.tellsLatest ||= newest !== undefined;
    return newest;
  }

  /** For a source that only knows hashes. Nothing is remembered, since a reorg may have replaced what it had before. */
  private async newestByHash(blocks: readonly Block[]): Promise<Block> {
    const { source } = this;
    const newest = blocks[blocks.length - 1];
    const lacks = `The source of headers does not have block ${newest.number}`;
    const silence = (): Error => new MorphogenError('UNAVAILABLE', `${lacks}, or does not answer.`);
    if (source === undefined) {
      return newest;
    }
    if (this.tellsLatest) {
      throw silence();
    }
    const search = async (): Promise<Block> => {
      let hasFailed = false;
      for (const block of blocks.slice('hash' in source ? 0 : -MAX_LAG).reverse()) {
        const stateRoot = await stateRootOf(source, block.number, block.hash).catch(() => void (hasFailed = true));
        if (stateRoot?.toLowerCase() === block.stateRoot) {
          return block;
        }
        if (typeof stateRoot === 'string') {
          throw contradicted(block.number);
        }
      }
      throw hasFailed ? silence() : new NotOnChain('UNAVAILABLE', `${lacks}.`);
    };
    return within(SOURCE_TIMEOUT_MILLIS, search(), silence);
  }
}
