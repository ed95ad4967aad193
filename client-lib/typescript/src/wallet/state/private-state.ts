import type { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import type { Notes } from '../../read/corruption.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Clock } from '../clock.js';
import type { AccountLeaf, Leaf } from '../evm/leaves.js';
import type { ChainHead } from '../head/chain-head.js';
import { LagWatch } from '../head/lag-watch.js';
import type { PartiesWithPlainReads } from '../head/parties.js';
import type { Usage } from '../head/usage.js';
import { BackOff } from '../schedule/back-off.js';
import { BurstStream } from './burst-stream.js';
import { profileOf, profileOfCalls } from './call-profile.js';
import { CodeStore } from './code-store.js';
import { CoverBlocks } from './cover-blocks.js';
import { CoverStream } from './cover-stream.js';
import { PersistedJson } from './persisted-json.js';
import { StateDiffFollower } from './state-diff-follower.js';
import { type ListSetup, PublicContracts } from './public-contracts.js';
import { Reading, type Sources } from './reading.js';
import { ReadHistory } from './read-history.js';
import { StateCache } from './state-cache.js';
import { StateGates } from './state-gates.js';
import { StoredValues } from './stored-values.js';
import type { SuspectContracts } from './suspect-contracts.js';
import { WarmUpTraces } from './warm-up-traces.js';
import { Waves } from './waves.js';

/** Settings for storing cached bytecode, the user's read history, and the back-off. */
export interface StateNotes {
  readonly notes: Notes;
  /** The configured one. A party that had a say in it could hide the history. */
  readonly chainId: number;
  /**
   * Whether cached bytecode and the record of what the user read persist across page loads. If false, stored copies are
   * erased.
   */
  readonly remembers: boolean;
  /** Whether to ignore stored code and reads, by which the parties could link this run to an earlier one. */
  readonly isUnlinked: boolean;
  /** Whether the values that were read persist too. If false, stored ones are erased. */
  readonly remembersValues: boolean;
  /** The rank of the trust settings, as `strictnessOf` gives it. */
  readonly strictness: number;
}

/** Timing of waves: the pause after each round trip in milliseconds, and the interval of cover traffic, if enabled. */
export interface Pacing {
  readonly roundPause: number;
  readonly coverSeconds: number | undefined;
}

export type Opener = Pick<PrivateState, 'open' | 'openCalls'>;

/**
 * Entry point for reading Ethereum state privately. The parties see waves and downloads of public data, but not which
 * accounts or slots the user reads.
 */
export class PrivateState {
  private readonly stream: BurstStream | CoverStream;
  private readonly remembered: ReadHistory;
  private readonly storedValues: StoredValues | undefined;
  private readonly sources: Sources;
  private readonly lag: LagWatch;
  private readonly backOffStore: PersistedJson<Pick<BackOff, 'millis' | 'until'>>;

  /** @param wrongAnswer receives warnings for the user about invalid or missing answers from a party */
  constructor(
    parties: PartiesWithPlainReads,
    private readonly head: ChainHead,
    chain: HeaderChain,
    usage: Usage,
    list: ListSetup,
    { notes, chainId, remembers, isUnlinked, remembersValues, strictness }: StateNotes,
    { roundPause, coverSeconds }: Pacing,
    trustsChangeLists: boolean,
    hasSingleCaller: boolean,
    private readonly clock: Clock,
    wrongAnswer: (problem: MorphogenError) => void,
    suspects: SuspectContracts,
  ) {
    const secret = <T>(key: string): PersistedJson<T> =>
      remembers ? new PersistedJson(isUnlinked ? undefined : notes, key) : PersistedJson.erase(notes, key);
    this.remembered = new ReadHistory(secret(`morphogen-reads-${chainId}`));
    // Bytecode that is downloaded without PIR is kept apart from code fetched by PIR: in a shared cache, a skipped
    // download would tell the parties that the user had read that code.
    const cache = new StateCache(
      new CodeStore(secret('morphogen-code')),
      new CodeStore(secret('morphogen-public-code')),
      new Set(list.contracts),
      coverSeconds === undefined,
    );
    const valuesKey = `morphogen-values-${chainId}`;
    if (remembersValues) {
      this.storedValues = new StoredValues(secret(valuesKey), strictness, cache, this.remembered);
    } else {
      PersistedJson.erase(notes, valuesKey);
    }
    const stateDiffs = new StateDiffFollower(
      parties,
      chain,
      cache,
      usage,
      trustsChangeLists,
      wrongAnswer,
      this.storedValues,
      ({ hash }) => head.isFresh && head.last?.hash === hash,
    );
    const traces = new WarmUpTraces(secret(`morphogen-warm-ups-${chainId}`), list.contracts);
    const contracts = new PublicContracts(list, parties, head, stateDiffs, cache, usage, traces);
    const gates = new StateGates(clock, hasSingleCaller);
    const waves = new Waves(parties, stateDiffs, cache, this.remembered, gates, clock);
    this.stream =
      coverSeconds === undefined
        ? new BurstStream(waves, head, stateDiffs, contracts, cache, roundPause, clock, {
            wrongAnswer,
            backOffChanged: (backOff) => this.saveBackOff(backOff),
          })
        : new CoverStream(
            waves,
            head,
            new CoverBlocks(chain, stateDiffs, cache, coverSeconds),
            contracts,
            cache,
            1000 * coverSeconds,
            clock,
            wrongAnswer,
          );
    this.lag = new LagWatch(parties, wrongAnswer);
    this.sources = { stream: this.stream, contracts, cache, remembered: this.remembered, gates, suspects };
    // Persist the back-off that follows a corrupt answer. The back-off limits how often a malicious party can probe
    // what the wallet reads, and so must survive a page reload.
    this.backOffStore = new PersistedJson(notes, 'morphogen-pause');
    this.backOffStore.load(({ millis, until }) => {
      const stored = new BackOff(Number(millis) || 0, Number(until) || 0);
      this.setBackOff(stored.toClock(clock.wallTime(), clock.now()));
    });
  }

  /** Whether waves are under way. Stays true between the waves of a burst. */
  get isAsking(): boolean {
    return this.stream.isRunning;
  }

  /**
   * Opens a state reader for an RPC request that reads these accounts, slots or code directly, such as eth_getBalance.
   */
  open(leaves: readonly Leaf[], signal: AbortSignal | undefined): Reading {
    return new Reading(this.sources, profileOf(leaves, this.sources.contracts), signal);
  }

  /** Opens a state reader for an RPC request that executes in the EVM, such as eth_call. */
  openCalls(method: string, parameters: readonly unknown[], signal: AbortSignal | undefined): Reading {
    return new Reading(this.sources, profileOfCalls(method, parameters, this.sources.contracts), signal);
  }

  /**
   * Returns an opener of requests that stay out of the stored record of reads. A call counts as new unless the very same
   * was made before, whatever the wallet has read.
   */
  oneOff(): Opener {
    const sources = { ...this.sources, remembered: new ReadHistory(new PersistedJson(undefined, '')) };
    return {
      open: (leaves, signal) => new Reading(sources, profileOf(leaves, sources.contracts), signal),
      openCalls(method, parameters, signal) {
        const profile = profileOfCalls(method, parameters, sources.contracts);
        return new Reading(sources, { ...profile, targets: [profile.key] }, signal);
      },
    };
  }

  /** Returns an account's nonce `depth` blocks before the block with this hash, if it is cached. Causes no traffic. */
  cachedNonce(account: Hex, block: Hex, depth: number): bigint | undefined {
    const cached = this.sources.cache.findBefore(block, depth, account) as AccountLeaf | undefined;
    return cached && BigInt(cached.nonce);
  }

  /** Brings the cached state, including preloaded contracts, up to the newest block, unless the user is inactive. */
  async follow(): Promise<void> {
    const { stream, head } = this;
    this.lag.check(this.clock.now());
    await (stream instanceof CoverStream
      ? Promise.all([stream.follow(head.found), stream.readPublicContracts()])
      : stream.prepare(head.last));
  }

  /**
   * Fails RPC requests that have timed out waiting for state, and saves unsaved data such as the read history. Call it
   * periodically.
   */
  tick(): void {
    this.stream.serveAll();
    this.sources.cache.codes.save();
    this.sources.cache.publicCodes.save();
    this.remembered.saveIfDue(this.clock.now());
    // Saving takes a time that depends on what was read, and must not delay a wave.
    if (!this.isAsking) {
      this.storedValues?.saveIfDue(this.clock.now());
    }
  }

  /** Resumes waves at the user's request, resetting the back-off that a corrupt answer caused. */
  resume(): void {
    this.saveBackOff(BackOff.NONE);
    this.setBackOff(BackOff.NONE);
  }

  close(): void {
    this.stream.stop();
    this.tick();
    this.remembered.save();
    this.storedValues?.save();
  }

  /** Sets the back-off caused by corrupt answers. Ignored with cover traffic, which never backs off. */
  private setBackOff(backOff: BackOff): void {
    if (this.stream instanceof BurstStream) {
      this.stream.setBackOff(backOff);
    }
  }

  private saveBackOff(backOff: BackOff): void {
    const { millis, until } = backOff.toClock(this.clock.now(), this.clock.wallTime());
    this.backOffStore.markChanged();
    this.backOffStore.save(() => ({ millis, until: Math.max(0, Math.round(until)) }));
  }
}
