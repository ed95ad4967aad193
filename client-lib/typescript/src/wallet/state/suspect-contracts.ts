import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { Leaf } from '../evm/leaves.js';
import type { CallProfile } from './call-profile.js';
import { accountOf } from './leaf.js';

/** A contract that could leak data to a PIR server by triggering lookups, and the warning to show the user. */
export interface SuspectContract {
  readonly contract: Hex;
  readonly message: string;
}

/**
 * The score at which a contract is reported as a possible covert channel. It scores two whenever a repeated call reads
 * new state of it, as happens once after an upgrade. The outermost contract scores at least one, since a token could
 * spread such reads over its neighbours in a multicall.
 */
const MAX_POINTS = 6;
const MAX_CONTRACTS = 256;
const MAX_LEAVES = 4096;

/**
 * Detects contracts that keep reading new state when the same call is repeated. Each cache miss causes visible PIR
 * traffic, which gives the contract a covert channel to a server. Detection only warns the user, and never affects
 * traffic. Holds private data.
 */
export class SuspectContracts {
  private readonly points = new Recent<Hex, number>(MAX_CONTRACTS);
  /**
   * State that repeated calls have stopped reading. It is still cached, so reading it again causes no traffic and is
   * not suspicious.
   */
  private readonly dropped = new Recent<Leaf, true>(MAX_LEAVES);

  /** @param report called once for each contract that becomes suspect */
  constructor(private readonly report: (suspect: SuspectContract) => void) {}

  /**
   * Raises the suspicion score of contracts if a repeated request has read new state. `before` is what it read last
   * time; empty on its first run.
   */
  note(profile: CallProfile, before: readonly Leaf[], now: readonly Leaf[]): void {
    if (before.length === 0 || profile.called.length === 0) {
      return;
    }
    const unread = new Set(before);
    const called = new Set(profile.called);
    const [outermost] = profile.called;
    const readers = now
      .filter((leaf) => !unread.has(leaf) && !this.dropped.get(leaf))
      // Blame the outermost contract for accounts not called directly, or it could evade detection by reading a
      // different one each time.
      .map((leaf) => (called.has(accountOf(leaf)) ? accountOf(leaf) : outermost));
    new Set(readers).forEach((contract) => this.addPoints(contract, 2));
    if (readers.length > 0 && !readers.includes(outermost)) {
      this.addPoints(outermost, 1);
    }
    now.forEach((leaf) => unread.delete(leaf));
    unread.forEach((leaf) => this.dropped.set(leaf, true));
  }

  private addPoints(contract: Hex, more: number): void {
    const before = this.points.get(contract) ?? 0;
    this.points.set(contract, before + more);
    if (before < MAX_POINTS && before + more >= MAX_POINTS) {
      const message =
        `Repeated calls of ${contract} keep reading new state, and the parties see when. It, or a contract that it calls, ` +
        'could spell your address to them that way. Unless you trust it, stop your wallet from polling it.';
      this.report({ contract, message });
    }
  }
}
