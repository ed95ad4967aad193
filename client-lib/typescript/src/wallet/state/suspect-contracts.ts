import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { Leaf } from '../evm/leaves.js';
import type { CallProfile } from './call-profile.js';
import { accountOf } from './leaf.js';

/** A contract that could signal to a party, and what to tell the user. */
export interface SuspectContract {
  readonly contract: Hex;
  readonly message: string;
}

/**
 * A new leaf gives its contract two points, and an upgrade does that once. The outermost contract gets one at least, since a
 * token could spread its signals over its neighbours in a multicall.
 */
const MAX_POINTS = 6;
const MAX_CONTRACTS = 256;
const MAX_LEAVES = 4096;

/**
 * Finds the contracts whose repeated call keeps reading new leaves. Each time causes a burst, so such a contract can signal to a
 * party. Only the user is told: no traffic depends on it. Secret.
 */
export class SuspectContracts {
  private readonly points = new Recent<Hex, number>(MAX_CONTRACTS);
  /** What calls have ceased to read. It is at hand, so going back to it causes no burst. */
  private readonly dropped = new Recent<Leaf, true>(MAX_LEAVES);

  /** @param tell hears of each contract once */
  constructor(private readonly tell: (suspect: SuspectContract) => void) {}

  /** Notes what a request has read the time before, which is nothing for its first, and what it has read now. */
  note(profile: CallProfile, before: readonly Leaf[], now: readonly Leaf[]): void {
    if (before.length === 0 || profile.called.length === 0) {
      return;
    }
    const unread = new Set(before);
    const called = new Set(profile.called);
    const [outermost] = profile.called;
    const readers = now
      .filter((leaf) => !unread.has(leaf) && !this.dropped.get(leaf))
      // A contract could otherwise evade the count by reading another account each time.
      .map((leaf) => (called.has(accountOf(leaf)) ? accountOf(leaf) : outermost));
    new Set(readers).forEach((contract) => this.give(contract, 2));
    if (readers.length > 0 && !readers.includes(outermost)) {
      this.give(outermost, 1);
    }
    now.forEach((leaf) => unread.delete(leaf));
    unread.forEach((leaf) => this.dropped.set(leaf, true));
  }

  private give(contract: Hex, more: number): void {
    const before = this.points.get(contract) ?? 0;
    this.points.set(contract, before + more);
    if (before < MAX_POINTS && before + more >= MAX_POINTS) {
      const message =
        `Repeated calls of ${contract} keep reading new state, and the parties see when. It, or a contract that it calls, ` +
        'could spell your address to them that way. Unless you trust it, stop your wallet from polling it.';
      this.tell({ contract, message });
    }
  }
}
