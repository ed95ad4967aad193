import type { Block } from '../../read/account.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import type { Leaf } from '../evm/leaves.js';
import { UNKNOWN_ROOT } from './block-writes.js';
import { isCode } from './leaf.js';
import { provenBy, type StateCache, type Value } from './state-cache.js';
import type { WaveFiller } from './wave-filler.js';

/**
 * Proves leaves anew that change lists have carried, in the places of waves that would hold dummies. What they prove is
 * compared and not kept: else a later burst would show how many places were spare. Secret.
 */
export class SpotChecks {
  /** Those that have had their turn, until all have. */
  private checked = new Set<Leaf>();

  constructor(private readonly cache: StateCache) {}

  /** Gives a wave's spare places to those of these leaves whose turn it is, and returns what it has added. */
  fill(filler: WaveFiller, block: Block, leaves: readonly Leaf[]): Set<Leaf> {
    const { cache } = this;
    if (!cache.restsOnChangeList(block)) {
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

  /** Returns whether a wave proves that a value which a change list has carried is wrong. */
  findsFault(asked: Wave, wave: ProvenWave): boolean {
    const { cache } = this;
    return (
      cache.restsOnChangeList(wave.block) &&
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
