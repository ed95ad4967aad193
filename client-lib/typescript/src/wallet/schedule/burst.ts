import type { Block } from '../../read/account.js';
import type { WaveShape } from '../../read/wave.js';
import { isSame } from '../head/head.js';
import { BurstPart } from './burst-part.js';
import { type Demand, needLargeWave, needPortfolioWave, needWideWaves } from './demand.js';
import { Flights } from './flights.js';
import { fitsSmallWave, postponed, suffices } from './follow-up.js';
import type { ScheduledCall } from './scheduled-call.js';
import { hasCode, PORTFOLIO, type Shape, SMALL } from './shape.js';

const MAX_REFUSALS = 3;
const RETRY_DELAY_MILLIS = 250;
const MAX_MOVES = 2;
const MAX_IDLE_GAPS = 8;
const MAX_HEAD_START_GAPS = 80;
/** A request with a follow-up is large, and runs so long that every second wave would otherwise leave empty. */
const MIN_CODE_FOLLOW_UP_GAP_MILLIS = 240;

/**
 * The result of one wave. `unproven`: a Merkle proof failed although the answers passed their checksums. `wrong seal`:
 * a checksum failed.
 */
export type Outcome = 'answered' | 'unproven' | 'wrong seal' | 'refused';

/** The life-cycle stage of a burst. */
type Phase =
  /** Waves are being sent, with a fixed pause between them. */
  | 'sending'
  /** What comes next depends on an RPC call that is still executing in the EVM. */
  | 'lingering'
  /** This burst is over; further lookups need a new one. */
  | 'ended';

/** A burst at one block. It has one part of waves in one shape, and perhaps a second one: the follow-up. */
export class Burst {
  /** The unfinished RPC calls whose state this burst fetches, oldest first. */
  readonly calls = new Set<ScheduledCall>();
  /** The time at which the next wave is due, in milliseconds. */
  due = 0;
  /** How many waves of the running part have returned. */
  sent = 0;
  readonly flights = new Flights();
  /** Counts the parts that have begun. After a move to another block, the first part begins again. */
  partsBegun = 0;
  phase: Phase = 'sending';
  /**
   * Whether the wallet must load the storage roots of public contracts before the next wave. The wave's storage proofs
   * are verified against these roots.
   */
  needsStorageRoots = false;
  /**
   * The time at which this burst began, or last grew after sending all its planned waves. An RPC call opened since then
   * may be the wallet's reaction to an answer, whose time the padding is still hiding.
   */
  paddingSince: number;
  /**
   * The ways in which waves have failed so far. After any failure, only the waves already planned are sent: extra ones
   * would tell a malicious party that an RPC call still lacks state.
   */
  private readonly faults = new Set<Outcome>();
  private readonly first: BurstPart;
  private followUp: BurstPart | undefined;
  private part: BurstPart;
  /** Whether the next wave waits for the RPC calls to run again, with public contracts that have just been read. */
  private awaitsRerun = false;
  private idleGaps = 0;
  private consecutiveRefusals = 0;
  private moves = 0;

  constructor(
    public block: Block,
    demand: Demand,
    maxLength: number,
    private readonly roundPause: number,
    now: number,
  ) {
    this.paddingSince = now;
    this.first = this.part = new BurstPart(demand, maxLength);
    this.followUp = demand.followUp && new BurstPart(demand.followUp, maxLength);
    this.begin(this.first);
  }

  /** The size of the running part's waves. */
  get shape(): Shape {
    return this.part.shape;
  }

  /** The capacity of the next wave. */
  get capacity(): WaveShape {
    return this.part.capacityOf(this.sent);
  }

  /** The RPC calls whose state the next wave may fetch, oldest first. */
  get nextCalls(): ScheduledCall[] {
    const calls = this.callsOfPart;
    const later = this.nextPart ? postponed(calls) : [];
    return calls.filter((call) => !later.includes(call));
  }

