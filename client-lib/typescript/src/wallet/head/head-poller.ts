import type { Block } from '../../read/account.js';
import { contradicted } from '../../view/headers.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Clock } from '../clock.js';
import { isOffline } from './first-cause.js';
import { type Head, isSame } from './head.js';
import { type HeaderTrust, isConflict } from './header-trust.js';
import type { Parties } from './parties.js';

/** Interval at which the head is revalidated even if the parties report no new block. */
const RECHECK_MILLIS = 4000;
const RETRY_MILLIS = 250;
/** Pause after a source of headers has failed while the machine is offline, where each request is a new connection. */
export const OFFLINE_PAUSE_MILLIS = 30_000;
/** Maximum number of missed blocks whose state diffs the wallet applies to update its cached accounts and slots. */
const MAX_GAP = 64;

/** The result of polling for the chain head. */
export interface PollResult {
  readonly head?: Head | undefined;
  /** The newest block number that both parties serve. */
  readonly partiesNumber: number;
  /** Why the poll failed. The result may still include a previously confirmed head. */
  readonly failure?: Error;
}

type Window = Awaited<ReturnType<Parties['window']>>;

/**
 * Finds the chain head: gets the parties' recent blocks and headers, and has the user's light client or execution
 * client confirm them.
 */
export class HeadPoller {
  private checkedWindow: readonly Block[] = [];
  private due = -Infinity;
  private sourceFailedAt = -Infinity;
  private headersDue = -Infinity;
  private firstNumber = Infinity;
  /** The head from the last successful poll. A failed poll never clears this field. */
  private found: Head | undefined;
  private foundAt = -Infinity;
  private chosen: Head | undefined;

  constructor(
    private readonly parties: Parties,
    private readonly trust: HeaderTrust,
    private readonly chain: HeaderChain,
    private readonly clock: Clock,
  ) {}

  /** Whether the source of headers is left alone, until the pause is over or a party can be reached again. */
  get isSourcePaused(): boolean {
    return isOffline(this.parties) && this.clock.now() - this.sourceFailedAt < OFFLINE_PAUSE_MILLIS;
  }

  /**
   * Polls for the chain head. Returns undefined without a network request if the parties report no new block and no
   * periodic recheck is due. Calls must not overlap.
   */
  async poll(): Promise<PollResult | undefined> {
    const isDue = this.clock.now() >= this.due && !this.isSourcePaused;
    let window: Window;
    try {
      window = await this.parties.window();
      if (!isDue && this.wasChecked(window.blocks)) {
        return undefined;
      }
      await this.fetchHeaders(window.blocks);
    } catch (error) {
      this.checkedWindow = [];
      return this.recordFailure([], error);
    }
    this.checkedWindow = window.blocks;
    return this.confirmHead(window).catch((error: unknown) => {
      if (isConflict(error)) {
        return this.recordFailure([], error);
      }
      this.sourceFailedAt = this.clock.now();
      return this.recordFailure(window.blocks, error);
    });
  }

  /**
   * Makes the next poll recheck the chain head with the user's light client or execution client, even if the parties
   * have no new block.
   */
  makeDue(): void {
    this.due = -Infinity;
  }

  private wasChecked(blocks: readonly Block[]): boolean {
    return (
      blocks.length === this.checkedWindow.length && blocks.every((block, i) => isSame(block, this.checkedWindow[i]))
    );
  }

  private async confirmHead({ blocks, headSince }: Window): Promise<PollResult> {
    const confirmed = await this.trust.confirmed(blocks);
    if (this.found?.latest.hash !== confirmed.latest.hash) {
      this.foundAt = this.clock.now();
      this.firstNumber = Math.min(this.firstNumber, blocks[0].number);
      await this.fetchAncestors(confirmed.latest);
    }
    this.found = this.chosen = { ...confirmed, time: await this.timeOf(confirmed, headSince) };
    this.due = this.clock.now() + (confirmed.window.length < blocks.length ? RETRY_MILLIS : RECHECK_MILLIS);
    return { head: this.chosen, partiesNumber: blocks[blocks.length - 1].number };
  }

  private async fetchHeaders(blocks: readonly Block[]): Promise<void> {
    const missing = blocks.filter(({ hash }) => this.chain.known(hash) === undefined);
    const isRetry = missing.at(-1) === blocks.at(-1) && this.clock.now() >= this.headersDue;
    if (missing.length > 0 && (isRetry || !this.wasChecked(blocks))) {
      this.headersDue = this.clock.now() + RECHECK_MILLIS;
      (await this.parties.headers(missing)).forEach((header) => this.chain.add(header));
    }
  }

  /**
   * Fetches missing ancestor headers. The wallet needs every block's header and state diff to keep its cached state
   * current. Without this fetch, a party could omit one block to invalidate the cache and force new lookups.
   */
  private async fetchAncestors(newest: Block): Promise<void> {
    let child = this.chain.known(newest.hash);
    for (let left = Math.min(MAX_GAP - 1, newest.number - this.firstNumber); left > 0 && child !== undefined; left--) {
      child = this.chain.known(child.parentHash) ?? this.chain.add((await this.parties.ancestors(child, 1)).at(0));
    }
  }

  /**
   * Returns the time of the latest block, but none later than when it was first seen. Otherwise a clock that is
   * behind, or parties that state the time without a header, could make a stalled chain look fresh.
   */
  private async timeOf({ latest, time }: Head, headSince: number): Promise<number | undefined> {
    const header = await this.chain.find(latest.hash).catch(() => undefined);
    if (header !== undefined && !isSame(header, latest)) {
      throw contradicted(latest.number);
    }
    const stated = header?.timestamp ?? (this.trust.hasSource ? time : headSince);
    const seen = (this.clock.wallTime() - (this.clock.now() - this.foundAt)) / 1000;
    return stated === undefined ? undefined : Math.min(stated, seen);
  }

  /** Records a failed poll. Keeps the last confirmed head block if the parties still serve that block. */
  private recordFailure(listed: readonly Block[], error: unknown): PollResult {
    const isListed = (block: Block): boolean => listed.some((one) => isSame(one, block));
    const { chosen } = this;
    this.due = this.clock.now() + 2 * RETRY_MILLIS;
    this.chosen = chosen && isListed(chosen.latest) ? { ...chosen, window: chosen.window.filter(isListed) } : undefined;
    return { head: this.chosen, partiesNumber: listed.at(-1)?.number ?? 0, failure: error as Error };
  }
}
