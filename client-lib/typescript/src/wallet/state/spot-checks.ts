import type { Block } from '../../read/account.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import type { Leaf } from '../evm/leaves.js';
import { UNKNOWN_ROOT } from './block-writes.js';
import { isCode } from './leaf.js';
import { provenBy, type StateCache } from './state-cache.js';
import type { Value } from './value.js';
import type { WaveFiller } from './wave-filler.js';

/**
 * Audits the parties' change lists, which are unproven. Lookups that would only pad a wave fetch Merkle proofs of
 * cached accounts and slots instead. The proofs are compared with the cache and then discarded: reusing them would skip
 * later lookups, and so tell the parties how much of the wave was padding. Holds private data.
 */
export class SpotChecks {
  /** The cached accounts and slots already picked for an audit by Merkle proof. Cleared once all have had a turn. */
  private checked = new Set<Leaf>();

  constructor(private readonly cache: StateCache) {}

  /**
   * Fills the spare capacity of a wave with cached accounts and slots, to audit them against fresh Merkle proofs.
   * Returns those added.
   */
  fill(filler: WaveFiller, block: Block, leaves: readonly Leaf[]): Set<Leaf> {
    const { cache } = this;
    if (!cache.dependsOnChangeList(block)) {
      return new Set();
    }
    const carried = leaves.filter((leaf) => !isCode(leaf) && !cache.proof(block, leaf) && cache.find(block, leaf));
    const done = carried.filter((leaf) => this.checked.has(leaf));
    this.checked = new Set(done.length === carried.length ? [] : done);
    const before = new Set(filler.leaves());
    filler.offer(
      carried.filter((leaf) => !this.checked.has(leaf)),
      true,
    );
    const added = filler.leaves().filter((leaf) => !before.has(leaf));
    added.forEach((leaf) => this.checked.add(leaf));
    return new Set(added);
  }

  /**
   * Returns whether a fetched Merkle proof contradicts a cached account or slot that was kept current with change
   * lists.
   */
  contradictsCache(asked: Wave, wave: ProvenWave): boolean {
    const { cache } = this;
    return (
      cache.dependsOnChangeList(wave.block) &&
      provenBy(asked, wave).some(({ leaf, value }) => differ(cache.find(wave.block, leaf) ?? value, value))
    );
  }
}

function differ(carried: Value, real: Value): boolean {
  if (typeof carried === 'string' || typeof real === 'string') {
    return carried !== real;
  }
  const hasOtherRoot = carried.storageHash !== UNKNOWN_ROOT && carried.storageHash !== real.storageHash;
  return (
    hasOtherRoot ||
    carried.nonce !== real.nonce ||
    carried.balance !== real.balance ||
    carried.codeHash !== real.codeHash
  );
}
