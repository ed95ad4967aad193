import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import { asFailure, MorphogenError } from '../../failure.js';
import { contradicted } from '../../view/headers.js';
import { PAUSE_MILLIS } from '../../read/pause.js';
import { failed } from '../rpc/rpc-error.js';
import { warnOnce } from '../../warning.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import { type Burst, Call, isSame } from './burst.js';
import type { Proof, StateCache, Value } from './state-cache.js';
import { WaveFiller } from './wave-filler.js';
import type { Kept } from './kept.js';
import { accountOf, isCode } from './leaf.js';
import type { RememberedReads } from './remembered-reads.js';
import { NO_PAUSE, type Pause, Schedule } from './schedule.js';
import type { StateSource } from './source.js';

const MAX_CALLS = 2000;
const MAX_SILENCE = 60_000;
const MAX_WAIT = 600_000;
/** Calls wait through a pause up to this length. */
const MAX_PAUSE = 8_000;
const LONGEST_PAUSE = 3_600_000;
const MAX_PREFETCHED = 512;
/** The reasons for which a burst moves to the latest block, and calls at `latest` begin anew. */
export const GONE = /^(EPOCH_REPLACED|EPOCH_OUTSIDE_WINDOW|PARTIES_DISAGREE)$/;
const DAMAGED = 'An answer had a wrong seal: one of the parties is damaged, or lies.';
const ADVICE = 'If it lasts, inform both operators, without saying what you read.';

/** A call with what it lacks. Secret. */
export class Entry extends Call {
  needs: readonly Leaf[] = [];
  guesses: readonly Leaf[] = [];
  withProofs = false;
  found = new Map<Leaf, Value | Proof>();
  failure: Error | undefined;
  waitingSince = 0;
  wake = (): void => {};
}

/** Sends the waves that the schedule calls for, and wakes the calls that they serve. Secret. */
export class WaveStream {
  private readonly schedule = new Schedule(PAUSE_MILLIS);
  private readonly entries = new Set<Entry>();
  private replica = Math.floor(Math.random() * 2 ** 30);
  private timer: ReturnType<typeof setTimeout> | undefined;
  private isSending = false;
  private isClosed = false;
  private answeredAt = 0;

  /** @param pauses where a pause outlives the page, since people load a page anew when it shows an error */
  constructor(
    private readonly source: StateSource,
    private readonly cache: StateCache,
    private readonly history: RememberedReads,
    private readonly pauses: Kept<Pause>,
  ) {
    pauses.load(({ millis, until }) => {
      this.schedule.pause = {
        millis: Number(millis) || 0,
        until: Math.min(Number(until) || 0, Date.now() + LONGEST_PAUSE),
      };
    });
  }

  open(block: Block, isNew: boolean, dataBytes: number): Entry {
    if (this.schedule.size >= MAX_CALLS) {
      throw failed('Too many reads wait already.');
    }
    const obstacle = isNew ? this.obstacle() : undefined;
    if (obstacle !== undefined) {
      throw obstacle;
    }
    const entry = new Entry(block, isNew, dataBytes, Date.now());
    this.entries.add(entry);
    this.schedule.update(entry);
    this.advance();
    return entry;
  }

  close(entry: Entry): void {
    this.entries.delete(entry);
    this.schedule.close(entry);
  }

  /** Waits for the needed leaves, and returns them with those guesses that are known by then. */
  async await(
    entry: Entry,
    needs: readonly Leaf[],
    guesses: readonly Leaf[],
    withProofs: boolean,
  ): Promise<Entry['found']> {
    await new Promise<void>((wake) => {
      Object.assign(entry, { needs, guesses, withProofs, found: new Map(), waitingSince: Date.now(), wake });
      this.serve(entry);
      this.advance();
    });
    if (entry.needs.length > 0) {
      entry.needs = [];
      throw entry.failure ?? failed('The burst has ended without these reads.');
    }
    for (const leaf of guesses) {
      const value = this.cache.find(entry.block, leaf);
      if (value !== undefined) {
        entry.found.set(leaf, value);
      }
    }
    return entry.found;
  }

  /** Ends the pause after a wrong seal, because the user says so. */
  resume(): void {
    this.schedule.pause = NO_PAUSE;
    this.pauses.save(() => NO_PAUSE);
    this.advance();
  }

  stop(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
    this.serveAll();
  }

  /** Gives the waiting calls what is known, and fails those that have waited too long. */
  serveAll(): void {
    [...this.entries].filter(({ waits }) => waits).forEach((entry) => this.serve(entry));
  }

