import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Turns } from '../../turns.js';
import type { Leaf } from '../evm/leaves.js';
import type { ChainHead } from '../head/chain-head.js';
import { isSame } from '../head/head.js';
import type { PartiesWithPlainReads } from '../head/parties.js';
import type { Usage } from '../head/usage.js';
import { isCode } from './leaf.js';
import type { StateDiffFollower } from './state-diff-follower.js';
import { PlainReading } from './plain-reading.js';
import { PublicLeaves, type WarmUp } from './public-leaves.js';
import type { StateCache } from './state-cache.js';
import type { Value } from './value.js';
import type { WarmUpRunner } from './warm-up-runner.js';
import type { WarmUpTraces } from './warm-up-traces.js';

/** Number of contracts to preload per batch, which bounds the bytecode handed to the EVM at once. */
const BATCH_SIZE = 512;
/**
 * Maximum number of blocks before the wallet downloads the configured contracts' code and state again. It does so after
 * a failed download, or when it lacks the state diff that would keep its copy current.
 */
const MAX_RETRY_BLOCKS = 64;
/** If the chain head jumps this far, the machine has slept or was offline, and a new period of use begins. */
const MIN_JUMP_BLOCKS = 16;

/**
 * Progress of preloading the public contracts without PIR. RPC calls wait until all are loaded, or loading has failed.
 */
export interface ListProgress {
  readonly read: number;
  readonly total: number;
  /** Why the public contracts could not be preloaded. Until a retry succeeds, they are read by PIR, which is slow. */
  readonly failure?: string;
}

/**
 * Settings for preloading public contracts without PIR. The runner calls each contract to find the state to preload.
 *
 * @internal
 */
export interface ListSetup {
  readonly contracts: readonly Hex[];
  readonly runner: WarmUpRunner;
  readonly tell: (progress: ListProgress) => void;
}

interface Attempt {
  readonly periodOfUse: number;
  readonly block: Block;
  /** The number of consecutive failures to preload the contracts; 0 if this attempt succeeded. */
  readonly failures: number;
}

/**
 * Preloads the public contracts without PIR, and keeps their code and user-independent state current.
 *
 * The parties see these downloads, so the downloads never depend on an RPC call's arguments or results. They depend
 * only on the list, the chain, whether the user is active, and the blocks at which the wallet looks up slots in bulk.
 *
 * @internal
 */
export class PublicContracts {
  private readonly listed: ReadonlySet<Hex>;
  private readonly updating = new Turns(1);
  private last: Attempt | undefined;
  private highestNumber = 0;
  private jumps = 0;

  constructor(
    private readonly setup: ListSetup,
    private readonly parties: PartiesWithPlainReads,
    private readonly head: ChainHead,
    private readonly stateDiffs: StateDiffFollower,
    private readonly cache: StateCache,
    private readonly usage: Usage,
    private readonly traces: WarmUpTraces,
  ) {
    this.listed = new Set(setup.contracts);
  }

  /**
   * Whether the last attempt to preload the public contracts succeeded. If not, they are read by PIR like any other
   * contract.
   */
  get isLoaded(): boolean {
    return this.last?.failures === 0;
  }

  has(address: Hex): boolean {
    return this.listed.has(address);
  }

  /**
   * Preloads the public contracts at the latest block if needed, or waits for a preload in progress. RPC calls wait for
   * this method before reading state. If a call ran during a preload, its waves would tell the parties whether the
   * called contract is among those loaded so far.
   */
  async update(): Promise<void> {
    if ((await this.catchUpAndFindDueBlock()) !== undefined) {
      await this.updating.run(async () => {
        const latest = await this.catchUpAndFindDueBlock();
        if (latest !== undefined) {
          await this.attempt(latest, () => this.refresh(latest));
        }
      });
    }
  }

  /**
   * Downloads the uncached storage roots of the public contracts at a block, without PIR. Their storage proofs can then
   * be verified with no lookup of the account. Returns whether a download was needed.
   */
  async loadStorageRoots(block: Block): Promise<boolean> {
    return this.updating.run(async () => {
      const known = this.cache.publicLeaves(block);
      if (known?.withoutRoot.length === 0) {
        return false;
      }
      await this.attempt(block, () => (known ? this.withRoots(known, block) : this.refresh(block)));
      return true;
    });
  }

