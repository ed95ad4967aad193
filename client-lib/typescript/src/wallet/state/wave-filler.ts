import type { Hex } from '../../hex.js';
import type { Account, Block } from '../../read/account.js';
import type { Wave, WaveShape } from '../../read/wave.js';
import type { Leaf } from '../evm/leaves.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import type { StateCache } from './state-cache.js';

/** Gives a wave's places to leaves in the order in which they are offered. Secret; used once. */
export class WaveFiller {
  private readonly slots = new Map<Hex, Set<Hex>>();
  private readonly known: Account[] = [];
  private readonly codes = new Set<Hex>();
  private slotCount = 0;
  private readonly begin = performance.now();

  constructor(
    private readonly shape: WaveShape,
    private readonly block: Block,
    private readonly cache: StateCache,
  ) {}

  private get hasAccountPlace(): boolean {
    return this.slots.size - this.known.length < this.shape.accounts;
  }

  /** Takes those of these leaves that are not known, as far as there is room. */
  offer(leaves: readonly Leaf[], withProofs = false): void {
    const { shape, block, cache } = this;
    for (const wanted of leaves) {
      // The account tells whether the code is at hand, or needs a burst with code.
      const leaf = isCode(wanted) && shape.codes === 0 ? accountOf(wanted) : wanted;
      const [account, slot] = [accountOf(leaf), slotOf(leaf)];
      const fits = isCode(leaf) || (slot ? this.slotCount < shape.slots : this.hasAccountPlace);
      const isLacking = () =>
        !(withProofs ? cache.proof(block, leaf) : cache.find(block, leaf)) && !cache.failure(block, leaf);
      const slots = fits && isLacking() ? this.place(account) : undefined;
      if (slots && isCode(leaf)) {
        this.codes.add(account);
      } else if (slots && slot && !slots.has(slot)) {
        slots.add(slot);
        this.slotCount++;
      }
    }
  }

  /** Returns the accounts and slots that have a place. */
  leaves(): Leaf[] {
    return [...this.slots].flatMap(([account, slots]) => [account, ...[...slots].map((slot) => account + slot)]);
  }

  wave(replica: number): Wave {
    const { shape, known, cache } = this;
    const leaves = [...this.slots].map(([address, slots]) => ({ address, slots: [...slots] }));
    return {
      shape,
      leaves,
      codes: [...this.codes],
      known,
      hasCode: (hash) => cache.codes.find(hash) !== undefined,
      replica,
      begin: this.begin,
    };
  }

  /** An account needs no place if its proof at this block is at hand, and with it its storage root. */
  private place(account: Hex): Set<Hex> | undefined {
    if (!this.slots.has(account)) {
      const proof = this.cache.proof(this.block, account) as Account | undefined;
      if (proof !== undefined) {
        this.known.push(proof);
      } else if (!this.hasAccountPlace) {
        return undefined;
      }
      this.slots.set(account, new Set());
    }
    return this.slots.get(account);
  }
}