  private serve(entry: Entry): void {
    const { cache } = this;
    const { block, found } = entry;
    entry.needs = entry.needs.filter((leaf) => {
      const value = entry.withProofs ? cache.proof(block, leaf) : cache.find(block, leaf);
      return value === undefined || !found.set(leaf, value);
    });
    if (entry.needs.length > 0) {
      const since = entry.waitingSince;
      const isLate = Date.now() > Math.min(Math.max(since, this.answeredAt) + MAX_SILENCE, since + MAX_WAIT);
      entry.failure ??=
        entry.needs.map((leaf) => cache.failure(block, leaf)).find(Boolean) ??
        (isLate ? failed('The parties have not answered in time.') : this.obstacle());
    }
    const waits = entry.needs.length > 0 && entry.failure === undefined;
    const needsCode = waits && entry.needs.some((leaf) => isCode(leaf) && cache.find(block, accountOf(leaf)));
    entry.setWaiting(waits, needsCode, Date.now());
    this.schedule.update(entry);
    if (!waits) {
      entry.wake();
    }
  }

  /** Returns why no call can wait now, if that is so. */
  private obstacle(): Error | undefined {
    const left = this.schedule.pause.until - Date.now();
    if (this.isClosed) {
      return new MorphogenError('UNAVAILABLE', 'The provider is closed.');
    }
    const pause = `Lookups go on in ${Math.ceil(left / 1000)} s, at other replicas, or when the user says so.`;
    return left > MAX_PAUSE ? new MorphogenError('PARTY_MISBEHAVES', `${DAMAGED} ${pause} ${ADVICE}`) : undefined;
  }

  private advance(): void {
    if (this.isSending || this.isClosed) {
      return;
    }
    clearTimeout(this.timer);
    const { pause } = this.schedule;
    const next = this.schedule.next(Date.now());
    if (this.schedule.pause !== pause) {
      // Only now: within a burst, a change would tell a liar after each wave whether its guess was right.
      this.replica++;
      this.pauses.save(() => this.schedule.pause);
      this.serveAll();
    }
    if (typeof next !== 'number') {
      this.isSending = true;
      void this.send(next).finally(() => {
        this.isSending = false;
        this.serveAll();
        this.advance();
      });
    } else if (next < Infinity) {
      this.timer = setTimeout(() => this.advance(), next - Date.now());
    }
  }

  private fill(burst: Burst): Wave {
    const filler = new WaveFiller(burst.shape, burst.block, this.cache);
    const served = entriesOf(burst).filter(({ block, failure }) => isSame(block, burst.block) && !failure);
    served.forEach(({ needs, withProofs }) => filler.offer(needs, withProofs));
    served.forEach(({ guesses }) => filler.offer(guesses));
    // Behind a new call, how many get a ride would tell how much that has read.
    if (burst.shape.codes === 0) {
      filler.offer(this.history.newest(MAX_PREFETCHED));
    }
    return filler.wave(this.replica);
  }

  private async send(burst: Burst): Promise<void> {
    try {
      const wave = this.fill(burst);
      const proven = await this.source.wave(burst.block, wave);
      // The parties name a block by its hash, and could state another root for it than its header has.
      if (!isSame(proven.block, burst.block)) {
        throw contradicted(burst.block.number);
      }
      this.answered(burst, wave, proven);
    } catch (error) {
      const why = asFailure(error);
      const latest = GONE.test(why.reason) ? await this.source.latest() : undefined;
      const hasMoved = latest !== undefined && burst.moveTo(latest, Date.now());
      if (!hasMoved) {
        burst.returned('refused', Date.now());
      }
      if (hasMoved) {
        fail(burst, why);
      } else if (burst.hasGivenUp) {
        // A reason that is retried in silence would show a party whether a call still waited.
        fail(burst, GONE.test(why.reason) ? new MorphogenError('UNAVAILABLE', why.message) : why);
      }
    }
  }

  private answered(burst: Burst, wave: Wave, proven: ProvenWave): void {
    this.answeredAt = Date.now();
    const isUnproven = [...proven.failures.values()].some(({ reason }) => reason === 'PROOF_INVALID');
    if (!proven.isIntact) {
      fail(burst, new MorphogenError('PARTY_MISBEHAVES', `${DAMAGED} ${ADVICE}`));
    } else if (!burst.isDamaged) {
      this.cache.add(wave, proven);
    }
    if (!proven.isIntact || isUnproven) {
      warnOnce(`one of the parties is damaged, or lies. ${ADVICE}`);
    }
    burst.returned(!proven.isIntact ? 'wrong seal' : isUnproven ? 'unproven' : 'answered', this.answeredAt);
  }
}

function entriesOf(burst: Burst): Entry[] {
  return [...burst.calls] as Entry[];
}

/** Fails all calls of a burst alike, as soon as they need a lookup. */
function fail(burst: Burst, why: Error): void {
  entriesOf(burst).forEach((entry) => (entry.failure ??= why));
}
