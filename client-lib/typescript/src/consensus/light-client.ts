import type { Hex } from '../hex.js';
import type { Notes } from '../read/corruption.js';
import type { BeaconApi } from './beacon-api.js';
import { Bootstrapper } from './bootstrapper.js';
import type { ChainConfig } from './chain-config.js';
import { Checkpoints } from './checkpoints.js';
import { claimedSlot, hasSupermajority, readUpdate, type Update } from './messages.js';
import { Problem, unknownFork, type Warning } from './problem.js';
import { compareSpec } from './spec-comparison.js';
import { toHex } from './ssz.js';
import type { Verifier } from './verifier.js';

const MAX_UPDATES = 16;
const SPEC_INTERVAL_MILLIS = 3_600_000;

export interface LightClientSettings {
  readonly config: ChainConfig;
  /** The user's checkpoint root, in lower case. */
  readonly checkpoint: Hex | undefined;
  /** The age of the newest head beyond which the chain counts as stalled; 0 for no limit. */
  readonly maxAgeSeconds: number;
}

/**
 * A sync-committee light client that yields the hashes of execution blocks. What a poll asks depends only on the clock
 * and on earlier replies, never on what the wallet reads.
 */
export class LightClient {
  /** What went wrong in the last poll. */
  problem: Problem | undefined;
  private readonly config: ChainConfig;
  private readonly checkpoints: Checkpoints;
  private readonly bootstrapper: Bootstrapper;
  private verifier: Verifier | undefined;
  private otherConfig: Warning | undefined;
  private specAskedAt = -Infinity;
  private finalityQuarter: number | undefined;

  constructor(
    private readonly api: BeaconApi,
    private readonly settings: LightClientSettings,
    notes: Notes,
    private readonly wallTime: () => number,
  ) {
    this.config = settings.config;
    this.checkpoints = new Checkpoints(notes, this.config);
    this.bootstrapper = new Bootstrapper(api, this.config, this.checkpoints, settings.checkpoint, wallTime);
  }

  /** The execution blocks of the last verified heads, newest first. A failed poll keeps them. */
  get heads(): Hex[] {
    return [...new Set(this.verifier?.heads.map(({ executionHash }) => toHex(executionHash)).reverse())];
  }

  get finalized(): Hex | undefined {
    return this.verifier && toHex(this.verifier.finalized.executionHash);
  }

  get warnings(): Warning[] {
    const { verified } = this.checkpoints;
    const trusted = verified?.isOriginTrusted ? trustedCheckpoint(verified.origin) : undefined;
    return [this.otherConfig, trusted].filter((warning) => warning !== undefined);
  }

  /** Whether it has stopped for good. */
  get isStopped(): boolean {
    return this.problem?.code === 'CONFLICTING_COMMITTEES';
  }

  /** Asks the consensus client for news, and sets `problem`. Calls must not overlap. */
  async poll(): Promise<void> {
    if (this.isStopped) {
      return;
    }
    try {
      await this.compareSpecIfDue();
      this.requireKnownFork();
      const verifier = await this.bootstrapIfNeeded();
      const { knownPeriod } = verifier;
      await this.followCommittees(verifier);
      // An update with a committee has finality too. Asking again would make this the most expensive poll.
      if (verifier.knownPeriod === knownPeriod) {
        await this.followFinality(verifier);
      }
      await this.followHead(verifier);
      this.problem = this.stall(verifier);
    } catch (error) {
      if (!(error instanceof Problem)) {
        throw error;
      }
      this.problem = error;
      this.verifier = this.isStopped ? undefined : this.verifier;
    }
  }

  private currentSlot(): number {
    return this.config.slotAt(this.wallTime());
  }

  private async compareSpecIfDue(): Promise<void> {
    if (Math.abs(this.wallTime() - this.specAskedAt) >= SPEC_INTERVAL_MILLIS) {
      this.specAskedAt = this.wallTime();
      try {
        this.otherConfig = compareSpec(this.config, await this.api.spec());
      } catch {
        // Nothing rests on the server's config, and many proxies serve only the light-client routes.
      }
    }
  }

  private requireKnownFork(): void {
    const begun = this.config.unknownForks.find((fork) => this.config.hasBegun(fork, this.currentSlot()));
    if (begun !== undefined) {
      throw unknownFork(begun.name);
    }
  }

  private async bootstrapIfNeeded(): Promise<Verifier> {
    if (this.verifier !== undefined && this.bootstrapper.isTooOld(this.verifier.newest.slot)) {
      this.verifier = undefined;
    }
    return (this.verifier ??= await this.bootstrapper.start());
  }

  private async followCommittees(verifier: Verifier): Promise<void> {
    // A signature may be one slot ahead of the clock.
    const period = this.config.periodOf(this.currentSlot() + 1);
    for (let asked = -1; verifier.knownPeriod < period && verifier.knownPeriod > asked;) {
      asked = verifier.knownPeriod;
      for await (const json of this.api.updates(asked, Math.min(period - asked, MAX_UPDATES))) {
        await this.accept(verifier, readUpdate(json, this.config));
      }
    }
  }

  private async followFinality(verifier: Verifier): Promise<void> {
    const quarter = Math.floor((4 * this.currentSlot()) / this.config.slotsPerEpoch);
    if (quarter !== this.finalityQuarter) {
      this.finalityQuarter = quarter;
      const finality = await this.api.finalityUpdate();
      if (finality !== undefined && claimedSlot(finality, 'finalized_header') > verifier.finalized.slot) {
        await this.acceptIfSupermajority(verifier, finality);
      }
    }
  }

  private async followHead(verifier: Verifier): Promise<void> {
    const optimistic = await this.api.optimisticUpdate();
    if (claimedSlot(optimistic, 'attested_header') > verifier.newest.slot) {
      await this.acceptIfSupermajority(verifier, optimistic);
    }
  }

  /** An honest server also passes on blocks with few signers. If that lasts, it shows as a stall. */
  private async acceptIfSupermajority(verifier: Verifier, json: unknown): Promise<void> {
    const update = readUpdate(json, this.config);
    if (hasSupermajority(update)) {
      await this.accept(verifier, update);
    }
  }

  private async accept(verifier: Verifier, update: Update): Promise<void> {
    const before = verifier.finalized;
    await verifier.accept(update, this.currentSlot());
    const { root, slot } = verifier.finalized;
    // Consensus clients reliably keep bootstraps only for blocks in an epoch's first slot.
    if (slot > before.slot && slot % this.config.slotsPerEpoch === 0) {
      this.checkpoints.save({ ...this.checkpoints.verified!, root: toHex(root), slot });
    }
  }

  private stall({ newest }: Verifier): Problem | undefined {
    const { maxAgeSeconds } = this.settings;
    const time = this.config.timeOf(newest.slot);
    if (maxAgeSeconds === 0 || this.wallTime() - time <= 1000 * maxAgeSeconds) {
      return undefined;
    }
    return new Problem(
      'STALLED',
      `The light client has verified no block since ${new Date(time).toISOString()}. The consensus client lags or ` +
        "withholds updates, or too few validators sign. Check this machine's clock, or give 'consensus' another URL.",
    );
  }
}

function trustedCheckpoint(root: Hex): Warning {
  const message =
    `The light client began with the checkpoint ${root}, which was trusted on the word of the consensus client ` +
    "('consensus'). Unless that client is your own, compare the root with another source, or set a finalized " +
    "checkpoint root in 'consensus.checkpoint'.";
  return { code: 'TRUSTED_CHECKPOINT', message };
}
