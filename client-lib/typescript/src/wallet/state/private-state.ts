import type { MorphogenError } from '../../failure.js';
import type { Notes } from '../../read/corruption.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Clock } from '../clock.js';
import type { Leaf } from '../evm/leaves.js';
import type { ChainHead } from '../head/chain-head.js';
import type { PartiesWithPlainReads } from '../head/parties.js';
import type { Usage } from '../head/usage.js';
import { BackOff } from './back-off.js';
import { BurstStream } from './burst-stream.js';
import { profileOf, profileOfCalls } from './call-profile.js';
import { CodeStore } from './code-store.js';
import { CoverStream } from './cover-stream.js';
import { Kept } from './kept.js';
import { ListFollower } from './list-follower.js';
import { type ListSetup, PublicContracts } from './public-contracts.js';
import { Reading, type Sources } from './reading.js';
import { RememberedReads } from './remembered-reads.js';
import { StateCache } from './state-cache.js';
import type { SuspectContracts } from './suspect-contracts.js';
import { Waves } from './waves.js';

/** Where the private state is kept. */
export interface StateNotes {
  readonly notes: Notes;
  readonly chainId: number;
  /** Whether code, and which leaves were read, outlive the page. If not, what an earlier page has kept is deleted. */
  readonly remembers: boolean;
}

/** When waves leave. */
export interface Pacing {
  readonly roundPause: number;
  readonly coverSeconds: number | undefined;
}

/** The chain's state as wallets ask for it. The parties see bursts of waves or cover traffic, and that lists are followed. */
export class PrivateState {
  private readonly stream: BurstStream | CoverStream;
  private readonly remembered: RememberedReads;
  private readonly sources: Sources;
  private readonly keptBackOff: Kept<Pick<BackOff, 'millis' | 'until'>>;

  /** @param wrongAnswer hears what the user should know of a party's answers */
  constructor(
    parties: PartiesWithPlainReads,
    private readonly head: ChainHead,
    chain: HeaderChain,
    usage: Usage,
    list: ListSetup,
    { notes, chainId, remembers }: StateNotes,
    { roundPause, coverSeconds }: Pacing,
    trustsChangeLists: boolean,
    private readonly clock: Clock,
    wrongAnswer: (problem: MorphogenError) => void,
    suspects: SuspectContracts,
  ) {
    const secret = <T>(key: string): Kept<T> => (remembers ? new Kept(notes, key) : Kept.forgotten(notes, key));
    this.remembered = new RememberedReads(secret(`morphogen-reads-${chainId}`));
    // Public code lies apart: if code that was read privately spared a read in the clear, that would show.
    const cache = new StateCache(
      new CodeStore(secret('morphogen-code')),
      new CodeStore(secret('morphogen-public-code')),
      new Set(list.contracts),
      coverSeconds === undefined,
    );
    const lists = new ListFollower(parties, chain, cache, usage, trustsChangeLists, wrongAnswer);
    const contracts = new PublicContracts(list, parties, head, lists, cache, usage);
    const waves = new Waves(parties, lists, cache, this.remembered);
    this.stream =
      coverSeconds === undefined
        ? new BurstStream(waves, head, lists, contracts, cache, roundPause, clock, {
            wrongAnswer,
            backOffChanged: (backOff) => this.saveBackOff(backOff),
          })
        : new CoverStream(waves, head, lists, contracts, cache, 1000 * coverSeconds, clock, wrongAnswer);
    this.sources = { stream: this.stream, contracts, cache, remembered: this.remembered, suspects };
    // People load a page anew when it shows errors, which must not give a liar its next guess.
    this.keptBackOff = new Kept(notes, 'morphogen-pause');
    this.keptBackOff.load(({ millis, until }) => {
      const stored = new BackOff(Number(millis) || 0, Number(until) || 0);
      this.setBackOff(stored.onClock(clock.wallTime(), clock.now()));
    });
  }

  /** Whether a burst runs, or a wave of cover traffic is on its way. */
  get isAsking(): boolean {
    return this.stream.isRunning;
  }

  /** Opens a request for these leaves. */
  open(leaves: readonly Leaf[], signal: AbortSignal | undefined): Reading {
    return new Reading(this.sources, profileOf(leaves, this.sources.contracts), signal);
  }

  /** Opens a request that the EVM runs. */
  openCalls(method: string, parameters: readonly unknown[], signal: AbortSignal | undefined): Reading {
    return new Reading(this.sources, profileOfCalls(method, parameters, this.sources.contracts), signal);
  }

  /** Carries what is known to a new block, and reads what is due of the public contracts, if the wallet is in use. */
  async follow(): Promise<void> {
    const { stream, head } = this;
    await (stream instanceof CoverStream
      ? Promise.all([stream.follow(head.found), stream.readPublicContracts()])
      : stream.prepare(head.last));
  }

  /** Fails the requests that have waited too long, and writes to the notes what has changed. Call it on a clock. */
  tick(): void {
    this.stream.serveAll();
    this.sources.cache.codes.save();
    this.sources.cache.publicCodes.save();
    this.remembered.save();
  }

  /** Ends the back-off, because the user says so. */
  resume(): void {
    this.saveBackOff(BackOff.NONE);
    this.setBackOff(BackOff.NONE);
  }

  close(): void {
    this.stream.stop();
    this.tick();
  }

  /** Cover traffic has none. */
  private setBackOff(backOff: BackOff): void {
    if (this.stream instanceof BurstStream) {
      this.stream.setBackOff(backOff);
    }
  }

  private saveBackOff(backOff: BackOff): void {
    const { millis, until } = backOff.onClock(this.clock.now(), this.clock.wallTime());
    this.keptBackOff.markChanged();
    this.keptBackOff.save(() => ({ millis, until: Math.max(0, Math.round(until)) }));
  }
}
