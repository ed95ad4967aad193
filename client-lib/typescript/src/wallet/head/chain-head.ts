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
/** If the chain head was polled within this time, JSON-RPC requests use that result instead of awaiting the next. */
const MAX_POLL_AGE_MILLIS = 12_000;

export interface HeadSettings {
  /** The age beyond which the latest block is rejected as stale; 0 for no limit. */
  readonly maxAgeSeconds?: number | undefined;
  /** How long a JSON-RPC request waits for a block that is not available yet. */
  readonly timeoutMillis: number;
  /** Interval between the batches of PIR lookups sent as constant-rate cover traffic; undefined if that is off. */
  readonly coverSeconds?: number | undefined;
}

/**
 * Tracks the wallet's `latest` block: the newest that both PIR servers (parties) have and that the user's light client
 * or own node, if any, confirms.
 *
 * PIR lookups are sent in padded bursts, which hide when each JSON-RPC request finishes. During a burst, `latest` is
 * pinned ("held"), and resolving it never waits for a server. Otherwise a server could release new blocks one by one,
 * and infer from the next burst's block or length when the previous request finished. With constant-rate cover traffic,
 * `latest` is always pinned.
 */
export class ChainHead {
  /** Called after every poll of the chain head, whether a timer or a JSON-RPC request triggered it. */
  onPolled = (): void => {};
  private readonly poller: HeadPoller;
  private readonly freshness: Freshness;
  private live: PollResult = { partiesNumber: 0 };
  private lastGood: Head | undefined;
  private held: Head | undefined;
  /** Our head block, with an error message, if the user's light client or own node says that it is not canonical. */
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

  /**
   * The latest block from the last poll of the chain head, even if the `latest` tag is pinned ("held") at an older one.
   */
  get unheld(): Block | undefined {
    return this.live.head?.latest;
  }

  /** The chain head found by the last poll of the PIR servers. */
  get found(): Head | undefined {
    return this.live.head;
  }

  /** The block to which the `latest` tag resolves, if any, however old it is. */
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
   * Asks the user's light client or own node for its latest block number, and whether our head is still canonical. Call
   * it on its own timer, because the PIR servers can stall `poll`, and polling does not recheck an older block to which
   * `latest` is pinned. Never rejects.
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
      // A failure to reach the user's light client or own node is ignored here, because poll() reports it.
      if (block !== undefined && isConflict(error)) {
        this.recordConflict(block, error as Error);
      }
    }
    this.checkDue = this.clock.now() + SOURCE_POLL_MILLIS;
  }

  /**
   * Returns an error message if the user's light client or own node says that this head's newest block is not
   * canonical.
   */
  conflictReason({ latest }: Head): string | undefined {
    return this.conflict && isSame(this.conflict.block, latest) ? this.conflict.why : undefined;
  }

  /**
   * Returns whether the constant-rate PIR lookups (cover traffic) may keep reading state at `head` although a newer
   * head exists. Its block must be canonical, not stale, and still served by the PIR servers.
   */
  mayStay(head: Head, newest: Head): boolean {
    return (
      newest.window.some((block) => isSame(block, head.latest)) &&
      newest.latest.number - head.latest.number < STATE_WINDOW_BLOCKS &&
      !(this.conflictReason(head) ?? this.freshness.staleness(head, this.clock.wallTime()))
    );
  }

  /**
   * Returns the head at which to redo the PIR lookups made at `block`, if headers show that this block is reorged out
   * or too old. A PIR server's claim is not enough: it could fake a reorg, and learn from the traffic that follows
   * whether a JSON-RPC request was still unanswered.
   */
  replacementOf(block: Block): Head | undefined {
    const { held, live } = this;
    const target = held && live.head && !this.isReorgedOrExpired(held.latest, live.head) ? held : live.head;
    return target && this.isReorgedOrExpired(block, target) ? target : undefined;
  }

  /**
   * Keeps the `latest` block from advancing until `release`. It defaults to the last successfully polled head, so a PIR
   * server cannot prevent this by making a poll fail.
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
   * Returns the latest block for a state read. A stale block normally throws. While PIR lookups are in progress, the
   * error is returned for the caller to throw after its own lookups, since the servers would notice if it skipped them.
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
   * Waits until the list of blocks whose state the PIR servers serve (the window) satisfies the predicate, or the
   * timeout expires, and returns the head. Throws if no head is known.
   */
  async await(isWanted: (window: readonly Block[]) => boolean): Promise<Head> {
    const hasCoverTraffic = this.settings.coverSeconds !== undefined;
    const held = (): Head | undefined => (this.held && isWanted(this.held.window) ? this.held : undefined);
    for (let left = this.settings.timeoutMillis; ; left -= STEP_MILLIS) {
      if (hasCoverTraffic && this.held === undefined) {
        // Await a running poll of the chain head, but start none: that would show the PIR servers that the user has
        // made a request.
        await this.polling;
      } else if (!hasCoverTraffic && held() === undefined && !this.canSkipRunningPoll()) {
        // Poll the chain head on demand: browsers may suspend a page's timers, and this library's build without a local
        // EVM has no poll timer.
        await this.poll();
      }
      const head = hasCoverTraffic ? this.held : (held() ?? this.live.head);
      if (head !== undefined && (isWanted(head.window) || left <= 0)) {
        return head;
      }
      // After a reorg, the PIR servers and the user's light client or own node may disagree briefly, so retry until the
      // timeout.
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
    const isOnChain =
      isSame(block, latest) || this.chain.descendsFrom(latest, block) || this.chain.descendsFrom(block, latest);
    return !isOnChain || latest.number - block.number >= STATE_WINDOW_BLOCKS;
  }

  /** Returns whether the chain head is being polled, but the last result is fresh enough to use without waiting. */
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
