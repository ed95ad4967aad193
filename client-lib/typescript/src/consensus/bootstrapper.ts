import type { Hex } from '../hex.js';
import type { BeaconApi } from './beacon-api.js';
import type { ChainConfig } from './chain-config.js';
import type { Checkpoint, Checkpoints } from './checkpoints.js';
import { readBootstrap } from './messages.js';
import { Problem } from './problem.js';
import { Verifier } from './verifier.js';

/** The members of an older committee may have withdrawn their stake, and could then sign anything unpunished. */
const MAX_AGE_MILLIS = 14 * 24 * 3600 * 1000;
const NAME_A_CHECKPOINT =
  "Set 'consensus.checkpoint' to a finalized checkpoint root under two weeks old, from a source that you trust.";

type Line = Pick<Checkpoint, 'origin' | 'isOriginTrusted'>;

/** Chooses the checkpoint from which the light client starts. Withholding one never lets the server choose another. */
export class Bootstrapper {
  /** The last root that proved too old. Its bootstrap is not fetched again. */
  private staleRoot: Hex | undefined;

  /** @param given the user's checkpoint */
  constructor(
    private readonly api: BeaconApi,
    private readonly config: ChainConfig,
    private readonly checkpoints: Checkpoints,
    private readonly given: Hex | undefined,
    private readonly wallTime: () => number,
  ) {}

  /** Returns whether a block of this slot is too old to start or go on from. */
  isTooOld(slot: number): boolean {
    return this.wallTime() - this.config.timeOf(slot) > MAX_AGE_MILLIS;
  }

  start(): Promise<Verifier> {
    const stored = this.checkpoints.load();
    return this.given === undefined
      ? this.withoutGiven(stored)
      : this.withGiven(this.given, stored?.origin === this.given ? stored : undefined);
  }

  private async withGiven(given: Hex, descendant: Checkpoint | undefined): Promise<Verifier> {
    const line = { origin: given, isOriginTrusted: false };
    const isExpired = descendant !== undefined && this.isTooOld(descendant.slot);
    for (const root of new Set(descendant === undefined || isExpired ? [given] : [descendant.root, given])) {
      const verifier = await this.bootstrap(root, line);
      if (verifier !== undefined) {
        return verifier;
      }
    }
    await this.api.requireLightClientApi();
    throw isExpired ? stale(line) : notServed(given);
  }

  private async withoutGiven(stored: Checkpoint | undefined): Promise<Verifier> {
    const isUsable = stored !== undefined && !this.isTooOld(stored.slot);
    if (!isUsable && stored?.isOriginTrusted === false) {
      throw stale(stored);
    }
    const root = isUsable ? stored.root : await this.api.finalizedRoot();
    const verifier = await this.bootstrap(root, isUsable ? stored : { origin: root, isOriginTrusted: true });
    if (verifier === undefined) {
      await this.api.requireLightClientApi();
      throw notServed(root);
    }
    return verifier;
  }

  /** Returns undefined if the server does not serve this root. */
  private async bootstrap(root: Hex, line: Line): Promise<Verifier | undefined> {
    if (root === this.staleRoot) {
      throw stale(line);
    }
    const json = await this.api.bootstrap(root);
    if (json === undefined) {
      return undefined;
    }
    const { config } = this;
    const verifier = new Verifier(config, root, readBootstrap(json, config), config.slotAt(this.wallTime()));
    const { slot } = verifier.finalized;
    if (this.isTooOld(slot)) {
      this.staleRoot = root;
      throw stale(line);
    }
    this.checkpoints.save({ root, slot, origin: line.origin, isOriginTrusted: line.isOriginTrusted });
    return verifier;
  }
}

function stale({ isOriginTrusted }: Line): Problem {
  return new Problem(
    'STALE_CHECKPOINT',
    isOriginTrusted
      ? "The consensus client's finalized checkpoint is more than two weeks old, so that client is out of sync. Wait " +
          "for it, or give 'consensus' another URL."
      : `The light client's checkpoint is more than two weeks old. ${NAME_A_CHECKPOINT}`,
  );
}

function notServed(root: Hex): Problem {
  return new Problem(
    'CHECKPOINT_NOT_SERVED',
    `The consensus client has no bootstrap for the checkpoint ${root}. ${NAME_A_CHECKPOINT} Or use another ` +
      'consensus client.',
  );
}
