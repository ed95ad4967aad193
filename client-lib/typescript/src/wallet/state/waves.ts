import type { Block } from '../../read/account.js';
import { merge, type UnfinishedCodes } from '../../read/unfinished-codes.js';
import type { ProvenWave, Wave, WaveShape } from '../../read/wave.js';
import { contradicted } from '../../view/headers.js';
import type { Clock } from '../clock.js';
import type { Leaf } from '../evm/leaves.js';
import { isSame } from '../head/head.js';
import type { Parties } from '../head/parties.js';
import type { StateDiffFollower } from './state-diff-follower.js';
import { OutageWatch } from './outage-watch.js';
import { MAX_COUNTED_MISSES, type PendingRead } from './pending-read.js';
import type { ReadHistory } from './read-history.js';
import { SpotChecks } from './spot-checks.js';
import type { StateCache } from './state-cache.js';
import { WaveFiller } from './wave-filler.js';

const MAX_PREFETCHED = 512;

export interface FilledWave {
  readonly block: Block;
  readonly wave: Wave & { readonly unfinished: UnfinishedCodes };
  /** All accounts and slots that this wave looks up, including those fetched only to audit the cache. */
  readonly leaves: readonly Leaf[];
  readonly spotChecked: ReadonlySet<Leaf>;
  /** The slots that fail with their account's proof. A call that waited on would cause another burst. */
  readonly awaitingRoot: readonly Leaf[];
}

/** Assembles and sends waves, and caches the proven results. Holds private data. */
export class Waves {
  readonly outages: OutageWatch;
  private readonly spotChecks: SpotChecks;
  private unfinished: UnfinishedCodes = new Map();

  constructor(
    private readonly parties: Parties,
    private readonly stateDiffs: StateDiffFollower,
    private readonly cache: StateCache,
    private readonly remembered: ReadHistory,
    clock: Clock,
  ) {
    this.outages = new OutageWatch(parties, clock);
    this.spotChecks = new SpotChecks(cache);
  }

  /** Returns a builder for a new wave, which skips the state in `excluded`. */
  filler(shape: WaveShape, block: Block, excluded: Pick<ReadonlySet<Leaf>, 'has'>): WaveFiller {
    return new WaveFiller(shape, block, this.cache, excluded);
  }

  /**
   * Fills a wave in this order: state that RPC requests are waiting for, state that the requests may need later,
   * recently read state, and cached state to audit. The request that lacks the fewest items goes first.
   *
   * @param prefetches whether to include the recently read state
   */
  fill(filler: WaveFiller, reads: readonly PendingRead[], prefetches: boolean, replica: number): FilledWave {
    const lacking = ({ needs }: PendingRead): number => Math.min(needs.length, MAX_COUNTED_MISSES);
    const served = reads.filter(({ failure }) => !failure).sort((one, other) => lacking(one) - lacking(other));
    served.forEach(({ needs, withProofs }) => filler.offer(needs, withProofs));
    served.forEach(({ guesses }) => filler.offer(guesses));
    const recent = this.remembered.newest(MAX_PREFETCHED);
    if (prefetches) {
      filler.offer(recent);
    }
    const awaitingRoot = filler.slotsAwaitingRoot();
    const spotChecked = this.spotChecks.fill(filler, filler.block, recent);
    const wave = { ...filler.wave(replica), unfinished: this.unfinished };
    return { block: filler.block, wave, leaves: filler.leaves(), spotChecked, awaitingRoot };
  }

  /** Sends a wave to both parties. Throws if an answer is missing. */
  async send(block: Block, wave: Wave): Promise<ProvenWave> {
    const proven = await this.outages.watch(() => this.parties.wave(block, wave));
    if (!proven.isIntact) {
      this.unfinished = new Map();
    }
    // The proofs were checked against a state root that the parties supplied. That root must match the root that the
    // wallet already knows for this block.
    if (!isSame(proven.block, block)) {
      throw contradicted(block.number);
    }
    return proven;
  }

  /**
   * Checks the cache against the Merkle proofs that a wave fetched, then caches the fetched state. The caller must have
   * verified the checksums of the answers.
   */
  cacheResults({ wave, spotChecked, awaitingRoot }: FilledWave, proven: ProvenWave): void {
    if (this.spotChecks.contradictsCache(wave, proven)) {
      this.stateDiffs.distrust();
    }
    this.cache.add(wave, proven, spotChecked);
    this.cache.failWithAccounts(awaitingRoot, proven);
    this.unfinished = merge(this.unfinished, wave.unfinished, proven.unfinished ?? new Map());
  }
}
