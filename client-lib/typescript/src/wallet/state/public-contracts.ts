import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Turns } from '../../turns.js';
import type { Leaf } from '../evm/leaves.js';
import type { ChainHead } from '../head/chain-head.js';
import { isSame } from '../head/head.js';
import type { PartiesWithPlainReads } from '../head/parties.js';
import type { Usage } from '../head/usage.js';
import { isCode } from './leaf.js';
import type { ListFollower } from './list-follower.js';
import { PlainReading } from './plain-reading.js';
import { PublicLeaves, type WarmUp } from './public-leaves.js';
import type { StateCache, Value } from './state-cache.js';
import type { WarmUpRunner } from './warm-up-runner.js';

/** The code of so many contracts is handed to the EVM at once. */
const AT_ONCE = 512;
/** After failures, or a gap in the lists, the list is read again within so many blocks. */
const MAX_RETRY_BLOCKS = 64;

/** How far the list of public contracts is read. Calls wait until all are read, or reading has failed. */
export interface ListProgress {
  readonly read: number;
  readonly total: number;
  /** Why the list cannot be read. Calls then fetch these contracts privately, which is slow, and it is tried again. */
  readonly failure?: string;
}

/** The contracts of the list, who runs their warm-ups, and who hears how far they are. */
export interface ListSetup {
  readonly contracts: readonly Hex[];
  readonly runner: WarmUpRunner;
  readonly tell: (progress: ListProgress) => void;
}

interface Attempt {
  readonly periodOfUse: number;
  readonly block: Block;
  /** In a row; 0 if it succeeded. */
  readonly failures: number;
}

/**
 * Reads the list of public contracts in the clear, and keeps it current. What it reads depends on the list, the chain,
 * whether the wallet is in use and the blocks of its portfolios' bursts; never on what a call names or finds.
 */
export class PublicContracts {
  private readonly listed: ReadonlySet<Hex>;
  private readonly updating = new Turns(1);
  private last: Attempt | undefined;

  constructor(
    private readonly setup: ListSetup,
    private readonly parties: PartiesWithPlainReads,
    private readonly head: ChainHead,
    private readonly lists: ListFollower,
    private readonly cache: StateCache,
    private readonly usage: Usage,
  ) {
    this.listed = new Set(setup.contracts);
  }

  /** Whether calls are scheduled by the list: the last attempt to read it has succeeded. */
  get isInForce(): boolean {
    return this.last?.failures === 0;
  }

  has(address: Hex): boolean {
    return this.listed.has(address);
  }

  /**
   * Reads what is due at the latest block, or waits for who does. Calls do this first: if they raced the list, their
   * bursts would show how far it had got.
   */
  async update(): Promise<void> {
    if ((await this.due()) !== undefined) {
      await this.updating.run(async () => {
        const latest = await this.due();
        if (latest !== undefined) {
          await this.attempt(latest, () => this.current(latest));
        }
      });
    }
  }

  /**
   * Makes sure of the storage roots at a block, so that a portfolio's slots need no places for their accounts. Returns
   * whether anything had to be read.
   */
  async readRoots(block: Block): Promise<boolean> {
    return this.updating.run(async () => {
      const known = this.cache.publicLeaves(block);
      if (known?.withoutRoot.length === 0) {
        return false;
      }
      await this.attempt(block, () => (known ? this.withRoots(known, block) : this.current(block)));
      return true;
    });
  }

  /** Returns the latest block, if something is to be read at it. */
  private async due(): Promise<Block | undefined> {
    const latest = this.listed.size > 0 && this.usage.isInUse ? this.head.last : undefined;
    await this.lists.follow(latest);
    return latest && this.isDue(latest) ? latest : undefined;
  }

  private isDue(latest: Block): boolean {
    const before = this.last?.periodOfUse === this.usage.period ? this.last : undefined;
    const blocks = latest.number - (before ?? { block: latest }).block.number;
    if (before !== undefined && before.failures > 0) {
      return !isSame(latest, before.block) && blocks >= Math.min(MAX_RETRY_BLOCKS, 2 ** (before.failures - 1) - 1);
    }
    const known = this.cache.publicLeaves(latest);
    if (known !== undefined) {
      return known.outdated.length > 0 || !this.isInForce;
    }
    // Where no list carries it, reading it at each block would cost more than it saves.
    return before === undefined || (blocks >= MAX_RETRY_BLOCKS && this.cache.isCarriedTo(latest));
  }

  private async withRoots(known: PublicLeaves, block: Block): Promise<PublicLeaves> {
    const accounts = await this.reading(block).read(known.withoutRoot);
    return known.with((leaf, before) => accounts.get(leaf) ?? before);
  }

  private async attempt(block: Block, read: () => Promise<PublicLeaves>): Promise<void> {
    const periodOfUse = this.usage.period;
    try {
      this.cache.setPublicLeaves(block, await read());
      this.last = { periodOfUse, block, failures: 0 };
    } catch (error) {
      this.last = { periodOfUse, block, failures: 1 + (this.last?.failures ?? 0) };
      this.setup.tell({ read: 0, total: this.listed.size, failure: (error as Error).message });
    }
  }

  /** Runs the warm-ups that lists have not carried to a block, or have outdated. */
  private async current(block: Block): Promise<PublicLeaves> {
    const known = this.cache.publicLeaves(block);
    const reading = this.reading(block, known?.all());
    const contracts = known?.outdated ?? this.setup.contracts;
    const warmUps: WarmUp[] = [];
    const tell = (): void => (known ? undefined : this.setup.tell({ read: warmUps.length, total: contracts.length }));
    while (warmUps.length < contracts.length) {
      tell();
      warmUps.push(...(await this.warmUps(contracts.slice(warmUps.length, warmUps.length + AT_ONCE), block, reading)));
    }
    tell();
    return known?.replacing(warmUps) ?? new PublicLeaves(warmUps);
  }

  private async warmUps(contracts: readonly Hex[], block: Block, reading: PlainReading): Promise<WarmUp[]> {
    const read = await this.setup.runner.warmUp(contracts, block, (leaves) => reading.read(leaves));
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
