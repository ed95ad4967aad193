import { MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { type Clock, sleep } from '../clock.js';
import { failed } from '../rpc/rpc-error.js';
import { type ChosenBlock, requireFresh } from './chosen-block.js';
import { Freshness, STATE_WINDOW_BLOCKS } from './freshness.js';
import { HeadPoller, type PollResult } from './head-poller.js';
import { type Head, isSame, MAX_LAG } from './head.js';
import { type HeaderTrust, isConflict } from './header-trust.js';
import type { Parties } from './parties.js';

const STEP_MILLIS = 250;
const SOURCE_POLL_MILLIS = 4000;
/** If the last head poll is younger than this, requests use its result instead of waiting for a poll in flight. */
const MAX_POLL_AGE_MILLIS = 12_000;

export interface HeadSettings {
  /** The age beyond which the latest block is rejected as stale; 0 for no limit. */
  readonly maxAgeSeconds?: number | undefined;
  /** How long a request waits for a block that is not available yet. */
  readonly timeoutMillis: number;
  /** Interval between the batches of PIR lookups sent as constant-rate cover traffic; undefined if that is off. */
  readonly coverSeconds?: number | undefined;
}

/**
 * Tracks the wallet's `latest` block: the newest that both PIR servers (parties) have and every trusted header source
 * confirms. During a burst of PIR lookups, `latest` is pinned ("held"), and requests for it wait for nothing that a
 * server controls. Otherwise the next burst's block or length would reveal at which point of this burst a call
 * finished. With cover traffic on, it is always pinned.
 */
export class ChainHead {
  /** Called after every poll of the chain head, whether a timer or a request triggered it. */
  onPolled = (): void => {};
  private readonly poller: HeadPoller;
  private readonly freshness: Freshness;
  private live: PollResult = { partiesNumber: 0 };
  private lastGood: Head | undefined;
  private held: Head | undefined;
  /** The head block, if any, that a trusted header source says is not canonical, with the error message. */
  private conflict: { readonly block: Block; readonly why: string } | undefined;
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

  /** The latest block from the last poll, even if requests are pinned to an older one. */
  get unheld(): Block | undefined {
    return this.live.head?.latest;
  }

  /** The head that the last poll has found. */
  get found(): Head | undefined {
    return this.live.head;
  }

  /** The block that requests see as `latest`, if any, however old it is. */
  get last(): Block | undefined {
    return (this.held ?? (this.settings.coverSeconds ? undefined : this.live.head))?.latest;
  }

  /**
   * Polls for a new head block. Call it on a timer, so that the traffic is independent of user activity. Never rejects.
   */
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
   * Asks the trusted header source for its height, and whether our head is still canonical. Call it on its own timer,
   * because the PIR servers can stall `poll`, which also does not recheck a pinned head. Never rejects.
   */
  async checkSource(): Promise<void> {
    if (this.clock.now() < this.checkDue) {
      return;
    }
    this.checkDue = Infinity;
    const block = (this.held ?? this.lastGood)?.latest;
    try {
      await this.trust.check(block, this.chain);
      this.conflict = undefined;
    } catch (error) {
      // An unreachable header source is ignored here, because poll() reports it.
      if (block !== undefined && isConflict(error)) {
        this.recordConflict(block, error as Error);
      }
    }
    this.checkDue = this.clock.now() + SOURCE_POLL_MILLIS;
  }

  /** Returns an error message if a trusted header source says that this head's newest block is not canonical. */
  conflictReason({ latest }: Head): string | undefined {
    return this.conflict && isSame(this.conflict.block, latest) ? this.conflict.why : undefined;
  }

  /**
   * Returns whether cover traffic may stay pinned to `head` despite a newer one: its block must still be served,
   * canonical and fresh.
   */
  mayStay(head: Head, newest: Head): boolean {
    return (
      newest.window.some((block) => isSame(block, head.latest)) &&
      newest.latest.number - head.latest.number < STATE_WINDOW_BLOCKS &&
      !(this.conflictReason(head) ?? this.freshness.staleness(head, this.clock.wallTime()))
    );
  }

  /**
   * Returns the head at which to repeat a burst of PIR lookups, if headers show that `block` is reorged out or too old.
   * A PIR server's claim is not enough: by counting the bursts that follow, it would learn whether a call was still
   * pending.
   */
  replacementOf(block: Block): Head | undefined {
    const { held, live } = this;
    const target = held && live.head && !this.isReorgedOrExpired(held.latest, live.head) ? held : live.head;
    return target && this.isReorgedOrExpired(block, target) ? target : undefined;
  }

  /**
   * Pins `latest` until `release`. It defaults to the last successfully polled head, so a PIR server cannot prevent the
   * pinning by failing a poll.
   */
  hold(head: Head | undefined = this.lastGood): void {
    this.held = head;
  }

  release(): void {
    this.held = undefined;
  }

  /** Returns the latest block. Throws if none is known, or if it is stale. */
  async latest(): Promise<Block> {
    const latest = await this.latestToRead();
    requireFresh(latest);
    return latest.block;
  }

  /** Returns the latest block without checking its age. Throws if there is none, or if it is not canonical. */
  async latestOfAnyAge(): Promise<Block> {
    const head = await this.await(() => true);
    requireFresh({ block: head.latest, staleness: this.conflictReason(head) });
    return head.latest;
  }

  /**
   * Returns the latest block for a state read. If the block is stale but pinned by running PIR lookups, the error is
   * returned with it instead of thrown, so that failing early does not change the traffic.
   */
  async latestToRead(): Promise<ChosenBlock> {
    const head = await this.await(() => true);
    const why = this.conflictReason(head) ?? this.staleness(head);
    const latest = { block: head.latest, staleness: why && [why, this.live.failure?.message].join(' ').trim() };
    if (this.held === undefined) {
      requireFresh(latest);
    }
    return latest;
  }

  /**
   * Waits until the window of blocks with readable state satisfies the predicate, or the timeout expires, and returns
   * the head. Throws if no head is known.
   */
  async await(isWanted: (window: readonly Block[]) => boolean): Promise<Head> {
    const hasCoverTraffic = this.settings.coverSeconds !== undefined;
    const held = (): Head | undefined => (this.held && isWanted(this.held.window) ? this.held : undefined);
    for (let left = this.settings.timeoutMillis; ; left -= STEP_MILLIS) {
      if (hasCoverTraffic && this.held === undefined) {
        // Only join the poll in flight: starting one would show the PIR servers that the user has made a request.
        await this.polling;
      } else if (!hasCoverTraffic && held() === undefined && !this.canSkipRunningPoll()) {
        // Poll on demand: browsers may suspend a page's timers, and the provider without an EVM has no poll timer.
        await this.poll();
      }
      const head = hasCoverTraffic ? this.held : (held() ?? this.live.head);
      if (head !== undefined && (isWanted(head.window) || left <= 0)) {
        return head;
      }
      // After a reorg, the PIR servers and the trusted header source may disagree briefly, so retry until the timeout.
      const { failure } = this.live;
      const mayBeTransient =
        (hasCoverTraffic || (failure instanceof MorphogenError && failure.reason === 'PARTIES_DISAGREE')) && left > 0;
      if (head === undefined && !mayBeTransient) {
        throw failure ?? failed('The provider has no block yet.');
      }
      await sleep(STEP_MILLIS);
    }
  }

  private recordConflict(block: Block, failure: Error): void {
    this.conflict = { block, why: failure.message };
    if (this.live.head !== undefined && isSame(this.live.head.latest, block)) {
      this.live = { partiesNumber: 0, failure };
      this.poller.makeDue();
    }
  }

  private isReorgedOrExpired(block: Block, { latest }: Head): boolean {
    const isOnChain = isSame(block, latest) || this.chain.descendsFrom(latest, block) || this.chain.descendsFrom(block, latest);
    return !isOnChain || latest.number - block.number >= STATE_WINDOW_BLOCKS;
  }

  /**
   * Returns whether a poll is in flight while the known head is still fresh, so requests need not wait for the poll.
   */
  private canSkipRunningPoll(): boolean {
    const { head } = this.live;
    const isRecent = this.clock.now() - this.polledAt < MAX_POLL_AGE_MILLIS;
    return this.polling !== undefined && isRecent && head !== undefined && this.staleness(head) === undefined;
  }

  private staleness(head: Head): string | undefined {
    const { partiesNumber, head: { latest: confirmed } = head } = this.live;
    return this.live.head !== undefined && partiesNumber - confirmed.number >= MAX_LAG
      ? `The source of headers has fallen behind: it is at block ${confirmed.number}, the parties at ${partiesNumber}.`
      : this.freshness.staleness(head, this.clock.wallTime());
  }
}
