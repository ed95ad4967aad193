import type { Hex } from '../hex.js';
import type { BeaconApi } from './beacon-api.js';
import type { ChainConfig } from './chain-config.js';
import type { Checkpoint, Checkpoints } from './checkpoints.js';
import type { FirstCheckpoint } from './first-checkpoint.js';
import { type Bootstrap, readBootstrap } from './messages.js';
import { NAME_A_CHECKPOINT, Problem } from './problem.js';
import { Verifier } from './verifier.js';
import type { WeakSubjectivity } from './weak-subjectivity.js';

/** A checkpoint whose slot may not be known yet. */
type Candidate = Omit<Checkpoint, 'slot'>;

/** Chooses the checkpoint from which the light client starts. Withholding one never lets the server choose another. */
export class Bootstrapper {
  /** The last root that proved too old. Its bootstrap is not fetched again. */
  private staleRoot: Hex | undefined;

  /** @param given the user's checkpoint */
  constructor(
    private readonly config: ChainConfig,
    private readonly age: WeakSubjectivity,
    private readonly checkpoints: Checkpoints,
    private readonly given: Hex | undefined,
    private readonly wallTime: () => number,
  ) {}

  /** Asks the consensus client only if the chosen checkpoint was not stored with its committee. */
  start(api: BeaconApi, first: FirstCheckpoint): Promise<Verifier> {
    const stored = this.checkpoints.load();
    return this.given === undefined
      ? this.withoutGiven(api, stored, first)
      : this.withGiven(api, this.given, stored?.origin === this.given ? stored : undefined);
  }

  private async withGiven(api: BeaconApi, given: Hex, descendant: Checkpoint | undefined): Promise<Verifier> {
    const first = { root: given, origin: given, isOriginTrusted: false };
    const usable = descendant && !this.age.isTooOld(descendant.slot) ? descendant : undefined;
    let verifier = usable && (await this.open(api, { ...usable, isOriginTrusted: false }));
    if (usable?.root !== given) {
      verifier ??= await this.open(api, first);
    }
    if (verifier !== undefined) {
      return verifier;
    }
    if (given === this.staleRoot) {
      // Another server may have the stored one, so this server must not make the start fail.
      throw usable ? notServed(usable.root) : this.stale(first);
    }
    await api.requireLightClientApi();
    throw descendant && !usable ? this.stale(first) : notServed(given);
  }

  private async withoutGiven(
    api: BeaconApi,
    stored: Checkpoint | undefined,
    first: FirstCheckpoint,
  ): Promise<Verifier> {
    const isUsable = stored !== undefined && !this.age.isTooOld(stored.slot);
    if (!isUsable && stored?.isOriginTrusted === false) {
      throw this.stale(stored);
    }
    const root = isUsable ? stored.root : await first.root(api);
    const candidate = isUsable ? stored : { root, origin: root, isOriginTrusted: true };
    const verifier = await this.open(api, candidate);
    if (verifier !== undefined) {
      return verifier;
    }
    if (root === this.staleRoot) {
      throw this.stale(candidate);
    }
    await api.requireLightClientApi();
    throw notServed(root);
  }

  /** Returns undefined if the checkpoint is stale or not served. */
  private async open(api: BeaconApi, candidate: Candidate): Promise<Verifier | undefined> {
    const { root, origin, isOriginTrusted, bootstrap: stored } = candidate;
    if (stored !== undefined) {
      this.requireBegun(stored.header.slot);
    }
    const bootstrap = stored ?? (await this.fetchBootstrap(api, root));
    if (bootstrap === undefined) {
      return undefined;
    }
    const verifier = new Verifier(this.config, root, bootstrap, this.config.slotAt(this.wallTime()));
    const { slot } = verifier.finalized;
    if (this.age.isTooOld(slot)) {
      this.staleRoot = root;
      return undefined;
    }
    this.checkpoints.save({ root, slot, origin, isOriginTrusted, bootstrap });
    return verifier;
  }

  private async fetchBootstrap(api: BeaconApi, root: Hex): Promise<Bootstrap | undefined> {
    const json = root === this.staleRoot ? undefined : await api.bootstrap(root);
    return json === undefined ? undefined : readBootstrap(json, this.config);
  }

  private requireBegun(slot: number): void {
    if (slot > this.config.slotAt(this.wallTime()) + 1) {
      const time = new Date(this.config.timeOf(slot)).toISOString();
      throw new Problem(
        'FUTURE_SLOT',
        `The stored checkpoint is from ${time}, later than this machine's clock. Correct the clock.`,
      );
    }
  }

  private stale({ isOriginTrusted }: Candidate): Problem {
    return new Problem(
      'STALE_CHECKPOINT',
      isOriginTrusted
        ? `The consensus client's finalized checkpoint is more than ${this.age.limit} old, so that client is out of ` +
            "sync. Wait for it, or give 'consensus' another URL."
        : `The light client's checkpoint is more than ${this.age.limit} old. ${NAME_A_CHECKPOINT} ` +
            "'consensus.maxCheckpointDays' sets the limit.",
    );
  }
}

function notServed(root: Hex): Problem {
  return new Problem(
    'CHECKPOINT_NOT_SERVED',
    `The consensus client has no bootstrap for the checkpoint ${root}. ${NAME_A_CHECKPOINT} Or use another ` +
      'consensus client.',
  );
}
