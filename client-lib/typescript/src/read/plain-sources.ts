import { shuffled } from './batch.js';
import { MorphogenError } from '../failure.js';
import { type CommonView, partiesWithoutNode } from '../view/common.js';
import type { Replica } from '../view/view.js';

const MAX_ATTEMPTS_PER_PARTY = 3;

/** Chooses the parties and replicas that one plain reader asks, by how often they have failed it. */
export class Sources {
  /** Of both parties, in the order in which to ask them. */
  private readonly nodes: readonly string[];
  private readonly attemptsPerParty: number;
  private readonly partyFailures = [0, 0];
  private readonly nodeFailures = new Map<string, number>();

  constructor({ agreement }: CommonView) {
    const replicas = agreement.generations.flatMap(({ shards }) => shards.map((shard) => shard.replicas));
    this.nodes = shuffled(replicas.flat().map(({ web }) => web));
    this.attemptsPerParty = Math.min(MAX_ATTEMPTS_PER_PARTY, Math.max(1, ...replicas.map(({ length }) => length)));
    // A node that hangs would hold the read up for its whole deadline, so the other party is asked first.
    partiesWithoutNode(agreement).forEach((party) => this.partyFailures[party]++);
  }

  /**
   * Fetches until nobody fails: first from both parties, or from the one that has failed less, and then from each alone,
   * by turns. Throws the last failure if that is not enough.
   *
   * @param fetch fetches what is still missing, and tells the attempt who has failed to supply it
   */
  async untilComplete(fetch: (attempt: Attempt) => Promise<void>): Promise<void> {
    let failure = await this.attempt(this.preferred(), fetch);
    const first = this.preferred() ?? 0;
    for (let i = 0; failure !== undefined && i < 2 * this.attemptsPerParty; i++) {
      failure = await this.attempt((first + i) % 2, fetch);
    }
    if (failure !== undefined) {
      throw failure;
    }
  }

  /** Returns the replica to ask. One that is not ready may have become so since the party said that. */
  replica(replicas: readonly Replica[]): string | undefined {
    const rank = ({ web, isReady }: Replica) => 2 * (this.nodeFailures.get(web) ?? 0) + Number(!isReady);
    return replicas
      .filter(({ web }) => web !== '')
      .sort((one, other) => rank(one) - rank(other) || this.nodes.indexOf(one.web) - this.nodes.indexOf(other.web))
      .at(0)?.web;
  }

  private preferred(): number | undefined {
    const [zero, one] = this.partyFailures;
    return zero === one ? undefined : Number(one < zero);
  }

  private async attempt(
    party: number | undefined,
    fetch: (attempt: Attempt) => Promise<void>,
  ): Promise<MorphogenError | undefined> {
    const attempt = new Attempt(party, this);
    await fetch(attempt);
    attempt.failures.forEach((_, failed) => this.partyFailures[failed]++);
    attempt.suspects.forEach((node) => this.nodeFailures.set(node, (this.nodeFailures.get(node) ?? 0) + 1));
    return attempt.failures.get(0) ?? attempt.failures.get(1);
  }
}

/** One attempt to fetch some leaves or codes: whom it asks, and who has failed. Keys are in hex. */
export class Attempt {
  /** The first of each party. */
  readonly failures = new Map<number, MorphogenError>();
  readonly suspects = new Set<string>();
  private readonly asked = [new Set<string>(), new Set<string>()];

  constructor(
    private readonly onlyParty: number | undefined,
    private readonly sources: Sources,
  ) {}

  /**
   * Returns the party to ask for a key. The first nibble of the contract, the code hash or the prefix decides, so that the
   * branch and the group of a prefix come from one party, and it is clear who has left them out.
   */
  party(key: string): number {
    return this.onlyParty ?? parseInt(key[key.length > 64 ? 0 : 2] ?? '0', 16) % 2;
  }

  /** Returns the node to ask for a shard; if there is none, the party has failed. */
  node(party: number, replicas: readonly Replica[]): string | undefined {
    const node = this.sources.replica(replicas);
    if (node === undefined) {
      this.failed(
        party,
        [],
        new MorphogenError('UNAVAILABLE', `Party ${party} has a shard without a node for browsers.`),
      );
    } else {
      this.asked[party].add(node);
    }
    return node;
  }

  failed(party: number, nodes: readonly string[], failure: MorphogenError): void {
    this.failures.set(party, this.failures.get(party) ?? failure);
    nodes.forEach((node) => this.suspects.add(node));
  }

  /** Notes that what stands under a key was wrong or missing. Any node that answered for its party may be the cause. */
  refuse(key: string, what: string): void {
    const party = this.party(key);
    if (!this.failures.has(party)) {
      const failure = new MorphogenError('PARTY_MISBEHAVES', `Neither party has supplied ${what}.`, {
        party: `${party}`,
      });
      this.failed(party, [...this.asked[party]], failure);
    }
  }
}
