import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { Leaf } from '../evm/leaves.js';
import { MAX_ORDINARY } from '../schedule/call-size.js';
import type { CallProfile } from './call-profile.js';
import { accountOf } from './leaf.js';

/**
 * A warning about a contract that may be signalling to a party by causing cache misses, whose timing the party sees.
 */
export interface SuspectContract {
  readonly contract: Hex;
  readonly message: string;
}

/**
 * The score at which the wallet warns that a contract may be signalling to a party through cache misses.
 *
 * A contract gets two points whenever a repeated eth_call reads a new part of that contract's state, so a single proxy
 * upgrade triggers no warning. Each time, the call's `to` contract gets at least one point, because a malicious token
 * in a multicall could spread the blame by reading the other tokens' state.
 */
const MAX_POINTS = 6;
/** An honest call needs one burst, and a second one if it turns out to lack bytecode. */
const MAX_BURSTS = 2;
/** A portfolio also changes between shapes of waves, and fills a further burst with each `TARGETS_PER_BURST`. */
const MAX_PORTFOLIO_BURSTS = 4;
const TARGETS_PER_BURST = 128;
const MAX_CONTRACTS = 256;
const MAX_LEAVES = 4096;

/**
 * Detects contracts that keep reading new state, within one eth_call or when it is repeated. Each cache miss causes
 * visible waves, which give the contract a covert channel to a party. Detection only warns the user, and never affects
 * traffic. Holds private data.
 */
export class SuspectContracts {
  private readonly points = new Recent<Hex, number>(MAX_CONTRACTS);
  /**
   * State that earlier runs of a repeated eth_call read, but a later run did not. This state is still cached, so a
   * contract that reads it again causes no wave and cannot signal to a party.
   */
  private dropped = new Recent<Leaf, true>(MAX_LEAVES);

  /** @param report called once for each contract suspected of signalling to a party through cache misses */
  constructor(private readonly report: (suspect: SuspectContract) => void) {}

  /**
   * Raises the suspicion score of contracts that read new state when an RPC request is repeated. Such reads cause
   * waves, which a contract can use to signal to a party.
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

  /**
   * Warns of a contract whose single call has caused too many bursts, whose lengths it chooses.
   *
   * @param needs the state that the call last waited for. If it belongs to one contract of a multicall, that contract
   *   is named too
   */
  noteBursts({ called, size: { targets } }: CallProfile, bursts: number, needs: readonly Leaf[]): void {
    if (bursts <= (targets > MAX_ORDINARY ? MAX_PORTFOLIO_BURSTS + targets / TARGETS_PER_BURST : MAX_BURSTS)) {
      return;
    }
    const owners = [...new Set(needs.map(accountOf))];
    // A deployless call has no `to` contract, so only the state that it reads can name a suspect.
    const readers =
      called.length === 0 ? owners.slice(0, 1) : owners.filter((one) => owners.length === 1 && called.includes(one));
    for (const contract of [...called.slice(0, 1), ...readers]) {
      this.addPoints(contract, MAX_POINTS, `One call of ${contract} kept`);
    }
  }

  /** Call it when the cache is replaced, since all state causes traffic again then. */
  forgetCache(): void {
    this.dropped = new Recent(MAX_LEAVES);
  }

  private addPoints(contract: Hex, more: number, subject = `Repeated calls of ${contract} keep`): void {
    const before = this.points.get(contract) ?? 0;
    this.points.set(contract, before + more);
    if (before < MAX_POINTS && before + more >= MAX_POINTS) {
      const message =
        `${subject} reading new state, and the parties see when. Honest contracts do this too, such as price feeds. ` +
        'A dishonest one could signal to a party that way, which only cover traffic prevents.';
      this.report({ contract, message });
    }
  }
}