  /** Whether a wave may leave beside those in flight. Only a portfolio's planned waves do, as none needs another's answer. */
  get canOverlap(): boolean {
    const { flights } = this;
    const isPlanned = this.sent + flights.count < this.part.length;
    return this.shape === PORTFOLIO && !this.needsStorageRoots && isPlanned && flights.hasRoom;
  }

  /** Whether waves with code follow the running part. It then reads public contracts only. */
  get precedesCode(): boolean {
    return this.nextPart !== undefined && hasCode(this.nextPart.shape);
  }

  get dependsOnRoots(): boolean {
    return this.part.dependsOnRoots;
  }

  get hasWrongSeal(): boolean {
    return this.faults.has('wrong seal');
  }

  /**
   * Whether a wave has used up its retries, which fails the RPC calls waiting for it. The remaining planned waves are
   * still sent, once each, as padding.
   */
  get hasExhaustedRetries(): boolean {
    return this.faults.has('refused');
  }

  private get nextPart(): BurstPart | undefined {
    return this.part === this.first ? this.followUp : undefined;
  }

  private get callsOfPart(): ScheduledCall[] {
    return [...this.calls].filter(({ size }) => !this.precedesCode || size.listed > 0);
  }

  private get gap(): number {
    const minGap = this.part !== this.first && hasCode(this.shape) ? MIN_CODE_FOLLOW_UP_GAP_MILLIS : 0;
    return Math.max(minGap, this.shape.gap * this.roundPause);
  }

  private get canGrow(): boolean {
    return this.faults.size === 0 && this.part.canGrow;
  }

  private get hasExecutingCall(): boolean {
    return this.callsOfPart.some(({ isExecuting }) => isExecuting);
  }

  /** Whether more waves of the current shape would suit the RPC calls that still lack state. */
  private get hasMatchingDemand(): boolean {
    const calls = this.callsOfPart;
    const areMany = needPortfolioWave(calls);
    if (this.shape === PORTFOLIO) {
      return areMany;
    }
    return hasCode(this.shape)
      ? calls.some((call) => (areMany ? call.needsCode : call.isWaiting))
      : !areMany &&
          (this.precedesCode || needLargeWave(calls) || calls.some((call) => call.isWaiting && !call.needsCode));
  }

  /**
   * Returns whether an RPC call can stay in this burst. A call must leave if it waits for state at another block. One
   * that lacks bytecode leaves small waves, but stays in larger ones to fetch its slots first.
   */
  canServe({ isWaiting, block, needsCode }: ScheduledCall): boolean {
    return !isWaiting || (isSame(block, this.block) && !(needsCode && this.shape === SMALL));
  }

  /** No call joins before the follow-up: in spare places it would get further the sooner it came. */
  hasRoom(demand: Demand): boolean {
    return this.faults.size === 0 && !this.nextPart && !demand.followUp && this.part.hasRoom(demand, this.sent);
  }

  /** Reserves waves for RPC calls that join. */
  reserve(demand: Demand): void {
    this.part.reserve(demand);
  }

  /** Decides whether to send another wave, wait for EVM execution, or end. No wave may be in flight. */
  advance(now: number): void {
    this.phase = 'sending';
    if (this.sent < this.part.length) {
      this.awaitsRerun = this.awaitsRerun && this.tryLinger(MAX_HEAD_START_GAPS);
      return;
    }
    if (
      this.part !== this.first &&
      this.shape === SMALL &&
      !fitsSmallWave(this.callsOfPart.filter(({ isWaiting }) => isWaiting))
    ) {
      // The calls have found much more to read, for which small waves would be slow.
      this.part = this.first;
      this.sent = this.first.length;
      this.followUp = undefined;
    }
    const next = this.nextPart;
    const hasWorkLeft = next === undefined || !suffices(next.shape, this.callsOfPart);
    if (hasWorkLeft && this.canGrow && this.hasMatchingDemand) {
      this.grow(now);
    } else if (next !== undefined && this.precedesCode) {
      this.begin(next);
    } else if (!hasWorkLeft) {
      // The single wave is of use only once the RPC calls have run again.
      if (!this.tryLinger(MAX_HEAD_START_GAPS)) {
        this.begin(next);
      }
    } else {
      // The RPC calls go on in another burst, and get their follow-up there.
      this.followUp = next === undefined ? this.followUp : undefined;
      if (!this.canGrow || !this.tryLinger(MAX_IDLE_GAPS)) {
        this.phase = 'ended';
      }
    }
  }

