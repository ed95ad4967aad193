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
import type { PendingRead } from './pending-read.js';
import type { ReadHistory } from './read-history.js';
import { SpotChecks } from './spot-checks.js';
import type { StateCache } from './state-cache.js';
import type { StateGates } from './state-gates.js';
import { type Place, WaveFiller } from './wave-filler.js';

const MAX_PREFETCHED = 512;
/** A request that has got nothing from this many waves has its turn in the next, so that no caller can starve it. */
const MAX_WAVES_WITHOUT_PROGRESS = 4;
const LEAVES_OF_A_TURN = 2;

export interface FilledWave {
  readonly block: Block;
  readonly wave: Wave & { readonly unfinished: UnfinishedCodes };
  /** All accounts and slots that this wave looks up, including those fetched only to audit the cache. */
  readonly leaves: readonly Leaf[];
  readonly spotChecked: ReadonlySet<Leaf>;
  /** The slots that fail with their account's proof. A call that waited on would cause another burst. */
  readonly awaitingRoot: readonly Leaf[];
  readonly places: readonly Place[];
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
    private readonly gates: StateGates,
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
   * recently read state, and cached state to audit. The request that lacks the fewest items goes first, after a few
   * items of each that has waited long.
   *
   * @param prefetches whether to include the recently read state
   */
  fill(filler: WaveFiller, reads: readonly PendingRead[], prefetches: boolean, replica: number): FilledWave {
    const served = reads.filter(({ failure }) => !failure);
    served.filter(({ isWaiting }) => isWaiting).forEach((read) => read.wavesWithoutProgress++);
    served
      .filter(({ isWaiting, wavesWithoutProgress }) => isWaiting && wavesWithoutProgress > MAX_WAVES_WITHOUT_PROGRESS)
      .sort((one, other) => other.wavesWithoutProgress - one.wavesWithoutProgress)
      .forEach(({ needs, withProofs, view }) => filler.offer(needs.slice(0, LEAVES_OF_A_TURN), withProofs, view));
    served.sort((one, other) => one.needs.length - other.needs.length);
    served.forEach(({ needs, withProofs, view }) => filler.offer(needs, withProofs, view));
    served.forEach(({ guesses, view }) => filler.offer(guesses, false, view));
    const recent = this.remembered.newest(MAX_PREFETCHED);
    if (prefetches) {
      filler.offer(recent);
    }
    const awaitingRoot = filler.slotsAwaitingRoot();
    const spotChecked = this.spotChecks.fill(filler, filler.block, recent);
    const wave = { ...filler.wave(replica), unfinished: this.unfinished };
    return { block: filler.block, wave, leaves: filler.leaves(), spotChecked, awaitingRoot, places: filler.places };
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
  cacheResults({ wave, spotChecked, awaitingRoot, places }: FilledWave, proven: ProvenWave): void {
    if (this.spotChecks.contradictsCache(wave, proven)) {
      this.stateDiffs.distrust();
    }
    this.cache.add(wave, proven, spotChecked);
    this.cache.failWithAccounts(awaitingRoot, proven);
    places.forEach(({ view, leaf }) => view.addPlaced(proven.block, leaf, proven.codes));
    this.gates.noteWave();
    this.unfinished = merge(this.unfinished, wave.unfinished, proven.unfinished ?? new Map());
  }
}
