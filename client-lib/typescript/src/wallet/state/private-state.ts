import type { Block } from '../../read/account.js';
import type { Notes } from '../../read/corruption.js';
import type { Leaf } from '../evm/leaves.js';
import { MorphogenError } from '../../failure.js';
import { type Proof, StateCache, type Value } from './state-cache.js';
import { CodeStore } from './code-store.js';
import { Kept } from './kept.js';
import { ListFollower } from './list-follower.js';
import { RememberedReads } from './remembered-reads.js';
import type { Request } from './call-profile.js';
import type { StateSource } from './source.js';
import { type Entry, WaveStream } from './wave-stream.js';

/** The chain's state as wallets ask for it. The parties see bursts of waves, and that access lists are followed. */
export class PrivateState {
  readonly stream: WaveStream;
  readonly lists: ListFollower;
  private readonly history: RememberedReads;
  private readonly codes: CodeStore;

  /** @param remembers whether the notes also keep code, and which leaves were read */
  constructor(source: StateSource, notes: Notes, chainId: number, remembers: boolean) {
    const secrets = remembers ? notes : undefined;
    this.codes = new CodeStore(new Kept(secrets, 'morphogen-code'));
    this.history = new RememberedReads(new Kept(secrets, `morphogen-reads-${chainId}`));
    const cache = new StateCache(this.codes);
    this.lists = new ListFollower(source, cache);
    this.stream = new WaveStream(source, cache, this.history, new Kept(notes, 'morphogen-pause'));
  }

  open(request: Request): Reading {
    return new Reading(this, this.history, request);
  }

  /** Call it on a clock. */
  tick(): void {
    this.stream.serveAll();
    this.codes.save();
    this.history.save();
  }

  close(): void {
    this.stream.stop();
    this.tick();
  }
}

/** One request's reads. Secret. */
export class Reading {
  private entry: Entry | undefined;

  constructor(
    private readonly state: PrivateState,
    private readonly history: RememberedReads,
    readonly request: Request,
  ) {}

  /** What the same request read last time. */
  get remembered(): readonly Leaf[] {
    return this.history.of(this.request);
  }

  /** Begins at a block, or begins anew at another. */
  async at(block: Block): Promise<void> {
    await this.state.lists.use(block);
    this.entry ??= this.state.stream.open(block, this.history.isNew(this.request), this.request.dataBytes);
    Object.assign(this.entry, { block, guesses: [], failure: undefined });
  }

  /**
   * Waits for the needed leaves, and returns them with those guesses that are known by then. The guesses get the places
   * that are free in waves, until the next call.
   */
  read(needs: readonly Leaf[], guesses: readonly Leaf[] = []): Promise<Map<Leaf, Value>> {
    return this.await(needs, guesses, false) as Promise<Map<Leaf, Value>>;
  }

  /** Waits for accounts and slots with their proofs. */
  prove(needs: readonly Leaf[]): Promise<Map<Leaf, Proof>> {
    return this.await(needs, [], true) as Promise<Map<Leaf, Proof>>;
  }

  /** Notes that the request has come to its end, whatever that was, and what it read. It is not new any more. */
  done(read: readonly Leaf[]): void {
    this.history.add(this.request, read);
  }

  close(): void {
    if (this.entry !== undefined) {
      this.state.stream.close(this.entry);
    }
  }

  private async await(needs: readonly Leaf[], guesses: readonly Leaf[], withProofs: boolean): Promise<Entry['found']> {
    try {
      return await this.state.stream.await(this.entry!, needs, guesses, withProofs);
    } catch (error) {
      // These depend on what was read: the wallet's retry must not cause another burst.
      if (error instanceof MorphogenError && /^(PROOF|REQUEST)_INVALID$/.test(error.reason)) {
        this.done(this.remembered);
      }
      throw error;
    }
  }
}
