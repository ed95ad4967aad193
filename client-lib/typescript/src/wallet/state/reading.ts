import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import { failed } from '../rpc/rpc-error.js';
import { withoutWarmUp } from '../schedule/call-size.js';
import { CacheView } from './cache-view.js';
import type { CallProfile } from './call-profile.js';
import { accountOf, isCode } from './leaf.js';
import type { PendingRead } from './pending-read.js';
import type { PublicContracts } from './public-contracts.js';
import type { ReadHistory } from './read-history.js';
import type { Proof, StateCache } from './state-cache.js';
import type { StateGates } from './state-gates.js';
import type { Value } from './value.js';
import type { SuspectContracts } from './suspect-contracts.js';
import type { WaveStream } from './wave-stream.js';

/**
 * Bounds the work of handing the EVM's cache a new block's values. Duplicates count,
 * or the cut would show a caller which of its guesses the user has read.
 */
const MAX_RECENT = 4096;

/** The components that all RPC requests share to read state: the sender of waves, caches and read history. */
export interface Sources {
  readonly stream: WaveStream;
  readonly contracts: PublicContracts;
  readonly cache: StateCache;
  readonly remembered: ReadHistory;
  readonly gates: StateGates;
  readonly suspects: SuspectContracts;
}

/** Reads state for one RPC request, from the cache or by PIR. Holds private data. */
export class Reading {
  /** The accounts, slots and code that the same call read last time, if the gate was open when it began. */
  remembered: readonly Leaf[] = [];
  private pending: PendingRead | undefined;

  /** @param signal fires when the caller cancels the RPC request */
  constructor(
    private readonly sources: Sources,
    private readonly profile: CallProfile,
    readonly signal: AbortSignal | undefined,
  ) {}

  private readonly abandon = (): void => {
    const read = this.pending!;
    this.sources.stream.abandon(read);
    // Client libraries cancel and retry a slow RPC request, such as a scan of many public tokens. Record the request as
    // finished, so that retries skip the dummy waves that pad every first-time request.
    if (this.profile.isListed && read.call.isInPortfolio && read.call.size.listed > 0) {
      this.done(this.lastRead);
    }
  };

  /**
   * The accounts and code that the RPC request's parameters mention, for prefetching. Omits the code of preloaded
   * contracts, which the EVM already has.
   */
  get named(): readonly Leaf[] {
    return this.profile.named.filter((leaf) => !isCode(leaf) || !this.warmUpOf(accountOf(leaf)));
  }

  /** How many times an RPC request for "latest" may run. The request restarts when waves move to a newer block. */
  get maxAttempts(): number {
    return this.sources.stream.maxAttempts;
  }

  /** When the last wave was answered, in whole milliseconds. */
  get lastWave(): number {
    return this.sources.gates.lastWave;
  }

  /** What the same RPC request read last time. It must not reach the caller but through the gate. */
  private get lastRead(): readonly Leaf[] {
    return this.sources.remembered.of(this.profile);
  }

  /**
   * Starts reading state at a block, or restarts at another.
   *
   * @param followsLatest whether the RPC request asked for "latest", and so may be restarted at a newer block
   */
  async begin(block: Block, followsLatest: boolean): Promise<void> {
    const { stream, contracts, cache, remembered, gates } = this.sources;
    await stream.prepare(block);
    if (this.signal?.aborted) {
      throw failed('The caller disconnected.');
    }
    if (this.pending !== undefined) {
      stream.restart(this.pending, block);
      return;
    }
    const { isListed, size, named } = this.profile;
    const burstIfNew = contracts.isLoaded && isListed ? 'without code' : 'with code';
    const requiredBurst = remembered.isNew(this.profile) ? burstIfNew : 'none';
    // Only a request that runs in the EVM has named accounts.
    const isCall = named.length > 0;
    this.remembered = (isCall && gates.history.look(() => remembered.find(this.profile))) || [];
    const isFirstRun = isCall && this.remembered.length === 0;
    const view = new CacheView(cache, gates.cache);
    this.remembered.filter(isCode).forEach((code) => view.add(block, code));
    const sizeAtBlock = cache.publicLeaves(block) === undefined ? withoutWarmUp(size) : size;
    const usableSize = contracts.isLoaded ? sizeAtBlock : { ...sizeAtBlock, listed: 0 };
    this.pending = stream.open(block, followsLatest, requiredBurst, usableSize, isFirstRun, view);
    this.signal?.addEventListener('abort', this.abandon);
  }

  /**
   * Returns the accounts and slots preloaded without PIR for a public contract. Only calls into that contract may use
   * these values. A malicious contract can get any address preloaded. If unrelated calls then skipped a lookup, the
   * parties would learn that the user reads that address.
   */
  warmUpOf(contract: Hex): ReadonlyMap<Leaf, Value> | undefined {
    return this.sources.cache.publicLeaves(this.pending!.block)?.warmUpOf(contract)?.values;
  }

  /** Returns the cached values of what recent requests have read. Only the EVM's cache may get them, behind its gate. */
  recent(): Map<Leaf, Value> {
    const { cache, remembered } = this.sources;
    const values = new Map<Leaf, Value>();
    for (const leaf of new Set(remembered.newest(MAX_RECENT))) {
      const value = cache.find(this.pending!.block, leaf);
      if (value !== undefined) {
        values.set(leaf, value);
      }
    }
    return values;
  }

  /**
   * Waits for the accounts, slots and code in `needs`, and returns their values.
   *
   * @param guesses state to prefetch if waves have spare room; some of it may be returned too
   */
  read(needs: readonly Leaf[], guesses: readonly Leaf[] = []): Promise<Map<Leaf, Value>> {
    return this.await(needs, guesses, false) as Promise<Map<Leaf, Value>>;
  }

  /** Waits for the given accounts and slots, and returns them with their Merkle proofs. */
  prove(needs: readonly Leaf[]): Promise<Map<Leaf, Proof>> {
    return this.await(needs, [], true) as Promise<Map<Leaf, Proof>>;
  }

  /**
   * Adds a finished or failed RPC request, and the state that it read, to the read history. A first-time request
   * triggers a burst even on a cache hit; a request in the history does not.
   */
  done(read: readonly Leaf[]): void {
    this.sources.suspects.note(this.profile, this.lastRead, read);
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
    const { stream, suspects } = this.sources;
    const failure = await stream
      .await(read, needs, guesses, withProofs)
      .finally(() => suspects.noteBursts(this.profile, read.call.bursts, needs));
    if (failure === undefined) {
      return read.found;
    }
    // A malicious party can corrupt the proof of a chosen account or slot. A retry's waves would tell it that the
    // wallet reads the item. Record the RPC request as finished, so that a retry sends nothing.
    if (failure.origin === 'leaf') {
      this.done(this.lastRead);
    }
    throw failure.error;
  }
}
