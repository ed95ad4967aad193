/** Random numbers that depend only on the seed (Mulberry32). */
export class Random {
  constructor(private state: number) {}

  /** Returns a random number generator with a fixed seed, which it prints; SEED=N sets another. */
  static printed(): Random {
    const seed = Number(process.env.SEED ?? 1);
    console.log(`SEED=${seed}`);
    return new Random(seed);
  }

  below(bound: number): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.state ^ (this.state >>> 15), 1 | this.state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * bound);
  }

  hex(bytes: number): string {
    return Array.from({ length: bytes }, () => this.below(256).toString(16).padStart(2, '0')).join('');
  }
}
