import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import type { CommonView } from '../view/common.js';
import { asFailure, misbehaves, MorphogenError } from '../failure.js';
import type { Nodes } from '../transport/nodes.js';
import { type OverflowEntry, readOverflow } from './overflow.js';
import { DEADLINE_MILLIS } from './plan.js';
import type { Epoch } from '../view/view.js';

/** The digest of no list. */
export const NONE = '0'.repeat(64);
const MOST_EPOCHS = 4;

/**
 * The keys without a row, at the epochs that are looked up. For each such epoch the whole list is fetched once,
 * whatever is looked up and found, so nobody sees who needs it. One answer of any node is enough, since both parties
 * state the list's digest.
 */
export class Overflows {
  /** By the lists' digests, the newest last. */
  private readonly lists = new Map<string, Promise<OverflowEntry[]>>();

  constructor(private readonly nodes: readonly [Nodes, Nodes]) {}

  /** Returns the list of an epoch that both parties serve. */
  of(view: CommonView, epoch: Epoch): Promise<readonly OverflowEntry[]> {
    if (epoch.overflow === NONE) {
      return Promise.resolve([]);
    }
    const key = `${epoch.digest} ${epoch.overflow}`;
    const known = this.lists.get(key);
    if (known !== undefined) {
      return known;
    }
    const list = this.fetch(view, epoch);
    // A list that did not come is asked for anew by the next lookup.
    list.catch(() => this.lists.delete(key));
    this.lists.set(key, list);
    if (this.lists.size > MOST_EPOCHS) {
      this.lists.delete(this.lists.keys().next().value!);
    }
    return list;
  }

  private async fetch({ agreement }: CommonView, { number, digest, overflow }: Epoch): Promise<OverflowEntry[]> {
    const byParty = agreement.generations.map(({ shards, number: generation }, party) =>
      this.nodes[party]
        .attempts(shards.flatMap(({ replicas }) => replicas))
        .map((node, attempt) => ({ party, node, attempt, at: { generation, epoch: number, digest } })),
    );
    // The nodes of both parties take turns. Which party is first depends on the epoch.
    const sources = (number % 2 === 0 ? byParty : byParty.reverse()).flat();
    sources.sort((one, other) => one.attempt - other.attempt);
    let last = new MorphogenError('UNAVAILABLE', 'Neither party has a node for browsers.');
    for (const { party, node, at } of sources) {
      try {
        const list = await this.nodes[party].overflow(node, at, DEADLINE_MILLIS / sources.length);
        if (bytesToHex(sha256(list)) !== overflow) {
          throw misbehaves(party, 'a node has sent a wrong list of keys without a row');
        }
        return readOverflow(list);
      } catch (error) {
        last = asFailure(error);
      }
    }
    throw last;
  }
}
