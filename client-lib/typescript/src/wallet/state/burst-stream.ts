import { asFailure, MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { ProvenWave } from '../../read/wave.js';
import type { Clock } from '../clock.js';
import type { Leaf } from '../evm/leaves.js';
import type { ChainHead } from '../head/chain-head.js';
import { isSame } from '../head/head.js';
import { Overdue } from '../rpc/rpc-error.js';
import type { BackOff } from '../schedule/back-off.js';
import type { Burst } from '../schedule/burst.js';
import { Schedule } from '../schedule/schedule.js';
import type { ScheduledCall } from '../schedule/scheduled-call.js';
import { hasCode, PORTFOLIO } from '../schedule/shape.js';
import { type TrackKind, TRACKS } from '../schedule/track.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import type { StateDiffFollower } from './state-diff-follower.js';
import type { PendingRead } from './pending-read.js';
import type { PublicContracts } from './public-contracts.js';
import type { StateCache } from './state-cache.js';
import { isBlockUnavailable, MAX_SILENCE, MAX_WAIT, TIMEOUT_MESSAGE, WaveStream } from './wave-stream.js';
import type { FilledWave, Waves } from './waves.js';
import { outcomeOf, unproven, wrongSeal } from './wrong-answers.js';

/**
 * How long an RPC call may wait for the back-off after a corrupt answer, in milliseconds. If more of the back-off
 * remains, the call fails immediately.
 */
const MAX_AWAITED_BACK_OFF = 8_000;

/** Callbacks for invalid answers from the parties, and for the back-off that follows them. */
export interface StreamListener {
  wrongAnswer(problem: MorphogenError): void;
  backOffChanged(backOff: BackOff): void;
}

/** Sends bursts when RPC calls need state. `Schedule` decides the timing and size of each burst. Holds private data. */
export class BurstStream extends WaveStream {
  /** What one part of a burst has proven in waves that depend on storage roots. */
  private readonly lookedUp = new WeakMap<Burst, { readonly part: number; readonly leaves: Set<Leaf> }>();
  readonly maxAttempts = 3;
  private readonly schedule: Schedule;
  private replica = Math.floor(Math.random() * 2 ** 30);
  /** The waves in flight, each with its burst. */
  private readonly flying = new Map<FilledWave, Burst>();
  private mustPollAgain = false;
  private answeredAt = -Infinity;
  /** Why the last wave was not answered, which names the party; empty if it was. */
  private refusal = '';

  constructor(
    private readonly waves: Waves,
    private readonly head: ChainHead,
    private readonly stateDiffs: StateDiffFollower,
    private readonly contracts: PublicContracts,
    cache: StateCache,
    roundPause: number,
    clock: Clock,
    private readonly listener: StreamListener,
  ) {
    super(cache, clock);
    this.schedule = new Schedule(roundPause, {
      onBusy: () => this.hold(),
      onIdle: () => {
        head.release();
        head.tags.release();
      },
      onBurstGrown: () => (this.mustPollAgain = true),
      onBurstEnded: (burst) => this.onBurstEnded(burst),
    });
  }

  get isRunning(): boolean {
    return this.schedule.isRunning;
  }

  async prepare(block: Block | undefined): Promise<void> {
    // During a burst, downloading an old block's state diffs would show when the call before this one was answered.
    const { last } = this.head;
    await this.stateDiffs.follow(this.isRunning && block && last && block.number < last.number ? last : block);
    await this.contracts.update();
  }

  setBackOff(backOff: BackOff): void {
    this.schedule.backOff = backOff;
    this.advance();
  }

  protected override onAdded(call: ScheduledCall): void {
    const backOff = this.backOffError();
    if (call.requiredBurst !== 'none' && backOff !== undefined) {
      throw backOff;
    }
    this.schedule.update(call);
  }

  protected override onRemoved(call: ScheduledCall): void {
    this.schedule.close(call);
  }

  protected override onChanged(): void {
    this.advance();
  }

  protected failureOf({ waitingSince }: PendingRead, now: number): Error | undefined {
    const isSilent = now > Math.max(waitingSince, this.answeredAt) + MAX_SILENCE;
    return isSilent || now > waitingSince + MAX_WAIT
      ? new Overdue(`${TIMEOUT_MESSAGE} ${this.refusal}`.trim())
      : (this.backOffError() ?? this.waves.outages.failure());
  }

  protected update(read: PendingRead, now: number): void {
    if (read.isWaiting && !read.call.isWaiting) {
      read.call.beginRound(read.needs.length);
    }
    read.call.setWaiting(read.isWaiting, read.isWaiting && read.needsCode(), this.listedNeeds(read), now);
    read.call.lack = read.lack();
    this.schedule.update(read.call);
  }

  /**
   * Counts the accounts and slots that an RPC request still needs from public contracts. A high count makes the
   * scheduler choose waves with room for many slots but few accounts. Such waves are a poor fit for account proofs, so
   * a request for Merkle proofs counts only its slots.
   */
  private listedNeeds({ needs, withProofs }: PendingRead): number {
    const isListed = (leaf: Leaf): boolean => this.contracts.isLoaded && this.contracts.has(accountOf(leaf));
    return needs.filter((leaf) => isListed(leaf) && !isCode(leaf) && (!withProofs || slotOf(leaf))).length;
  }

  /** Returns an error if the remaining back-off is too long for an RPC call to wait. */
  private backOffError(): Error | undefined {
    const left = this.schedule.backOff.until - this.clock.now();
    return left > MAX_AWAITED_BACK_OFF ? wrongSeal(left) : undefined;
  }

  private hold(): void {
    this.head.hold();
    this.head.tags.hold();
    // Fetch state diffs now. If the next RPC call triggered the download, the parties would learn that call's arrival
    // time.
    void this.stateDiffs.follow(this.head.last);
    void this.contracts.update();
  }

  private onBurstEnded(burst: Burst): void {
    this.mustPollAgain = true;
    if (burst.hasWrongSeal) {
      // Switch replicas only now that the whole burst is over. Switching right after a checksum failure would tell a
      // malicious party which wave had read the corrupted database row.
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
    // Poll again whenever a burst ends or grows: the other track may now be free to send.
    do {
      this.mustPollAgain = false;
      due = Math.min(...TRACKS.map((track) => this.advanceOn(track)));
    } while (this.mustPollAgain);
    if (due < Infinity) {
      this.cancelTimer = this.clock.after(due - this.clock.now(), () => this.advance());
    }
  }

  /** Sends a wave if one is due for `track`. Returns when to poll again. */
  private advanceOn(track: TrackKind): number {
    const next = this.schedule.poll(track, this.clock.now());
    if (typeof next === 'number') {
      return next;
    }
    void (next.needsStorageRoots ? this.loadStorageRoots(next) : this.send(next)).finally(() => this.advance());
    return next.canOverlap ? next.due : Infinity;
  }

  private async loadStorageRoots(burst: Burst): Promise<void> {
    const { contracts } = this;
    const { shape, block } = burst;
    const loading = shape === PORTFOLIO ? contracts.loadStorageRoots(block) : contracts.loadMissingRoots(block);
    const wasFetched = await loading.catch(() => false);
    burst.recordStorageRoots(wasFetched, this.clock.now());
    this.serveAll();
  }

  private lookedUpBy(burst: Burst): Set<Leaf> {
    if (this.lookedUp.get(burst)?.part !== burst.partsBegun) {
      this.lookedUp.set(burst, { part: burst.partsBegun, leaves: new Set() });
    }
    return this.lookedUp.get(burst)!.leaves;
  }

  private fill(burst: Burst): FilledWave {
    const inFlight = new Set<Leaf>();
    const has = (leaf: Leaf): boolean =>
      inFlight.has(leaf) || (burst.precedesCode && !this.contracts.has(accountOf(leaf)));
    // The filler comes first, since the pause that hides this work counts from its creation.
    const filler = this.waves.filler(burst.capacity, burst.block, { has });
    if (burst.dependsOnRoots) {
      filler.useAllListedRootsOrNone(this.lookedUpBy(burst));
    }
    [...this.flying]
      .filter(([, of]) => of === burst)
      .forEach(([{ leaves }]) => leaves.forEach((leaf) => inFlight.add(leaf)));
    return this.waves.fill(
      filler,
      this.readsOf(burst.nextCalls).filter(({ block }) => isSame(block, burst.block)),
      // Do not prefetch if the wave has room for bytecode. Such a wave serves the first call to a contract, and
      // prefetches would fill the room that this call leaves. From the lookups saved later, the parties could infer how
      // much state the call read.
      !hasCode(burst.shape),
      this.replica,
    );
  }

  private readsOf(calls: Iterable<ScheduledCall>): PendingRead[] {
    return [...calls].map((call) => this.reads.get(call)!);
  }

  private async send(burst: Burst): Promise<void> {
    let filled: FilledWave | undefined;
    try {
      filled = this.fill(burst);
      this.flying.set(filled, burst);
      const onBranchKeysSent = (): void => this.onBranchKeysSent(burst);
      this.onAnswered(burst, filled, await this.waves.send(burst.block, { ...filled.wave, onBranchKeysSent }));
    } catch (error) {
      const why = asFailure(error);
      burst.flights.stopOverlap();
      const mayMove = isBlockUnavailable(why) && burst.flights.count === 1;
      if (!mayMove || !(await this.tryMoveToLatest(burst, why).catch(() => false))) {
        this.onRefused(burst, why);
      }
    }
    this.flying.delete(filled!);
    this.serveAll();
  }

  private onBranchKeysSent(burst: Burst): void {
    if (burst.shape === PORTFOLIO) {
      // Overlapping waves share the line, so the first may take longer than calls wait without a sign of progress.
      this.answeredAt = this.clock.now();
      burst.recordBranchKeysSent(this.answeredAt);
      // Polling takes a time that depends on the calls, and must not delay the round trip.
      this.clock.after(0, () => this.advance());
    }
  }

  private onAnswered(burst: Burst, filled: FilledWave, proven: ProvenWave): void {
    this.answeredAt = this.clock.now();
    this.refusal = '';
    const outcome = outcomeOf(proven);
    if (outcome === 'wrong seal') {
      this.fail(burst, wrongSeal());
      this.listener.wrongAnswer(wrongSeal());
    } else if (outcome === 'unproven') {
      this.listener.wrongAnswer(unproven());
    }
    if (outcome !== 'wrong seal' && !burst.hasWrongSeal) {
      this.waves.cacheResults(filled, proven);
      if (burst.dependsOnRoots) {
        filled.leaves
          .filter((leaf) => !filled.spotChecked.has(leaf) && proven.accounts.has(accountOf(leaf)))
          .forEach((leaf) => this.lookedUpBy(burst).add(leaf));
      }
      const executing = this.readsOf(burst.calls).filter(({ call }) => call.isExecuting);
      executing.forEach((read) => (read.call.lack = read.lack()));
    }
    // This comes last, since an exception above counts as a refusal, and a wave has only one outcome.
    burst.recordOutcome(outcome, this.answeredAt);
  }

  /**
   * Restarts a burst at the latest block, after a party reported the burst's block as reorged out or too old. Returns
   * false if the block headers do not confirm the party's report, or if the restart limit is reached.
   */
  private async tryMoveToLatest(burst: Burst, why: MorphogenError): Promise<boolean> {
    await this.head.poll();
    const target = this.head.replacementOf(burst.block);
    if (target === undefined || !burst.mayMoveTo(target.latest)) {
      return false;
    }
    // Fetch the new block's state diffs before waves resume. If they resumed first, a party could delay a diff to cause
    // cache misses. The extra lookups would tell that party that an RPC call was still open.
    await this.stateDiffs.follow(target.latest);
    this.head.hold(target);
    burst.moveTo(target.latest, this.clock.now());
    this.schedule.moveLatest(target.latest);
    this.fail(burst, why);
    [...this.reads.values()]
      .filter(({ block, call }) => !isSame(block, call.block))
      .forEach((read) => read.fail('wave', why));
    return true;
  }

  private onRefused(burst: Burst, why: MorphogenError): void {
    this.refusal = why.message;
    burst.recordOutcome('refused', this.clock.now());
    if (burst.hasExhaustedRetries) {
      // Make a "block unavailable" error non-retryable: an automatic retry would show the party that an RPC call still
      // lacked state.
      this.fail(burst, isBlockUnavailable(why) ? new MorphogenError('UNAVAILABLE', why.message) : why);
    }
  }

  /** Records an error on every RPC call in a burst. A call throws the error on a cache miss. */
  private fail(burst: Burst, why: Error): void {
    this.readsOf(burst.calls).forEach((read) => read.fail('wave', why));
  }
}
