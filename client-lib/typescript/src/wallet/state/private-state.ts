import type { MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { Notes } from '../../read/corruption.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Clock } from '../clock.js';
import type { ChainHead } from '../head/chain-head.js';
import type { Parties } from '../head/parties.js';
import type { Usage } from '../head/usage.js';
import { BackOff } from './back-off.js';
import type { CallProfile } from './call-profile.js';
import { CodeStore } from './code-store.js';
import { Kept } from './kept.js';
import { ListFollower } from './list-follower.js';
import { Reading } from './reading.js';
import { RememberedReads } from './remembered-reads.js';
import { StateCache } from './state-cache.js';
import { WaveStream } from './wave-stream.js';

/** Where the private state is kept. */
export interface StateNotes {
  readonly notes: Notes;
  readonly chainId: number;
  /** Whether code, and which leaves were read, outlive the page. If not, what an earlier page has kept is deleted. */
  readonly remembers: boolean;
}

/** The chain's state as wallets ask for it. The parties see bursts of waves, and that lists are followed. */
export class PrivateState {
  private readonly stream: WaveStream;
  private readonly lists: ListFollower;
  private readonly remembered: RememberedReads;
  private readonly codes: CodeStore;
  private readonly keptBackOff: Kept<Pick<BackOff, 'millis' | 'until'>>;

  /** @param wrongAnswer hears what the user should know of a party's answers */
  constructor(
    parties: Parties,
    head: ChainHead,
    chain: HeaderChain,
    usage: Usage,
    { notes, chainId, remembers }: StateNotes,
    roundPause: number,
    trustsChangeLists: boolean,
    private readonly clock: Clock,
    wrongAnswer: (problem: MorphogenError) => void,
  ) {
    const secret = <T>(key: string): Kept<T> => (remembers ? new Kept(notes, key) : Kept.forgotten(notes, key));
    this.codes = new CodeStore(secret('morphogen-code'));
    this.remembered = new RememberedReads(secret(`morphogen-reads-${chainId}`));
    const cache = new StateCache(this.codes);
    this.lists = new ListFollower(parties, chain, cache, usage, trustsChangeLists, wrongAnswer);
    this.stream = new WaveStream(parties, head, this.lists, cache, this.remembered, roundPause, clock, {
      wrongAnswer,
      backOffChanged: (backOff) => this.saveBackOff(backOff),
    });
    // People load a page anew when it shows errors, which must not give a liar its next guess.
    this.keptBackOff = new Kept(notes, 'morphogen-pause');
    this.keptBackOff.load(({ millis, until }) => {
      const stored = new BackOff(Number(millis) || 0, Number(until) || 0);
      this.stream.setBackOff(stored.onClock(clock.wallTime(), clock.now()));
    });
  }

  /** Whether a burst is running. */
  get isAsking(): boolean {
    return this.stream.isRunning;
  }

  open(profile: CallProfile): Reading {
    return new Reading(this.stream, this.lists, this.remembered, profile);
  }

  /** Carries what is known to a new block, if the wallet is in use. */
  follow(latest: Block | undefined): Promise<void> {
    return this.lists.follow(latest);
  }

  /** Fails the requests that have waited too long, and writes to the notes what has changed. Call it on a clock. */
  tick(): void {
    this.stream.serveAll();
    this.codes.save();
    this.remembered.save();
  }

  /** Ends the back-off, because the user says so. */
  resume(): void {
    this.saveBackOff(BackOff.NONE);
    this.stream.setBackOff(BackOff.NONE);
  }

  close(): void {
    this.stream.stop();
    this.tick();
  }

  private saveBackOff(backOff: BackOff): void {
    const { millis, until } = backOff.onClock(this.clock.now(), this.clock.wallTime());
    this.keptBackOff.markChanged();
    this.keptBackOff.save(() => ({ millis, until: Math.max(0, Math.round(until)) }));
  }
}
