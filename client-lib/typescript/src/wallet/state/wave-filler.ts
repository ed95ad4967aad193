import type { Hex } from '../../hex.js';
import type { Account, Block } from '../../read/account.js';
import type { Wave, WaveShape } from '../../read/wave.js';
import type { Leaf } from '../evm/leaves.js';
import { UNKNOWN_ROOT } from './block-writes.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import type { StateCache } from './state-cache.js';

/** Gives a wave's places to leaves in the order in which they are offered. Secret; used once. */
export class WaveFiller {
  private readonly slots = new Map<Hex, Set<Hex>>();
  private readonly known = new Map<Hex, Account>();
  private readonly codes = new Set<Hex>();
  private slotCount = 0;
  private readonly begin = performance.now();

  constructor(
    private readonly shape: WaveShape,
    readonly block: Block,
    private readonly cache: StateCache,
    private readonly excluded: ReadonlySet<Leaf>,
  ) {}

  private get hasAccountPlace(): boolean {
    return this.slots.size - this.known.size < this.shape.accounts;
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
      const slots = fits && !this.excluded.has(leaf) && isLacking() ? this.place(account, leaf === account) : undefined;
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
    return [...this.slots].flatMap(([account, slots]) => [
      ...(this.known.has(account) ? [] : [account]),
      ...[...slots].map((slot) => account + slot),
    ]);
  }

  wave(replica: number): Wave {
    const { shape, known, cache } = this;
    const leaves = [...this.slots].map(([address, slots]) => ({ address, slots: [...slots] }));
    return {
      shape,
      leaves,
      codes: [...this.codes],
      known: [...known.values()],
      hasCode: (hash) => cache.codes.find(hash) !== undefined,
      replica,
      begin: this.begin,
    };
  }

  /** A slot or a code needs no place for its account if the storage root at this block is at hand. */
  private place(account: Hex, isWantedItself: boolean): Set<Hex> | undefined {
    if (!this.slots.has(account) || (isWantedItself && this.known.has(account))) {
      const atHand = isWantedItself ? undefined : this.withRoot(account);
      if (atHand !== undefined) {
        this.known.set(account, atHand);
      } else if (this.hasAccountPlace) {
        this.known.delete(account);
      } else {
        return undefined;
      }
      this.slots.set(account, this.slots.get(account) ?? new Set());
    }
    return this.slots.get(account);
  }

  /** A public contract's account may have been carried, and so has no proof. A wave reads only its block and its root. */
  private withRoot(address: Hex): Account | undefined {
    const { block, cache } = this;
    const [proof, listed] = [cache.proof(block, address) as Account | undefined, cache.listedAccount(block, address)];
    if (proof !== undefined || listed === undefined || listed.storageHash === UNKNOWN_ROOT) {
      return proof;
    }
    const numbers = { nonce: Number(listed.nonce), balance: BigInt(listed.balance) };
    return { ...listed, ...numbers, address, accountProof: [], storageProof: [], block, root: 'both parties' };
  }
}
