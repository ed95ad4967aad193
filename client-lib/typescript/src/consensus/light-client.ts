import type { Hex } from '../hex.js';
import type { Notes } from '../read/corruption.js';
import type { BeaconApi } from './beacon-api.js';
import { Bootstrapper } from './bootstrapper.js';
import type { ChainConfig } from './chain-config.js';
import { Checkpoints } from './checkpoints.js';
import type { ConsensusServer } from './consensus-server.js';
import { Failover, type Outcome } from './failover.js';
import { FirstCheckpoint } from './first-checkpoint.js';
import { claimedSlot, hasSupermajority, readUpdate, type Update } from './messages.js';
import { Problem, sinceFork, unknownFork, type Warning } from './problem.js';
import { toHex } from './ssz.js';
import type { Verifier } from './verifier.js';
import { WeakSubjectivity } from './weak-subjectivity.js';

const MAX_UPDATES = 16;
/** The newest signed block is one or two slots old, and three after an empty slot. */
const USUAL_HEAD_SLOTS = 3;
/** The finalized block is two or three epochs old. */
const USUAL_FINALITY_EPOCHS = 4;

export interface LightClientSettings {
  readonly config: ChainConfig;
  /** The user's checkpoint root, in lower case. */
  readonly checkpoint: Hex | undefined;
  /** The age beyond which a checkpoint is refused. Default: the age that is safe today. */
  readonly maxCheckpointDays?: number | undefined;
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
  private readonly servers: Failover;
  private readonly age: WeakSubjectivity;
  private verifier: Verifier | undefined;
  private ageWarning: Warning | undefined;

  constructor(
    private readonly apis: readonly BeaconApi[],
    private readonly settings: LightClientSettings,
    notes: Notes,
    private readonly wallTime: () => number,
  ) {
    this.config = settings.config;
    this.checkpoints = new Checkpoints(notes, this.config);
    this.servers = new Failover(apis, this.config, wallTime);
    this.age = new WeakSubjectivity(this.config, wallTime, settings.maxCheckpointDays);
    this.bootstrapper = new Bootstrapper(this.config, this.age, this.checkpoints, settings.checkpoint, wallTime);
  }

  /** The execution blocks of the last verified heads, newest first. A failed poll keeps them. */
  get heads(): Hex[] {
    return [...new Set(this.verifier?.heads.map(({ executionHash }) => toHex(executionHash)).reverse())];
  }

  get finalized(): Hex | undefined {
    return this.verifier && toHex(this.verifier.finalized.executionHash);
  }

  get warnings(): Warning[] {
    return [...this.servers.warnings, ...this.checkpoints.warnings, this.ageWarning].filter(
      (warning) => warning !== undefined,
    );
  }

  /** Whether it has stopped for good. */
  get isStopped(): boolean {
    return this.problem?.code === 'CONFLICTING_COMMITTEES';
  }

