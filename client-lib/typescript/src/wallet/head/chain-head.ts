import { MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { type Clock, sleep } from '../clock.js';
import { failed } from '../rpc/rpc-error.js';
import { type ChosenBlock, requireFresh } from './chosen-block.js';
import { Freshness, GONE_DEPTH, MAX_LAG } from './freshness.js';
import { HeadPoller, type PollResult } from './head-poller.js';
import { type Head, isSame } from './head.js';
import { type HeaderTrust, isConflict } from './header-trust.js';
import type { Parties } from './parties.js';

const STEP_MILLIS = 250;
const SOURCE_POLL_MILLIS = 4000;
/** For so long after one poll, requests do not wait for the next. */
const MAX_POLL_AGE_MILLIS = 12_000;

export interface HeadSettings {
  /** The age from which the latest block is refused; 0 for none. */
  readonly maxAgeSeconds?: number | undefined;
  /** How long a request waits for what may be there soon. */
  readonly timeoutMillis: number;
  /** The time between two waves of cover traffic. */
  readonly coverSeconds?: number | undefined;
}

/**
 * The one latest block: the newest that both parties have and the source of headers vouches for. While a burst holds it,
 * it stands still, and no request for it waits for anything that a party controls: else the block or the length of the
 * next burst would tell in which wave a call has ended. Cover traffic holds it all the time.
 */
export class ChainHead {
  /** Hears of each poll's end, whoever has caused it. */
  onPolled = (): void => {};
  private readonly poller: HeadPoller;
  private readonly freshness: Freshness;
  private live: PollResult = { partiesNumber: 0 };
  private lastGood: Head | undefined;
  private held: Head | undefined;
  /** The block that the source of headers has replaced. */
  private refuted: { readonly block: Block; readonly why: string } | undefined;
  private polling: Promise<void> | undefined;
  private polledAt = -Infinity;
  private checkDue = -Infinity;

  constructor(
    parties: Parties,
    private readonly trust: HeaderTrust,
    private readonly chain: HeaderChain,
    private readonly settings: HeadSettings,
    private readonly clock: Clock,
  ) {
    this.freshness = new Freshness(trust, settings.maxAgeSeconds, settings.coverSeconds);
    this.poller = new HeadPoller(parties, trust, chain, clock);
  }

  /** The latest block as it would be if nothing held it. */
  get unheld(): Block | undefined {
    return this.live.head?.latest;
  }

  /** The head that the last poll has found. */
  get found(): Head | undefined {
    return this.live.head;
  }

  /** The latest block as far as there is one, however old. */
  get last(): Block | undefined {
    return (this.held ?? (this.settings.coverSeconds ? undefined : this.live.head))?.latest;
  }

  /** Looks for a new block. Call it on a clock, so that its requests tell nobody what the user does. Never fails. */
  poll(): Promise<void> {
    this.polling ??= this.poller.poll().then((result) => {
      this.polling = undefined;
      this.polledAt = this.clock.now();
      this.live = result ?? this.live;
      this.lastGood = this.live.head ?? this.lastGood;
      this.onPolled();
    });
    return this.polling;
  }

  /**
   * Asks the source of headers how far it is, and whether it still has the head. Call it on a clock, beside `poll`: the
   * parties can stall a poll, and a burst can hold a head that no poll looks at. Never fails.
   */
  async checkSource(): Promise<void> {
    if (this.clock.now() < this.checkDue) {
      return;
    }
    this.checkDue = Infinity;
    const block = (this.held ?? this.lastGood)?.latest;
    try {
      await this.trust.check(block, this.chain);
      this.refuted = undefined;
    } catch (error) {
      // The poll reports a source that does not answer.
      if (block !== undefined && isConflict(error)) {
        this.refute(block, error as Error);
      }
    }
    this.checkDue = this.clock.now() + SOURCE_POLL_MILLIS;
  }

  /** Returns why no block of a head counts, if the source of headers has replaced its latest one. */
  refutation({ latest }: Head): string | undefined {
    return this.refuted && isSame(this.refuted.block, latest) ? this.refuted.why : undefined;
  }

  /** Returns whether cover traffic may go on at a head although there is a newer one. */
  mayStay(head: Head, newest: Head): boolean {
    return (
      newest.window.some((block) => isSame(block, head.latest)) &&
      newest.latest.number - head.latest.number < GONE_DEPTH &&
      !(this.refutation(head) ?? this.freshness.staleness(head, this.clock.wallTime()))
    );
  }

  /**
   * Returns the head at which a burst is repeated, if its block is gone. That a party says so is not enough: by the
   * number of bursts that follow, it would learn whether a call was still open.
   */
  replacementOf(block: Block): Head | undefined {
    const { held, live } = this;
    const target = held && live.head && !this.isGone(held.latest, live.head) ? held : live.head;
    return target && this.isGone(block, target) ? target : undefined;
  }

  /** Lets the latest block stand still. A party cannot get around that by hiding its view just now. */
  hold(head: Head | undefined = this.lastGood): void {
    this.held = head;
  }

  release(): void {
    this.held = undefined;
  }

  /** Returns the latest block. Fails with the reason if there is none, or if it is too old to be called so. */
  async latest(): Promise<Block> {
    const latest = await this.latestToRead();
    requireFresh(latest);
    return latest.block;
  }

  /** Returns the latest block however old it is. Fails if there is none, or if it is off the chain. */
  async latestOfAnyAge(): Promise<Block> {
    const head = await this.await(() => true);
    requireFresh({ block: head.latest, staleness: this.refutation(head) });
    return head.latest;
  }

  /** Like `latest`, but returns a stale block while a burst holds it. */
  async latestToRead(): Promise<ChosenBlock> {
    const head = await this.await(() => true);
    const why = this.refutation(head) ?? this.staleness(head);
    const latest = { block: head.latest, staleness: why && [why, this.live.failure?.message].join(' ').trim() };
    if (this.held === undefined) {
      requireFresh(latest);
    }
    return latest;
  }

  /** Returns the head once its window satisfies a condition, or the timeout is over. Fails if there is none. */
  async await(isWanted: (window: readonly Block[]) => boolean): Promise<Head> {
    const isCovered = this.settings.coverSeconds !== undefined;
    const held = (): Head | undefined => (this.held && isWanted(this.held.window) ? this.held : undefined);
    for (let left = this.settings.timeoutMillis; ; left -= STEP_MILLIS) {
      if (isCovered && this.held === undefined) {
        // A poll of its own would show the parties a request.
        await this.polling;
      } else if (!isCovered && held() === undefined && !this.isPollingBesideFreshHead()) {
        // A page's timers may sleep, and a provider without the EVM has none.
        await this.poll();
      }
      const head = isCovered ? this.held : (held() ?? this.live.head);
      if (head !== undefined && (isWanted(head.window) || left <= 0)) {
        return head;
      }
      // After a reorg, the parties and the source of headers need a moment to agree.
      const { failure } = this.live;
      const mayPass =
        (isCovered || (failure instanceof MorphogenError && failure.reason === 'PARTIES_DISAGREE')) && left > 0;
      if (head === undefined && !mayPass) {
        throw failure ?? failed('The provider has no block yet.');
      }
      await sleep(STEP_MILLIS);
    }
  }

  private refute(block: Block, failure: Error): void {
    this.refuted = { block, why: failure.message };
    if (this.live.head !== undefined && isSame(this.live.head.latest, block)) {
      this.live = { partiesNumber: 0, failure };
      this.poller.makeDue();
    }
  }

  private isGone(block: Block, { latest }: Head): boolean {
    const isOnChain = isSame(block, latest) || this.chain.links(latest, block) || this.chain.links(block, latest);
    return !isOnChain || latest.number - block.number >= GONE_DEPTH;
  }

  /** A poll may wait long for a peer, which need not hold up requests. */
  private isPollingBesideFreshHead(): boolean {
    const { head } = this.live;
    const isRecent = this.clock.now() - this.polledAt < MAX_POLL_AGE_MILLIS;
    return this.polling !== undefined && isRecent && head !== undefined && this.staleness(head) === undefined;
  }

  private staleness(head: Head): string | undefined {
    const { partiesNumber, head: { latest: vouched } = head } = this.live;
    return this.live.head !== undefined && partiesNumber - vouched.number >= MAX_LAG
      ? `The source of headers has fallen behind: it is at block ${vouched.number}, the parties at ${partiesNumber}.`
      : this.freshness.staleness(head, this.clock.wallTime());
  }
}