  /** Records that a wave leaves, or that the storage roots are being loaded in its place. */
  depart(now: number): void {
    this.flights.begin();
    this.due = now + this.gap;
  }

  recordBranchKeysSent(now: number): void {
    this.flights.recordBranchKeysSent();
    this.due = Math.max(this.due, now + this.gap);
  }

  /**
   * Records that the wallet has the storage roots of the public contracts.
   *
   * @param wasFetched whether the roots had to be downloaded. After a download, a portfolio's next wave is delayed
   *   while RPC calls re-execute with the downloaded state
   */
  recordStorageRoots(wasFetched: boolean, now: number): void {
    this.flights.end();
    this.needsStorageRoots = false;
    // Small waves do not wait for a run, whose time may be that of a contract that is not public.
    this.awaitsRerun = wasFetched && this.shape === PORTFOLIO;
    this.due = wasFetched ? now + this.gap : now;
    this.idleGaps = 0;
  }

  /** Waits one more gap if an RPC call is still executing in the EVM and may need more state; returns whether it does. */
  private tryLinger(maxGaps: number): boolean {
    if (!this.hasExecutingCall || this.idleGaps >= maxGaps) {
      return false;
    }
    this.phase = 'lingering';
    this.due += this.gap;
    this.idleGaps++;
    return true;
  }

  private grow(now: number): void {
    const hasReadRoots = this.dependsOnRoots;
    this.part.grow(needWideWaves(this.callsOfPart));
    this.needsStorageRoots = this.dependsOnRoots && !hasReadRoots;
    this.paddingSince = now;
  }

  private begin(part: BurstPart): void {
    this.part = part;
    this.sent = 0;
    this.partsBegun++;
    this.needsStorageRoots = part.shape === PORTFOLIO || part.dependsOnRoots;
  }

  /**
   * Records the result of a wave and schedules the next. A wave that a party refused is retried even if it held only
   * dummy lookups, so that a retry does not reveal which waves are real.
   */
  recordOutcome(outcome: Outcome, now: number): void {
    this.flights.end();
    this.idleGaps = 0;
    if (outcome === 'refused' && !this.hasExhaustedRetries) {
      this.flights.stopOverlap();
      // One lost connection refuses all waves in flight, and must not use up their retries.
      this.consecutiveRefusals += this.flights.count === 0 ? 1 : 0;
      if (this.consecutiveRefusals < MAX_REFUSALS) {
        this.due = now + RETRY_DELAY_MILLIS;
        return;
      }
    }
    if (outcome !== 'answered') {
      this.faults.add(outcome);
    }
    this.consecutiveRefusals = 0;
    this.sent++;
    this.due = now + this.gap;
  }

  mayMoveTo(other: Block): boolean {
    return !isSame(other, this.block) && this.moves < MAX_MOVES;
  }

  /**
   * Restarts this burst at block `other`, because the parties no longer serve the original block. The planned number of
   * waves stays the same. The wave that was refused must be the only one in flight.
   */
  moveTo(other: Block, now: number): void {
    this.flights.end();
    this.moves++;
    this.block = other;
    this.begin(this.first);
    this.calls.forEach((call) => (call.rounds = 0));
    this.due = now + RETRY_DELAY_MILLIS;
    [...this.calls].filter(({ followsLatest }) => followsLatest).forEach((call) => (call.block = other));
  }
}
