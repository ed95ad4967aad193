import type { Block } from '../../read/account.js';
import type { ProvenWave, Wave, WaveShape } from '../../read/wave.js';
import { contradicted } from '../../view/headers.js';
import type { Leaf } from '../evm/leaves.js';
import { isSame } from '../head/head.js';
import type { Parties } from '../head/parties.js';
import type { ListFollower } from './list-follower.js';
import type { PendingRead } from './pending-read.js';
import type { RememberedReads } from './remembered-reads.js';
import { SpotChecks } from './spot-checks.js';
import type { StateCache } from './state-cache.js';
import { WaveFiller } from './wave-filler.js';

const MAX_PREFETCHED = 512;

export interface Filled {
  readonly block: Block;
  readonly wave: Wave;
  /** The accounts and slots that have a place, the spot-checked ones included. */
  readonly leaves: readonly Leaf[];
  readonly spotChecked: ReadonlySet<Leaf>;
}

/** Fills a wave, sends it, and keeps what it has proved. Secret. */
export class Waves {
  private readonly spotChecks: SpotChecks;

  constructor(
    private readonly parties: Parties,
    private readonly lists: ListFollower,
    private readonly cache: StateCache,
    private readonly remembered: RememberedReads,
  ) {
    this.spotChecks = new SpotChecks(cache);
  }

  /** Returns an empty wave, in which these leaves will get no place. */
  filler(shape: WaveShape, block: Block, excluded: ReadonlySet<Leaf> = new Set()): WaveFiller {
    return new WaveFiller(shape, block, this.cache, excluded);
  }

  /** @param prefetches whether spare places take what the last requests read */
  fill(filler: WaveFiller, reads: readonly PendingRead[], prefetches: boolean, replica: number): Filled {
    const served = reads.filter(({ failure }) => !failure).sort((one, other) => one.needs.length - other.needs.length);
    served.forEach(({ needs, withProofs }) => filler.offer(needs, withProofs));
    served.forEach(({ guesses }) => filler.offer(guesses));
    const recent = this.remembered.newest(MAX_PREFETCHED);
    if (prefetches) {
      filler.offer(recent);
    }
    const spotChecked = this.spotChecks.fill(filler, filler.block, recent);
    return { block: filler.block, wave: filler.wave(replica), leaves: filler.leaves(), spotChecked };
  }

  /** Fails if an answer is missing. */
  async send(block: Block, wave: Wave): Promise<ProvenWave> {
    const proven = await this.parties.wave(block, wave);
    // The parties name a block by its hash, and could state another root for it than was vouched for.
    if (!isSame(proven.block, block)) {
      throw contradicted(block.number);
    }
    return proven;
  }

  /** Keeps what a wave with right seals has proved. */
  keep({ wave, spotChecked }: Filled, proven: ProvenWave): void {
    if (this.spotChecks.findsFault(wave, proven)) {
      this.lists.distrust();
    }
    this.cache.add(wave, proven, spotChecked);
  }
}