  /**
   * The same for small waves, which can look all roots up instead. So the list is not read again where it is not
   * carried, and a failure leaves it in use.
   */
  async loadMissingRoots(block: Block): Promise<boolean> {
    return this.updating.run(async () => {
      const known = this.cache.publicLeaves(block);
      if (known === undefined || known.withoutRoot.length === 0) {
        return false;
      }
      this.cache.setPublicLeaves(block, await this.withRoots(known, block).catch(() => known));
      return true;
    });
  }

  /**
   * Applies state diffs up to the latest block, and returns that block if it is time to preload the public contracts
   * again.
   */
  private async catchUpAndFindDueBlock(): Promise<Block | undefined> {
    const latest = this.listed.size > 0 && this.usage.isInUse ? this.head.waveBlock : undefined;
    await this.stateDiffs.follow(latest);
    this.noteJump(this.head.unheld?.number ?? 0);
    return latest && this.isDue(latest) ? latest : undefined;
  }

  private noteJump(number: number): void {
    this.jumps += number - this.highestNumber >= MIN_JUMP_BLOCKS ? 1 : 0;
    this.highestNumber = Math.max(this.highestNumber, number);
  }

  private get periodOfUse(): number {
    return this.usage.period + this.jumps;
  }

  private isDue(latest: Block): boolean {
    const before = this.last?.periodOfUse === this.periodOfUse ? this.last : undefined;
    const blocks = latest.number - (before ?? { block: latest }).block.number;
    if (before !== undefined && before.failures > 0) {
      return !isSame(latest, before.block) && blocks >= Math.min(MAX_RETRY_BLOCKS, 2 ** (before.failures - 1) - 1);
    }
    const known = this.cache.publicLeaves(latest);
    if (known !== undefined) {
      return known.outdated.length > 0 || !this.isLoaded;
    }
    // A missed state diff leaves this block without the contracts' preloaded state. Preloading at every block would
    // cost more than it saves, so wait until enough blocks have passed and state diffs are arriving again.
    return before === undefined || (blocks >= MAX_RETRY_BLOCKS && this.cache.isLinkedToParent(latest));
  }

  private async withRoots(known: PublicLeaves, block: Block): Promise<PublicLeaves> {
    const accounts = await this.reading(block).read(known.withoutRoot);
    return known.with((leaf, before) => accounts.get(leaf) ?? before);
  }

  private async attempt(block: Block, read: () => Promise<PublicLeaves>): Promise<void> {
    const periodOfUse = this.periodOfUse;
    try {
      this.cache.setPublicLeaves(block, await read());
      this.last = { periodOfUse, block, failures: 0 };
    } catch (error) {
      this.last = { periodOfUse, block, failures: 1 + (this.last?.failures ?? 0) };
      this.setup.tell({ read: 0, total: this.listed.size, failure: (error as Error).message });
    }
  }

  /**
   * Returns the public contracts' preloaded state at a block. If a contract's state is missing or outdated, runs sample
   * calls such as `decimals()` and downloads the state that the calls read.
   */
  private async refresh(block: Block): Promise<PublicLeaves> {
    const known = this.cache.publicLeaves(block);
    const reading = this.reading(block, known?.all());
    const contracts = known?.outdated ?? this.setup.contracts;
    const warmUps: WarmUp[] = [];
    const tell = (): void => (known ? undefined : this.setup.tell({ read: warmUps.length, total: contracts.length }));
    while (warmUps.length < contracts.length) {
      tell();
      warmUps.push(
        ...(await this.warmUps(contracts.slice(warmUps.length, warmUps.length + BATCH_SIZE), block, reading)),
      );
    }
    tell();
    return known?.replacing(warmUps) ?? new PublicLeaves(warmUps);
  }

  private async warmUps(contracts: readonly Hex[], block: Block, reading: PlainReading): Promise<WarmUp[]> {
    const traces = this.traces.of(contracts);
    const read = await this.setup.runner.warmUp(contracts, block, (leaves) => reading.read(leaves), traces);
    this.traces.keep(traces);
    const warmUps: WarmUp[] = [];
    for (const contract of contracts) {
      const leaves = [contract, ...(read[contract] ?? [])].filter((leaf) => !isCode(leaf));
      warmUps.push({ contract, values: await reading.read(leaves), isOutdated: false });
    }
    return warmUps;
  }

  private reading(block: Block, carried?: Map<Leaf, Value>): PlainReading {
    return new PlainReading(this.parties.inTheClear(block), this.cache.publicCodes, carried);
  }
}
