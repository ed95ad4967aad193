import type { Block } from '../../read/account.js';
import type { ProvenWave, WaveShape } from '../../read/wave.js';
import { isSame } from '../head/head.js';
import type { ScheduledCall } from './scheduled-call.js';

const LENGTHS = [1, 2, 4, 8, 12, 16, 24, 32, 48, 64];
const LONGEST = 64;
const MAX_REFUSALS = 3;
const AFTER_REFUSAL = 250;
const MAX_MOVES = 2;
const MAX_IDLE_GAPS = 8;

/** A shape that the parties can see. */
interface Shape {
  readonly places: WaveShape;
  readonly leastLength: number;
  /** Round pauses between two waves: the time in which calls run ahead. */
  readonly gap: number;
}

const SMALL: Shape = { places: { accounts: 8, slots: 8, codes: 0 }, leastLength: 1, gap: 2 };
const SMALL_NEW: Shape = { places: { accounts: 4, slots: 4, codes: 1 }, leastLength: 8, gap: 2 };
const LARGE: Shape = { places: { accounts: 16, slots: 32, codes: 0 }, leastLength: 1, gap: 6 };
const LARGE_NEW: Shape = { places: { accounts: 16, slots: 32, codes: 8 }, leastLength: 4, gap: 12 };

export function shapeOf(isLarge: boolean, hasCode: boolean): Shape {
  if (isLarge) {
    return hasCode ? LARGE_NEW : LARGE;
  }
  return hasCode ? SMALL_NEW : SMALL;
}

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
  private readonly gap: number;
  /** What has gone wrong so far. After any fault the burst does not grow: that would tell a liar whether a call still waits. */
  private readonly faults = new Set<Outcome>();
  private length = 0;
  private reserved = 0;
  private sent = 0;
  private idleGaps = 0;
  private refusalsInARow = 0;
  private moves = 0;

  constructor(
    public block: Block,
    readonly shape: Shape,
    roundPause: number,
  ) {
    this.gap = shape.gap * roundPause;
  }

  get hasCode(): boolean {
    return this.shape.places.codes > 0;
  }

  get isDamaged(): boolean {
    return this.faults.has('wrong seal');
  }

  /** Whether the parties have refused a wave so often that its calls fail. The remaining waves are tried once each. */
  get hasGivenUp(): boolean {
    return this.faults.has('refused');
  }

  private get canGrow(): boolean {
    return this.faults.size === 0 && this.length < LONGEST;
  }

  serves(call: ScheduledCall): boolean {
    return !call.waits || (isSame(call.block, this.block) && (this.hasCode || !call.needsCode));
  }

  hasRoom(areMany: boolean, areNew: boolean): boolean {
    const fitsShape = (!areMany || this.shape === LARGE || this.shape === LARGE_NEW) && (!areNew || this.hasCode);
    const fitsLength = Math.max(this.sent + 1, this.reserved + this.wavesFor(areNew)) <= LONGEST;
    return this.faults.size === 0 && fitsShape && fitsLength;
  }

  /**
   * Takes calls in. Each time adds the waves that they would get alone, so the length does not show how early the calls
   * before them were answered.
   */
  add(more: readonly ScheduledCall[], areNew: boolean): void {
    more.forEach((call) => this.calls.add(call));
    this.reserved += this.wavesFor(areNew);
    const padded = LENGTHS.find((length) => length >= this.reserved)!;
    this.length = Math.max(this.length, padded);
  }

  /** Returns whether another wave follows; grows if something waits. */
  goesOn(): boolean {
    if (this.sent === this.length && this.canGrow && [...this.calls].some(({ waits }) => waits)) {
      this.length = LENGTHS.find((length) => length > this.length)!;
      this.reserved = this.length;
    }
    return this.sent < this.length;
  }

  /** At its end, waits for a further gap if a call still runs and may lack more. */
  lingers(): boolean {
    this.due += this.gap;
    this.idleGaps++;
    return this.canGrow && this.calls.size > 0 && this.idleGaps <= MAX_IDLE_GAPS;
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
    this.sent = 0;
    this.due = now + AFTER_REFUSAL;
    [...this.calls].filter(({ namesLatest }) => namesLatest).forEach((call) => (call.block = other));
  }

  private wavesFor(areNew: boolean): number {
    return areNew ? this.shape.leastLength : 1;
  }
}
