// Grows a beacon chain whose payloads are an execution client's newest blocks.
import { BeaconChain } from './chain.mjs';

/** @typedef {import('./chain.mjs').Block} Block */
/** @typedef {import('./body.mjs').ExecutionBlock} ExecutionBlock */

/**
 * Blocks are made on demand, and most slots that nobody asks about stay empty, so two weeks of history take a moment.
 * A block finalizes the newest checkpoint before it, which is two epochs sooner than on a real chain.
 */
export class Follower {
  /** @type {Block[]} oldest first */
  blocks = [];
  isFinalizing = true;
  /** @type {ExecutionBlock | undefined} */
  #lastPayload;
  #newestPayload;
  #growing = Promise.resolve();

  /**
   * @param {import('./config.mjs').Config} config
   * @param {() => Promise<ExecutionBlock>} newestPayload
   */
  constructor(config, newestPayload) {
    this.chain = new BeaconChain(config);
    this.#newestPayload = newestPayload;
  }

  /** @returns {Block} */
  get head() {
    return this.blocks.at(-1);
  }

  /**
   * Makes blocks up to a slot, unless the chain has reached it.
   *
   * @param {number} slot
   */
  growTo(slot) {
    const grown = this.#growing.then(async () => {
      if (this.head?.slot >= slot) return;
      const payload = await this.#newestPayload();
      for (const next of this.head ? this.#slotsUpTo(slot) : [slot]) this.#add(next, payload);
    });
    this.#growing = grown.catch(() => {});
    return grown;
  }

  /**
   * Returns the block whose update hands a period over to the next, if there is one yet.
   *
   * @param {number} period
   */
  bestOf(period) {
    const { schedule } = this.chain;
    return this.blocks.findLast(({ slot }) => [slot, slot + 1].every((one) => schedule.periodOf(one) === period));
  }

  /**
   * Each period gets a checkpoint and a block that finalizes it, and so does the last epoch.
   *
   * @param {number} last
   */
  #slotsUpTo(last) {
    const { schedule } = this.chain;
    const slots = [this.head.slot + 1, schedule.epochOf(last - 1) * schedule.epochSlots, last];
    for (let period = schedule.periodOf(this.head.slot) + 1; period <= schedule.periodOf(last); period++) {
      slots.push(period * schedule.periodSlots, period * schedule.periodSlots + 1);
    }
    return [...new Set(slots)].filter((slot) => slot > this.head.slot && slot <= last).toSorted((a, b) => a - b);
  }

  /**
   * @param {number} slot
   * @param {ExecutionBlock} payload
   */
  #add(slot, payload) {
    const { schedule } = this.chain;
    // Helios refuses a payload whose time is not its slot's. No light client recomputes the block's hash.
    const own = { ...payload, timestamp: schedule.timeOf(slot) };
    const execution = schedule.forkAt(slot) === 'gloas' ? (this.#lastPayload ?? own) : own;
    const finalized = this.isFinalizing
      ? this.blocks.findLast((block) => block.slot % schedule.epochSlots === 0)
      : this.head?.finalized;
    this.blocks.push(this.chain.addBlock({ slot, execution, parent: this.head, finalized }));
    this.#lastPayload = own;
  }
}
