import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import { failed } from '../rpc/rpc-error.js';
import type { CallProfile } from './call-profile.js';
import { MAX_ORDINARY } from './call-size.js';
import { accountOf, isCode } from './leaf.js';
import type { PendingRead } from './pending-read.js';
import type { PublicContracts } from './public-contracts.js';
import type { ReadHistory } from './read-history.js';
import type { Proof, StateCache } from './state-cache.js';
import type { Value } from './value.js';
import type { SuspectContracts } from './suspect-contracts.js';
import type { WaveStream } from './wave-stream.js';

/** The lookup sender, caches and read history that all requests share. */
export interface Sources {
  readonly stream: WaveStream;
  readonly contracts: PublicContracts;
  readonly cache: StateCache;
  readonly remembered: ReadHistory;
  readonly suspects: SuspectContracts;
}

/** Reads state for one RPC request, from the cache or by PIR. Holds private data. */
export class Reading {
  private pending: PendingRead | undefined;

  /** @param signal fires when the caller cancels the request */
  constructor(
    private readonly sources: Sources,
    private readonly profile: CallProfile,
    readonly signal: AbortSignal | undefined,
  ) {}

  private readonly abandon = (): void => {
    const read = this.pending!;
    this.sources.stream.abandon(read);
    // Record a cancelled bulk read as seen. Client libraries retry after a timeout, and each retry would otherwise add
    // all the padding lookups of a first-time call.
    if (this.profile.isListed && read.call.size.listed > MAX_ORDINARY) {
      this.done(this.remembered);
    }
  };

  /**
   * The accounts and code that the request's parameters mention, for prefetching. Omits public contracts' code, which
   * the EVM already has.
   */
  get named(): readonly Leaf[] {
    return this.profile.named.filter((leaf) => !isCode(leaf) || !this.warmUpOf(accountOf(leaf)));
  }

  /** The maximum number of attempts for a request for "latest", which restarts when its block is replaced. */
  get maxAttempts(): number {
    return this.sources.stream.maxAttempts;
  }

  /** The accounts, slots and code that the same request read last time. */
  get remembered(): readonly Leaf[] {
    return this.sources.remembered.of(this.profile);
  }

  /**
   * Starts reading state at a block, or restarts at another.
   *
   * @param followsLatest whether the request asked for "latest", and so moves along when the latest block changes
   */
  async begin(block: Block, followsLatest: boolean): Promise<void> {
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
    const burstIfNew = contracts.isLoaded && isListed ? 'without code' : 'with code';
    const requiredBurst = remembered.isNew(this.profile) ? burstIfNew : 'none';
    this.pending = stream.open(block, followsLatest, requiredBurst, contracts.isLoaded ? size : { ...size, listed: 0 });
    this.signal?.addEventListener('abort', this.abandon);
  }

  /**
   * Returns the accounts and slots preloaded for a public contract. For privacy, only calls into that contract may use
   * them.
   */
  warmUpOf(contract: Hex): ReadonlyMap<Leaf, Value> | undefined {
    return this.sources.cache.publicLeaves(this.pending!.block)?.warmUpOf(contract)?.values;
  }

  /**
   * Waits for the values in `needs`, and returns them with those `guesses` that are cached by then. Until the next
   * read, the guesses are prefetched with the spare capacity of PIR batches.
   */
  read(needs: readonly Leaf[], guesses: readonly Leaf[] = []): Promise<Map<Leaf, Value>> {
    return this.await(needs, guesses, false) as Promise<Map<Leaf, Value>>;
  }

  /** Waits for the given accounts and slots, and returns them with their Merkle proofs. */
  prove(needs: readonly Leaf[]): Promise<Map<Leaf, Proof>> {
    return this.await(needs, [], true) as Promise<Map<Leaf, Proof>>;
  }

  /**
   * Records that the request has finished, successfully or not, and which state it read. A repeat is no longer padded
   * as a first-time call.
   */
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
    // This failure depends on what was read. Record the call as seen, so that a retry causes no traffic that would
    // reveal the failure.
    if (failure.origin === 'leaf') {
      this.done(this.remembered);
    }
    throw failure.error;
  }
}
