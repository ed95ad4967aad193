import type { Block } from '../../read/account.js';
import type { ProvenWave } from '../../read/wave.js';
import { isSame } from '../head/head.js';
import { type Demand, needPortfolioWave, wavesIn } from './demand.js';
import type { ScheduledCall } from './scheduled-call.js';
import { covers, hasCode, PORTFOLIO, type Shape } from './shape.js';

const MAX_REFUSALS = 3;
const AFTER_REFUSAL = 250;
const MAX_MOVES = 2;
const MAX_IDLE_GAPS = 8;
const MAX_HEAD_START_GAPS = 80;

/** What came of a wave; `unproven`: a proof has failed under right seals. */
export type Outcome = 'answered' | 'unproven' | 'wrong seal' | 'refused';

export function outcomeOf({ isIntact, failures }: ProvenWave): Outcome {
  if (!isIntact) {
    return 'wrong seal';
  }
  return [...failures.values()].some(({ reason }) => reason === 'PROOF_INVALID') ? 'unproven' : 'answered';
}

/** A run of waves of one shape at one block. Nothing makes it end before the length that it has reached. */
export class Burst {
  /** Its open calls, oldest first. */
  readonly calls = new Set<ScheduledCall>();
  /** When the next wave leaves. */
  due = 0;
  sent = 0;
  /** Whether the public contracts' storage roots at its block must be made sure of before the next wave. */
  lacksList: boolean;
  private readonly maxLength: number;
  private readonly gap: number;
  /** What has gone wrong so far. After any fault the burst does not grow: that would tell a liar whether a call still waits. */
  private readonly faults = new Set<Outcome>();
  private length = 0;
  private reserved = 0;
  private headStartGaps = 0;
  private idleGaps = 0;
  private refusalsInARow = 0;
  private moves = 0;

  constructor(
    public block: Block,
    readonly shape: Shape,
    maxLength: number,
    roundPause: number,
  ) {
    this.maxLength = Math.min(maxLength, shape.lengths.at(-1)!);
    this.lacksList = shape === PORTFOLIO;
    this.gap = shape.gap * roundPause;
  }

  get isDamaged(): boolean {
    return this.faults.has('wrong seal');
  }

  /** Whether the parties have refused a wave so often that its calls fail. The remaining waves are tried once each. */
  get hasGivenUp(): boolean {
    return this.faults.has('refused');
  }

  private get canGrow(): boolean {
    return this.faults.size === 0 && this.length < this.maxLength;
  }

  private get hasRunningCall(): boolean {
    return [...this.calls].some(({ runs }) => runs);
  }

  /** Whether calls wait for what this shape reads best. */
  private get isWanted(): boolean {
    const calls = [...this.calls];
    const areMany = needPortfolioWave(calls);
    return this.shape === PORTFOLIO ? areMany : calls.some((call) => (areMany ? call.needsCode : call.waits));
  }

  /** A portfolio that also lacks code stays for its slots. */
  serves({ waits, block, needsCode }: ScheduledCall): boolean {
    return !waits || (isSame(block, this.block) && (hasCode(this.shape) || this.shape === PORTFOLIO || !needsCode));
  }

  hasRoom(demand: Demand): boolean {
    const fitsLength = Math.max(this.sent + 1, this.reserved + wavesIn(this.shape, demand)) <= this.maxLength;
    return this.faults.size === 0 && covers(this.shape, demand.shape) && fitsLength;
  }

  /**
   * Takes calls in. Each time adds the waves that they would get alone, so the length does not show how early the calls
   * before them were answered.
   */
  add(more: readonly ScheduledCall[], demand: Demand): void {
    more.forEach((call) => this.calls.add(call));
    this.reserved += wavesIn(this.shape, demand);
    const padded = this.shape.lengths.find((length) => length >= this.reserved)!;
    this.length = Math.max(this.length, padded);
  }

  /** Returns whether another wave follows; grows if something waits. */
  goesOn(): boolean {
    if (this.sent === this.length && this.canGrow && this.isWanted) {
      this.length = this.shape.lengths.find((length) => length > this.length)!;
      this.reserved = this.length;
    }
    return this.sent < this.length;
  }

  /** @param wasRead whether anything had to be read, with which its calls now run again */
  gotList(wasRead: boolean, now: number): void {
    this.lacksList = false;
    if (wasRead) {
      this.headStartGaps = MAX_HEAD_START_GAPS;
      this.due = now + this.gap;
    }
  }

  /** After the list was read, waits for a further gap if a call still runs. */
  givesHeadStart(): boolean {
    if (this.headStartGaps === 0 || !this.hasRunningCall) {
      this.headStartGaps = 0;
      return false;
    }
    this.headStartGaps--;
    this.due += this.gap;
    return true;
  }

  /** At its end, waits for a further gap if a call still runs and may lack more. */
  lingers(): boolean {
    this.due += this.gap;
    this.idleGaps++;
    return this.canGrow && this.hasRunningCall && this.idleGaps <= MAX_IDLE_GAPS;
  }

  /** Notes what came of a wave. One that was refused is repeated, whatever it had in it. */
  returned(outcome: Outcome, now: number): void {
    this.idleGaps = 0;
    if (outcome === 'refused' && !this.hasGivenUp) {
      this.refusalsInARow++;
      if (this.refusalsInARow < MAX_REFUSALS) {
        this.due = now + AFTER_REFUSAL;
        return;
      }
    }
    if (outcome !== 'answered') {
      this.faults.add(outcome);
    }
    this.refusalsInARow = 0;
    this.sent++;
    this.due = now + this.gap;
  }

  mayMoveTo(other: Block): boolean {
    return !isSame(other, this.block) && this.moves < MAX_MOVES;
  }

  /** Begins anew at another block, with the length that it has reached, because the parties have left its own. */
  moveTo(other: Block, now: number): void {
    this.moves++;
    this.block = other;
    this.lacksList = this.shape === PORTFOLIO;
    this.sent = 0;
    this.due = now + AFTER_REFUSAL;
    [...this.calls].filter(({ namesLatest }) => namesLatest).forEach((call) => (call.block = other));
  }
}