  /** Asks the consensus clients for news, and sets `problem`. Calls must not overlap. */
  async poll(): Promise<void> {
    if (this.isStopped) {
      return;
    }
    const first = new FirstCheckpoint(this.apis);
    try {
      await this.servers.poll(
        (server, shouldYield) => this.takeTurn(server, first, shouldYield),
        () => this.verifier !== undefined && this.isFresh(this.verifier),
      );
      this.problem = this.verifier && !this.isFresh(this.verifier) ? this.stall(this.verifier) : undefined;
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

  private async takeTurn(
    server: ConsensusServer,
    first: FirstCheckpoint,
    shouldYield: () => boolean,
  ): Promise<Outcome> {
    await server.compareSpecIfDue(this.wallTime());
    if (shouldYield()) {
      return 'yielded';
    }
    this.requireKnownFork();
    const verifier = await this.bootstrapIfNeeded(server.api, first);
    this.ageWarning ??= this.age.warningFor(verifier.newest.slot);
    try {
      return await this.follow(verifier, server, shouldYield);
    } catch (error) {
      throw error instanceof Problem ? this.namingFork(error, verifier) : error;
    }
  }

  private requireKnownFork(): void {
    const begun = this.config.unknownForks.find((fork) => this.config.hasBegun(fork, this.currentSlot()));
    if (begun !== undefined) {
      throw unknownFork(begun.name);
    }
  }

  private async bootstrapIfNeeded(api: BeaconApi, first: FirstCheckpoint): Promise<Verifier> {
    if (this.verifier !== undefined && this.age.isTooOld(this.verifier.newest.slot)) {
      this.verifier = this.ageWarning = undefined;
    }
    return (this.verifier ??= await this.bootstrapper.start(api, first));
  }

  private async follow(verifier: Verifier, server: ConsensusServer, shouldYield: () => boolean): Promise<Outcome> {
    const { knownPeriod } = verifier;
    await this.followCommittees(verifier, server.api, shouldYield);
    if (shouldYield()) {
      return 'yielded';
    }
    // An update with a committee has finality too. Asking again would make this the most expensive poll.
    const asksFinality = verifier.knownPeriod === knownPeriod && server.claimFinalityPoll(this.currentSlot());
    if (asksFinality) {
      await this.followFinality(verifier, server.api);
    }
    if (shouldYield()) {
      return 'yielded';
    }
    await this.followHead(verifier, server.api);
    return this.progressOf(verifier, asksFinality);
  }

  private async followCommittees(verifier: Verifier, api: BeaconApi, shouldYield: () => boolean): Promise<void> {
    // A signature may be one slot ahead of the clock.
    const period = this.config.periodOf(this.currentSlot() + 1);
    for (let asked = -1; verifier.knownPeriod < period && verifier.knownPeriod > asked && !shouldYield();) {
      asked = verifier.knownPeriod;
      for await (const json of api.updates(asked, Math.min(period - asked, MAX_UPDATES))) {
        await this.accept(verifier, readUpdate(json, this.config));
      }
    }
  }

  private async followFinality(verifier: Verifier, api: BeaconApi): Promise<void> {
    const finality = await api.finalityUpdate();
    if (finality !== undefined && claimedSlot(finality, 'finalized_header') > verifier.finalized.slot) {
      await this.acceptIfSupermajority(verifier, finality);
    }
  }

  private async followHead(verifier: Verifier, api: BeaconApi): Promise<void> {
    const optimistic = await api.optimisticUpdate();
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
    const { finalized, bootstrap } = verifier;
    if (finalized.slot > before.slot && bootstrap !== undefined) {
      this.checkpoints.save({
        ...this.checkpoints.verified!,
        root: toHex(finalized.root),
        slot: finalized.slot,
        bootstrap,
      });
    }
  }

  private progressOf(verifier: Verifier, hasAskedFinality: boolean): Outcome {
    const { newest, finalized } = verifier;
    if (this.currentSlot() - newest.slot > USUAL_HEAD_SLOTS || !this.isFresh(verifier)) {
      return { behind: this.stall(verifier) };
    }
    if (hasAskedFinality && this.currentSlot() - finalized.slot > this.usualFinalitySlots()) {
      const message = `The consensus client has sent no finalized block since ${this.dateOf(finalized.slot)}.`;
      return { behind: new Problem('STALLED', `${message} Check that it is in sync.`) };
    }
    return 'current';
  }

  private isFresh({ newest }: Verifier): boolean {
    const { maxAgeSeconds } = this.settings;
    return maxAgeSeconds === 0 || this.wallTime() - this.config.timeOf(newest.slot) <= 1000 * maxAgeSeconds;
  }

  private stall(verifier: Verifier): Problem {
    const message =
      `The light client has verified no block since ${this.dateOf(verifier.newest.slot)}. The consensus client lags or ` +
      "withholds updates, or too few validators sign. Check this machine's clock, or give 'consensus' another URL.";
    return this.namingFork(new Problem('STALLED', message), verifier);
  }

  /** Names the fork at which a server's blocks ended. After a restart, the newest block is a finalized one. */
  private namingFork(problem: Problem, { newest }: Verifier): Problem {
    if (!['NO_LIGHT_CLIENT_API', 'STALLED', 'UNREACHABLE', 'INVALID_UPDATE'].includes(problem.code)) {
      return problem;
    }
    // The wallet may have slept through the fork at which a server lost its routes.
    const reach = problem.code === 'NO_LIGHT_CLIENT_API' ? Infinity : this.usualFinalitySlots();
    const fork = this.config.forkBetween(newest.slot, Math.min(this.currentSlot(), newest.slot + reach));
    return fork === undefined ? problem : sinceFork(fork.name, problem);
  }

  private usualFinalitySlots(): number {
    return USUAL_FINALITY_EPOCHS * this.config.slotsPerEpoch;
  }

  private dateOf(slot: number): string {
    return new Date(this.config.timeOf(slot)).toISOString();
  }
}
