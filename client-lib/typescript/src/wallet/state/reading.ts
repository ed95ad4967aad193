import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import type { CallProfile } from './call-profile.js';
import type { ListFollower } from './list-follower.js';
import type { PendingRead } from './pending-read.js';
import type { RememberedReads } from './remembered-reads.js';
import type { Proof, Value } from './state-cache.js';
import type { WaveStream } from './wave-stream.js';

/** One request's reads. Secret. */
export class Reading {
  private pending: PendingRead | undefined;

  constructor(
    private readonly stream: WaveStream,
    private readonly lists: ListFollower,
    private readonly history: RememberedReads,
    private readonly profile: CallProfile,
  ) {}

  /** The accounts and codes that the request names. */
  get named(): readonly Leaf[] {
    return this.profile.named;
  }

  /** What the same request read last time. */
  get remembered(): readonly Leaf[] {
    return this.history.of(this.profile);
  }

  /**
   * Begins at a block, or begins anew at another.
   *
   * @param namesLatest whether the caller has asked for the latest block, and so goes along when that moves
   */
  async begin(block: Block, namesLatest: boolean): Promise<void> {
    await this.lists.follow(block);
    if (this.pending === undefined) {
      this.pending = this.stream.open(block, namesLatest, this.history.isNew(this.profile), this.profile.dataBytes);
    } else {
      this.stream.restart(this.pending, block);
    }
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
    this.history.add(this.profile, read);
  }

  close(): void {
    if (this.pending !== undefined) {
      this.stream.close(this.pending);
    }
  }

  private async await(
    needs: readonly Leaf[],
    guesses: readonly Leaf[],
    withProofs: boolean,
  ): Promise<PendingRead['found']> {
    const read = this.pending!;
    const failure = await this.stream.await(read, needs, guesses, withProofs);
    if (failure === undefined) {
      return read.found;
    }
    // Such a failure depends on what was read, so the wallet's retry must not cause another burst.
    if (failure.origin === 'leaf') {
      this.done(this.remembered);
    }
    throw failure.error;
  }
}
