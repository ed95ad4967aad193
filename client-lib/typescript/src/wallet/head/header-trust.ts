import { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { contradicted, type Headers, stateRootOf } from '../../view/headers.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { within } from '../clock.js';
import { quantity } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import { type Head, isSame, MAX_LAG } from './head.js';
import {
  SOURCE_TIMEOUT_MILLIS,
  type TrustedBlock,
  type TrustedBlocks,
  TrustedExecutionClient,
} from './trusted-execution-client.js';

/**
 * Thrown when the user's light client or execution client, asked for a block by hash, says that the block is not on its
 * chain.
 */
export class NotOnChain extends MorphogenError {}

/**
 * Returns whether an error means that the user's light client or execution client contradicts the parties. The parties
 * are then on another fork, or lying.
 */
export function isConflict(error: unknown): boolean {
  const isContradicted = error instanceof MorphogenError && /^(PARTIES_DISAGREE|PARTY_MISBEHAVES)$/.test(error.reason);
  return isContradicted || error instanceof NotOnChain;
}

/**
 * Checks the parties' blocks against a source of headers that the user trusts: their light client or execution client.
 */
export class HeaderTrust {
  /**
   * The head block number that the user's light client or execution client last reported; 0 if it has reported none.
   */
  newestNumber = 0;
  /** The user's light client or execution client, if it can be queried by block number and tag. */
  private readonly node: TrustedBlocks | undefined;
  /**
   * Whether the user's light client or execution client has ever returned a `latest` block. If so, the wallet asks for
   * blocks by number to confirm that they are canonical. Asking by hash would prove nothing, since an execution client
   * also returns reorged blocks.
   */
  private supportsLatestTag = false;

  /** @param lightClient the built-in light client, which takes the place of `source` */
  constructor(
    private readonly source: Headers | undefined,
    lightClient?: TrustedBlocks,
  ) {
    this.node =
      lightClient ??
      (typeof source === 'object' && 'request' in source ? new TrustedExecutionClient(source) : undefined);
  }

  get hasSource(): boolean {
    return this.source !== undefined || this.hasNode;
  }

  /** Why the source does not advance, if it knows. */
  get trouble(): string | undefined {
    return this.node?.trouble;
  }

  get hasNode(): boolean {
    return this.node !== undefined;
  }

  /**
   * Fetches the latest block number of the user's light client or execution client, and throws unless `block` is still
   * canonical there.
   */
  async check(block: Block | undefined, chain: HeaderChain): Promise<void> {
    const newest = await this.newest();
    if (block !== undefined) {
      await (newest === undefined ? this.require(block) : this.requireAncestor(block, newest, chain));
    }
  }

  /**
   * Takes the parties' recent blocks (`window`), finds the newest one that the user's light client or execution client
   * confirms, and drops all later blocks.
   */
  async confirmed(window: readonly Block[]): Promise<Head> {
    const head = await this.newest();
    if (head === undefined) {
      const latest = await this.newestByHash(window);
      return { window: window.slice(0, window.indexOf(latest) + 1), latest, time: undefined };
    }
    const confirmed = window.filter(({ number }) => number <= head.number);
    const latest = confirmed.at(-1);
    if (latest === undefined) {
      throw new MorphogenError(
        'UNAVAILABLE',
        `The source of headers does not have the parties' blocks; it is at block ${head.number}. Check that it is in ` +
          `sync, and on the parties' chain. ${this.trouble ?? ''}`.trim(),
      );
    }
    return { window: confirmed, latest, time: isSame(latest, head) ? head.time : await this.require(latest) };
  }

  /**
   * Throws unless `block` is canonical. Asks the user's light client or execution client only if cached headers do not
   * link `block` to `confirmed`, a block known to be canonical.
   */
  async requireAncestor(block: Block, confirmed: Block, chain: HeaderChain): Promise<void> {
    if (!isSame(block, confirmed) && !chain.descendsFrom(confirmed, block)) {
      await this.require(block);
    }
  }

  /**
   * Resolves a block tag by asking the user's light client or execution client. `safe` falls back to `finalized`, since
   * the Helios light client does not support `safe`.
   */
  async tagged(tag: 'safe' | 'finalized'): Promise<Block | undefined> {
    const block = await this.node?.block(tag);
    return block === undefined && tag === 'safe' ? this.tagged('finalized') : block;
  }

  async hashOf(number: number): Promise<Hex | undefined> {
    return (await this.node?.block(quantity(number)))?.hash;
  }

  /** Returns the number of the block with this hash, if the user's light client or execution client knows it. */
  async numberOf(hash: Hex): Promise<number | undefined> {
    return this.node?.numberOf(hash);
  }

  /**
   * Throws unless the user's light client or execution client confirms the block. Returns the block's timestamp, if
   * reported.
   */
  async require(block: Block): Promise<number | undefined> {
    const reported = await this.node?.block(quantity(block.number));
    if (reported === undefined) {
      await this.newestByHash([block]);
    } else if (!isSame(reported, block)) {
      throw new MorphogenError(
        reported.hash === block.hash ? 'PARTY_MISBEHAVES' : 'PARTIES_DISAGREE',
        `Both parties have a different block ${block.number} than the source of headers. This is normal after a reorg; if it ` +
          'persists, they follow another chain or lie.',
      );
    }
    return reported?.time;
  }

  /**
   * Verifies `block.number` against the block's header, if the user's trusted source of headers confirms only hashes
   * and state roots. Throws if the header is missing or does not match.
   */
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

  /**
   * Fetches the latest block of the user's light client or execution client, and records its number. A failure keeps
   * the previous number.
   */
  private async newest(): Promise<TrustedBlock | undefined> {
    const newest = await this.node?.block('latest');
    this.newestNumber = newest === undefined ? this.newestNumber : newest.number + (newest.ahead ?? 0);
    this.supportsLatestTag ||= newest !== undefined;
    return newest;
  }

  /**
   * Returns the newest of these blocks that the user's light client or execution client confirms by hash. Answers are
   * not cached, since a reorg may invalidate them.
   */
  private async newestByHash(blocks: readonly Block[]): Promise<Block> {
    const { source } = this;
    const newest = blocks[blocks.length - 1];
    const lacks = `The source of headers does not have block ${newest.number}`;
    const unavailable = (): Error => new MorphogenError('UNAVAILABLE', `${lacks}, or does not answer.`);
    if (!this.hasSource) {
      return newest;
    }
    if (source === undefined || this.supportsLatestTag) {
      throw unavailable();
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
      throw hasFailed ? unavailable() : new NotOnChain('UNAVAILABLE', `${lacks}.`);
    };
    return within(SOURCE_TIMEOUT_MILLIS, search(), unavailable);
  }
}
