import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import { failed } from '../rpc/rpc-error.js';
import type { CallProfile } from './call-profile.js';
import { MAX_ORDINARY } from './call-size.js';
import { accountOf, isCode } from './leaf.js';
import type { PendingRead } from './pending-read.js';
import type { PublicContracts } from './public-contracts.js';
import type { RememberedReads } from './remembered-reads.js';
import type { Proof, StateCache, Value } from './state-cache.js';
import type { SuspectContracts } from './suspect-contracts.js';
import type { WaveStream } from './wave-stream.js';

/** What all requests share. */
export interface Sources {
  readonly stream: WaveStream;
  readonly contracts: PublicContracts;
  readonly cache: StateCache;
  readonly remembered: RememberedReads;
  readonly suspects: SuspectContracts;
}

/** One request's reads. Secret. */
export class Reading {
  private pending: PendingRead | undefined;

  /** @param signal tells that the client has left */
  constructor(
    private readonly sources: Sources,
    private readonly profile: CallProfile,
    readonly signal: AbortSignal | undefined,
  ) {}

  private readonly abandon = (): void => {
    const read = this.pending!;
    this.sources.stream.abandon(read);
    // Libraries ask again after their timeout, and each new try would add all its waves to the burst.
    if (this.profile.isListed && read.call.size.listed > MAX_ORDINARY) {
      this.done(this.remembered);
    }
  };

  /** The accounts and codes that the request names. The EVM has the code of public contracts already. */
  get named(): readonly Leaf[] {
    return this.profile.named.filter((leaf) => !isCode(leaf) || !this.warmUpOf(accountOf(leaf)));
  }

  /** At how many blocks a request for the latest one may begin. */
  get maxAttempts(): number {
    return this.sources.stream.maxAttempts;
  }

  /** What the same request read last time. */
  get remembered(): readonly Leaf[] {
    return this.sources.remembered.of(this.profile);
  }

  /**
   * Begins at a block, or begins anew at another.
   *
   * @param namesLatest whether the caller has asked for the latest block, and so goes along when that moves
   */
  async begin(block: Block, namesLatest: boolean): Promise<void> {
    const { stream, contracts, remembered } = this.sources;
    await stream.prepare(block);
    if (this.signal?.aborted) {
      throw failed('The client has left.');
    }
    if (this.pending !== undefined) {
      stream.restart(this.pending, block);
      return;
    }
    const { isListed, size } = this.profile;
    const ofNew = contracts.isInForce && isListed ? 'burst' : 'burst with code';
    const owed = remembered.isNew(this.profile) ? ofNew : 'nothing';
    this.pending = stream.open(block, namesLatest, owed, contracts.isInForce ? size : { ...size, listed: 0 });
    this.signal?.addEventListener('abort', this.abandon);
  }

  /** Returns the accounts and slots that a public contract's warm-up has read. They may serve only calls into that contract. */
  warmUpOf(contract: Hex): ReadonlyMap<Leaf, Value> | undefined {
    return this.sources.cache.publicLeaves(this.pending!.block)?.warmUpOf(contract)?.values;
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
    this.sources.suspects.note(this.profile, this.remembered, read);
    this.sources.remembered.add(this.profile, read);
  }

  close(): void {
    this.signal?.removeEventListener('abort', this.abandon);
    if (this.pending !== undefined) {
      this.sources.stream.close(this.pending);
    }
  }

  private async await(
    needs: readonly Leaf[],
    guesses: readonly Leaf[],
    withProofs: boolean,
  ): Promise<PendingRead['found']> {
    const read = this.pending!;
    const failure = await this.sources.stream.await(read, needs, guesses, withProofs);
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
