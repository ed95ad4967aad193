import { type Demand, wavesIn } from './demand.js';
import { covers, type Shape } from './shape.js';

/**
 * A run of equally sized waves (padded batches of PIR lookups) within a burst. Its length can grow but never shrinks,
 * so the servers cannot tell when the user's RPC calls were answered.
 */
export class BurstPart {
  readonly shape: Shape;
  length = 0;
  private readonly maxLength: number;
  private reserved = 0;

  constructor(demand: Demand, maxLength: number) {
    this.shape = demand.shape;
    this.maxLength = Math.min(maxLength, this.shape.lengths.at(-1)!);
    this.reserve(demand);
  }

  get canGrow(): boolean {
    return this.length < this.maxLength;
  }

  hasRoom(demand: Demand, sent: number): boolean {
    const waves = Math.max(sent + 1, this.reserved + wavesIn(this.shape, demand));
    return covers(this.shape, demand.shape) && waves <= this.maxLength;
  }

  /**
   * Reserves waves for further RPC calls, even if the planned waves have spare room. The servers thus cannot infer from
   * the length how soon earlier calls were answered.
   */
  reserve(demand: Demand): void {
    this.reserved = Math.min(this.reserved + wavesIn(this.shape, demand), this.maxLength);
    const padded = this.shape.lengths.find((length) => length >= this.reserved)!;
    this.length = Math.max(this.length, padded);
  }

  /** Raises the length by one step of a fixed scale (1, 2, 4, ...). */
  grow(): void {
    this.length = this.shape.lengths.find((length) => length > this.length)!;
    this.reserved = this.length;
  }
}
