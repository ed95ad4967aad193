import { asFailure, MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { ProvenWave } from '../../read/wave.js';
import type { Clock } from '../clock.js';
import type { Leaf } from '../evm/leaves.js';
import type { ChainHead } from '../head/chain-head.js';
import { isSame } from '../head/head.js';
import { failed } from '../rpc/rpc-error.js';
import type { BackOff } from './back-off.js';
import { type Burst, outcomeOf } from './burst.js';
import { accountOf, slotOf } from './leaf.js';
import type { ListFollower } from './list-follower.js';
import type { PendingRead } from './pending-read.js';
import type { PublicContracts } from './public-contracts.js';
import { Schedule } from './schedule.js';
import type { ScheduledCall } from './scheduled-call.js';
import { hasCode } from './shape.js';
import type { StateCache } from './state-cache.js';
import { type TrackKind, TRACKS } from './track.js';
import { hasLeftBlock, MAX_CALLS, MAX_SILENCE, MAX_WAIT, NOT_IN_TIME, tooMany, WaveStream } from './wave-stream.js';
import type { Filled, Waves } from './waves.js';
import { unproven, wrongSeal } from './wrong-answers.js';

/** Calls wait through a back-off up to this length. */
const MAX_AWAITED_BACK_OFF = 8_000;

/** What a stream tells the outside. */
export interface StreamListener {
  wrongAnswer(problem: MorphogenError): void;
  backOffChanged(backOff: BackOff): void;
}

/** Sends the bursts that the schedule calls for. Secret. */
export class BurstStream extends WaveStream {
  readonly maxAttempts = 3;
  private readonly schedule: Schedule;
  private replica = Math.floor(Math.random() * 2 ** 30);
  /** The tracks that have a wave on its way. */
  private readonly sending = new Set<TrackKind>();
  private hasBurstEnded = false;
  private answeredAt = -Infinity;

  constructor(
    private readonly waves: Waves,
    private readonly head: ChainHead,
    private readonly lists: ListFollower,
    private readonly contracts: PublicContracts,
    cache: StateCache,
    roundPause: number,
    clock: Clock,
    private readonly listener: StreamListener,
  ) {
    super(cache, clock);
    this.schedule = new Schedule(roundPause, {
      busy: () => this.hold(),
      idle: () => head.release(),
      ended: (burst) => this.ended(burst),
    });
  }

  get isRunning(): boolean {
    return this.schedule.isRunning;
  }

  async prepare(block: Block | undefined): Promise<void> {
    await this.lists.follow(block);
    await this.contracts.update();
  }

  setBackOff(backOff: BackOff): void {
    this.schedule.backOff = backOff;
    this.advance();
  }

  protected override added(call: ScheduledCall): void {
    // The schedule also has the closed calls that still get their burst.
    if (this.schedule.size >= MAX_CALLS) {
      throw tooMany();
    }
    const backOff = this.longBackOff();
    if (call.owed !== 'nothing' && backOff !== undefined) {
      throw backOff;
    }
    this.schedule.update(call);
  }

  protected override removed(call: ScheduledCall): void {
    this.schedule.close(call);
  }

  protected override changed(): void {
    this.advance();
  }

  protected obstacle({ waitingSince }: PendingRead, now: number): Error | undefined {
    const isSilent = now > Math.max(waitingSince, this.answeredAt) + MAX_SILENCE;
    return isSilent || now > waitingSince + MAX_WAIT ? failed(NOT_IN_TIME) : this.longBackOff();
  }

  protected update(read: PendingRead, now: number): void {
    read.call.setWaiting(read.waits, read.waits && read.needsCode(this.cache), this.listedNeeds(read), now);
    this.schedule.update(read.call);
  }

  /** An account whose proof is wanted takes a place for accounts, of which no shape has many. */
  private listedNeeds({ needs, withProofs }: PendingRead): number {
    const isListed = (leaf: Leaf): boolean => this.contracts.isInForce && this.contracts.has(accountOf(leaf));
    return needs.filter((leaf) => isListed(leaf) && (!withProofs || slotOf(leaf))).length;
  }

  /** Returns the back-off as a failure, if calls do not wait through it. */
  private longBackOff(): Error | undefined {
    const left = this.schedule.backOff.until - this.clock.now();
    return left > MAX_AWAITED_BACK_OFF ? wrongSeal(left) : undefined;
  }

  private hold(): void {
    this.head.hold();
    // Now, or the request for a list would show when the next call comes.
    void this.lists.follow(this.head.last);
    void this.contracts.update();
  }

  private ended(burst: Burst): void {
    this.hasBurstEnded = true;
    if (burst.isDamaged) {
      // Only now: within a burst, a change would tell a liar after each wave whether its guess was right.
      this.replica++;
      this.listener.backOffChanged(this.schedule.backOff);
      this.serveAll();
    }
  }

  /** Sends the waves that are due, and sets a timer for the next. */
  private advance(): void {
    this.cancelTimer();
    if (this.isClosed) {
      return;
    }
    let due: number;
    // The end of a burst may be what the other track has waited for.
    do {
      this.hasBurstEnded = false;
      due = Math.min(...TRACKS.map((track) => this.advanceOn(track)));
    } while (this.hasBurstEnded);
    if (due < Infinity) {
      this.cancelTimer = this.clock.after(due - this.clock.now(), () => this.advance());
    }
  }

  /** Sends a track's wave if one is due. Returns when to look again. */
  private advanceOn(track: TrackKind): number {
    const next = this.sending.has(track) ? Infinity : this.schedule.next(track, this.clock.now());
    if (typeof next === 'number') {
      return next;
    }
    this.sending.add(track);
    void (next.lacksList ? this.readList(next) : this.send(next)).finally(() => {
      this.sending.delete(track);
      this.serveAll();
      this.advance();
    });
    return Infinity;
  }

  private async readList(burst: Burst): Promise<void> {
    const wasRead = await this.contracts.readRoots(burst.block);
    burst.gotList(wasRead, this.clock.now());
  }

  private fill(burst: Burst): Filled {
    return this.waves.fill(
      this.waves.filler(burst.shape.places, burst.block),
      this.readsOf(burst).filter(({ block }) => isSame(block, burst.block)),
      // Behind a new call, how many leaves are prefetched would tell how much that call has read.
      !hasCode(burst.shape),
      this.replica,
    );
  }

  private readsOf(burst: Burst): PendingRead[] {
    return [...burst.calls].map((call) => this.reads.get(call)!);
  }

  private async send(burst: Burst): Promise<void> {
    try {
      const filled = this.fill(burst);
      this.answered(burst, filled, await this.waves.send(burst.block, filled.wave));
    } catch (error) {
      const why = asFailure(error);
      if (!hasLeftBlock(why) || !(await this.move(burst, why))) {
        this.refused(burst, why);
      }
    }
  }

  private answered(burst: Burst, filled: Filled, proven: ProvenWave): void {
    this.answeredAt = this.clock.now();
    const outcome = outcomeOf(proven);
    burst.returned(outcome, this.answeredAt);
    if (outcome === 'wrong seal') {
      this.fail(burst, wrongSeal());
      this.listener.wrongAnswer(wrongSeal());
    }
    if (outcome === 'unproven') {
      this.listener.wrongAnswer(unproven());
    }
    if (!burst.isDamaged) {
      this.waves.keep(filled, proven);
    }
  }

  /** Repeats a burst at the latest block, because its own is gone. Returns false if it may not. */
  private async move(burst: Burst, why: MorphogenError): Promise<boolean> {
    await this.head.poll();
    const target = this.head.replacementOf(burst.block);
    if (target === undefined || !burst.mayMoveTo(target.latest)) {
      return false;
    }
    // First: a party that delayed a list while the burst went on would see by its growth whether a call was still open.
    await this.lists.follow(target.latest);
    this.head.hold(target);
    burst.moveTo(target.latest, this.clock.now());
    this.schedule.moveLatest(target.latest);
    this.fail(burst, why);
    [...this.reads.values()]
      .filter(({ block, call }) => !isSame(block, call.block))
      .forEach((read) => read.fail('wave', why));
    return true;
  }

  private refused(burst: Burst, why: MorphogenError): void {
    burst.returned('refused', this.clock.now());
    if (burst.hasGivenUp) {
      // A reason that is retried in silence would show a party whether a call still waited.
      this.fail(burst, hasLeftBlock(why) ? new MorphogenError('UNAVAILABLE', why.message) : why);
    }
  }

  /** Fails all calls of a burst alike, as soon as they need a lookup. */
  private fail(burst: Burst, why: Error): void {
    this.readsOf(burst).forEach((read) => read.fail('wave', why));
  }
}
