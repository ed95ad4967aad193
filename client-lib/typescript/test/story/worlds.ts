/** A part of a story, as it is in the first world and in the second. */
type Pair = readonly [any, any];

const MODULUS = 2 ** 31 - 1;

/** Draws two stories from a template; two-worlds.json has the language. A seed gives the same pair as in Java. */
export class Worlds {
  private state: number;

  constructor(
    private readonly parts: Record<string, unknown>,
    seed: number,
  ) {
    this.state = 1 + (Math.abs(seed) % (MODULUS - 1));
  }

  draw(node: any): Pair {
    if (typeof node !== 'object' || node === null) {
      return [node, node];
    }
    if (Array.isArray(node)) {
      const items = node.map((item) => this.draw(item));
      return [items.map(([first]) => first), items.map(([, second]) => second)];
    }
    if (node.part) {
      return this.draw(this.parts[node.part]);
    }
    if (node.public) {
      return this.draw(node.public[this.below(node.public.length)]);
    }
    if (node.secret) {
      const [first, second] = this.twoBelow(node.secret.length);
      return [this.draw(node.secret[first])[0], this.draw(node.secret[second])[1]];
    }
    if (node.somewhere) {
      const places = this.twoBelow(node.among.length + 1);
      const [step, among] = [this.draw(node.somewhere), this.draw(node.among)];
      places.forEach((place, world) => among[world].splice(place, 0, step[world]));
      return among;
    }
    const [first, second] = this.draw(Object.entries(node));
    return [Object.fromEntries(first), Object.fromEntries(second)];
  }

  private twoBelow(bound: number): number[] {
    const first = this.below(bound);
    return [first, (first + 1 + this.below(bound - 1)) % bound];
  }

  /** Lehmer's generator, MINSTD. */
  private below(bound: number): number {
    this.state = (this.state * 48_271) % MODULUS;
    return this.state % bound;
  }
}
