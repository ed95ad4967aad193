import type { WaveShape } from '../../read/wave.js';
import { type Demand, wavesIn } from './demand.js';
import { covers, isSmall, type Shape, SMALL_WITH_CODE } from './shape.js';

/**
 * A run of waves of one shape within a burst. Its length can grow but never shrinks, so the parties cannot tell when
 * the user's RPC calls were answered.
 */
export class BurstPart {
  readonly shape: Shape;
  length = 0;
  private readonly maxLength: number;
  /** The lengths that were reached by wide growth. They outlast a move, so that it repeats every capacity. */
  private readonly wideLengths = new Set<number>();
  private reserved = 0;

  constructor(demand: Demand, maxLength: number) {
    this.shape = demand.shape;
    this.maxLength = Math.min(maxLength, this.shape.lengths.at(-1)!);
    this.reserve(demand);
  }

  get canGrow(): boolean {
    return this.length < this.maxLength;
  }

  /**
   * Whether an unknown storage root can delay a slot, so that dust could show which public contract a call reads. That
   * is so where small waves alternate or are wide.
   */
  get dependsOnRoots(): boolean {
    return this.shape === SMALL_WITH_CODE || this.wideLengths.size > 0;
  }

  /** Returns the capacity of the wave with this number, counted from 0. */
  capacityOf(wave: number): WaveShape {
    const { capacities, wide = capacities } = this.shape;
    return (this.wideLengths.has(this.lengthAbove(wave)) ? wide : capacities)[wave % capacities.length];
  }

  hasRoom(demand: Demand, sent: number): boolean {
    const waves = Math.max(sent + 1, this.reserved + wavesIn(this.shape, demand));
    return covers(this.shape, demand.shape) && waves <= this.maxLength;
  }

  /**
   * Reserves waves for further RPC calls, even if the planned waves have spare room. The parties thus cannot infer from
   * the length how soon earlier calls were answered.
   */
  reserve(demand: Demand): void {
    this.reserved = Math.min(this.reserved + wavesIn(this.shape, demand), this.maxLength);
    const padded = this.shape.lengths.find((length) => length >= this.reserved)!;
    this.length = Math.max(this.length, padded);
  }

  /** Raises the length by one step of a fixed scale (1, 2, 4, ...). */
  grow(isWide: boolean): void {
    this.length = this.lengthAbove(this.length);
    this.reserved = this.length;
    if (isWide && isSmall(this.shape)) {
      this.wideLengths.add(this.length);
    }
  }

  private lengthAbove(waves: number): number {
    return this.shape.lengths.find((length) => length > waves)!;
  }
}
