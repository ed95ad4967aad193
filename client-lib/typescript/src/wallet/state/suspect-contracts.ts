import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { Leaf } from '../evm/leaves.js';
import type { CallProfile } from './call-profile.js';
import { accountOf } from './leaf.js';

/**
 * A warning about a contract that may be signalling to a PIR server by causing cache misses, whose timing the server
 * sees.
 */
export interface SuspectContract {
  readonly contract: Hex;
  readonly message: string;
}

/**
 * The score at which the wallet warns that a contract may be signalling to a PIR server through cache misses.
 *
 * A contract gets two points whenever a repeated eth_call reads a new part of that contract's state, so a single proxy
 * upgrade triggers no warning. Each time, the call's `to` contract gets at least one point, because a malicious token
 * in a multicall could spread the blame by reading the other tokens' state.
 */
const MAX_POINTS = 6;
const MAX_CONTRACTS = 256;
const MAX_LEAVES = 4096;

/**
 * Detects contracts that keep reading new state when the same eth_call is repeated. Each cache miss causes visible PIR
 * traffic, which gives the contract a covert channel to a server. Detection only warns the user, and never affects
 * traffic. Holds private data.
 */
export class SuspectContracts {
  private readonly points = new Recent<Hex, number>(MAX_CONTRACTS);
  /**
   * State that earlier runs of a repeated eth_call read, but a later run did not. This state is still cached, so a
   * contract that reads it again causes no PIR traffic and cannot signal to a server.
   */
  private readonly dropped = new Recent<Leaf, true>(MAX_LEAVES);

  /** @param report called once for each contract suspected of signalling to a PIR server through cache misses */
  constructor(private readonly report: (suspect: SuspectContract) => void) {}

  /**
   * Raises the suspicion score of contracts that read new state when an RPC request is repeated. Such reads cause PIR
   * traffic, which a contract can use to signal to a server.
   *
   * @param before the state that the same request read last time; empty on the first run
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
      // If the RPC request does not name this account as a call target, blame the request's `to` contract. A malicious
      // contract then cannot avoid suspicion by reading a different account each time.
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
