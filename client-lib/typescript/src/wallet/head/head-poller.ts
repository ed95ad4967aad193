import type { Block } from '../../read/account.js';
import { contradicted } from '../../view/headers.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Clock } from '../clock.js';
import { type Head, isSame } from './head.js';
import { type HeaderTrust, isConflict } from './header-trust.js';
import type { Parties } from './parties.js';

/** Asks again after this time although the parties have nothing new. */
const RECHECK_MILLIS = 4000;
const RETRY_MILLIS = 250;
/** Lists carry values over at most so many blocks. */
const MAX_GAP = 64;

/** What a poll has found. */
export interface PollResult {
  readonly head?: Head | undefined;
  /** The newest block that both parties list. */
  readonly partiesNumber: number;
  /** Why it has failed. What was vouched for before may stay the head all the same. */
  readonly failure?: Error;
}

type Window = Awaited<ReturnType<Parties['window']>>;

/** Finds the head: asks the parties for their window and its headers, and the source of headers for its word. */
export class HeadPoller {
  private asked: readonly Block[] = [];
  private due = -Infinity;
  private headersDue = -Infinity;
  private firstNumber = Infinity;
  /** The head that was found last, and the same for as long as it stays true. */
  private found: Head | undefined;
  private chosen: Head | undefined;

  constructor(
    private readonly parties: Parties,
    private readonly trust: HeaderTrust,
    private readonly chain: HeaderChain,
    private readonly clock: Clock,
  ) {}

  /** Returns nothing, and is cheap, unless the parties have a new block or some seconds have passed. One at a time. */
  async poll(): Promise<PollResult | undefined> {
    const isDue = this.clock.now() >= this.due;
    let window: Window;
    try {
      window = await this.parties.window();
      if (!isDue && this.wasAsked(window.blocks)) {
        return undefined;
      }
      await this.fetchHeaders(window.blocks);
    } catch (error) {
      this.asked = [];
      return this.failed([], error);
    }
    this.asked = window.blocks;
    return this.ask(window).catch((error: unknown) => this.failed(isConflict(error) ? [] : window.blocks, error));
  }

  /** Lets the next poll ask the source of headers, although the parties have nothing new. */
  makeDue(): void {
    this.due = -Infinity;
  }

  private wasAsked(blocks: readonly Block[]): boolean {
    return blocks.length === this.asked.length && blocks.every((block, i) => isSame(block, this.asked[i]));
  }

  private async ask({ blocks, headSince }: Window): Promise<PollResult> {
    const vouched = await this.trust.vouched(blocks);
    if (this.found?.latest.hash !== vouched.latest.hash) {
      this.firstNumber = Math.min(this.firstNumber, blocks[0].number);
      await this.fetchAncestors(vouched.latest);
    }
    this.found = this.chosen = { ...vouched, time: await this.timeOf(vouched, headSince) };
    this.due = this.clock.now() + (vouched.window.length < blocks.length ? RETRY_MILLIS : RECHECK_MILLIS);
    return { head: this.chosen, partiesNumber: blocks[blocks.length - 1].number };
  }

  private async fetchHeaders(blocks: readonly Block[]): Promise<void> {
    const lacking = blocks.filter(({ hash }) => this.chain.known(hash) === undefined);
    const isRetry = lacking.at(-1) === blocks.at(-1) && this.clock.now() >= this.headersDue;
    if (lacking.length > 0 && (isRetry || !this.wasAsked(blocks))) {
      this.headersDue = this.clock.now() + RECHECK_MILLIS;
      (await this.parties.headers(lacking)).forEach((header) => this.chain.add(header));
    }
  }

  /** A party that leaves blocks out of its window would otherwise break the chain of lists, and so force lookups. */
  private async fetchAncestors(newest: Block): Promise<void> {
    let child = this.chain.known(newest.hash);
    for (let left = Math.min(MAX_GAP - 1, newest.number - this.firstNumber); left > 0 && child !== undefined; left--) {
      child = this.chain.known(child.parentHash) ?? this.chain.add((await this.parties.ancestors(child, 1)).at(0));
    }
  }

  private async timeOf({ latest, time }: Head, headSince: number): Promise<number | undefined> {
    const header = await this.chain.find(latest.hash).catch(() => undefined);
    if (header !== undefined && !isSame(header, latest)) {
      throw contradicted(latest.number);
    }
    if (header !== undefined || this.trust.hasSource) {
      return header?.timestamp ?? time;
    }
    // A party that holds the other one back can claim any time, so our own first sight of the block counts too.
    const seen = this.found?.latest.hash === latest.hash ? this.found.time : undefined;
    return Math.min(headSince, seen ?? this.clock.wallTime() / 1000);
  }

  /** What was vouched for stays true while the parties still list it, until it is too old. */
  private failed(listed: readonly Block[], error: unknown): PollResult {
    const isListed = (block: Block): boolean => listed.some((one) => isSame(one, block));
    const { chosen } = this;
    this.due = this.clock.now() + 2 * RETRY_MILLIS;
    this.chosen = chosen && isListed(chosen.latest) ? { ...chosen, window: chosen.window.filter(isListed) } : undefined;
    return { head: this.chosen, partiesNumber: listed.at(-1)?.number ?? 0, failure: error as Error };
  }
}
