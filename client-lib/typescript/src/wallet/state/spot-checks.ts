import type { Block } from '../../read/account.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import type { Leaf } from '../evm/leaves.js';
import { UNKNOWN_ROOT } from './block-writes.js';
import { isCode } from './leaf.js';
import { provenBy, type StateCache } from './state-cache.js';
import type { Value } from './value.js';
import type { WaveFiller } from './wave-filler.js';

/**
 * Audits change lists (the PIR servers' unproven state diffs) by fetching Merkle proofs of cached values in place of
 * dummy lookups. The results are compared but not cached: otherwise later traffic would reveal how many lookups were
 * spare. Holds private data.
 */
export class SpotChecks {
  /** The accounts and slots already audited in this round-robin pass. Cleared once all have been. */
  private checked = new Set<Leaf>();

  constructor(private readonly cache: StateCache) {}

  /**
   * Fills the spare capacity of a wave of PIR lookups with the cached values that are next to be audited, and returns
   * those added.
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
   * Returns whether a fetched Merkle proof contradicts a cached value that relies on a change list (the PIR servers'
   * state diff).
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
