import { asFailure, MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { WaveShape } from '../../read/wave.js';
import type { Clock } from '../clock.js';
import type { ChainHead } from '../head/chain-head.js';
import type { CoverHead } from '../head/cover-head.js';
import { type Head, isSame } from '../head/head.js';
import { failed, Overdue } from '../rpc/rpc-error.js';
import type { ScheduledCall } from '../schedule/scheduled-call.js';
import type { CoverBlocks } from './cover-blocks.js';
import type { PendingRead } from './pending-read.js';
import type { PublicContracts } from './public-contracts.js';
import type { StateCache } from './state-cache.js';
import { MAX_SILENCE, MAX_WAIT, TIMEOUT_MESSAGE, WaveStream } from './wave-stream.js';
import type { FilledWave, Waves } from './waves.js';
import { outcomeOf, unproven, wrongSeal } from './wrong-answers.js';

const SHAPE: WaveShape = { accounts: 8, slots: 16, codes: 2 };
/**
 * The time between assembling a wave and sending it. A busy wallet assembles slowly; without this margin, a late wave
 * would tell the parties that the wallet is busy.
 */
const FILL_LEAD_MILLIS = 200;
/** Maximum number of waves in flight. More would only congest a slow connection. */
const MAX_IN_FLIGHT = 4;
const MAX_SILENT_TICKS = 16;
const MAX_TICKS_OF_A_CALL = 128;

/**
 * Sends cover traffic: one wave per tick, even if the wallet is idle. RPC requests and the parties' answers never
 * affect a wave's send time, block or replica; only the clock and the parties' announcements do. A malicious party thus
 * learns nothing by corrupting an answer, so no back-off is needed. Times are in milliseconds. Holds private data.
 */
export class CoverStream extends WaveStream {
  /**
   * With cover traffic, an RPC call restarts whenever waves move past its block. Only the call's timeout limits the
   * number of attempts.
   */
  readonly maxAttempts = Infinity;
  private current: CoverHead | undefined;
  private rootsReadAt: Block | undefined;
  private isFollowing = false;
  private isReadingContracts = false;
  private readonly unanswered = new Set<FilledWave>();
  private flights = 0;
  private answeredAt = -Infinity;
  private fault = '';
  private replica = Math.floor(Math.random() * 2 ** 30);

  /** @param report receives failures of lookups that the user should see */
  constructor(
    private readonly waves: Waves,
    private readonly head: ChainHead,
    private readonly blocks: CoverBlocks,
    private readonly contracts: PublicContracts,
    cache: StateCache,
    private readonly tick: number,
    clock: Clock,
    private readonly report: (problem: MorphogenError) => void,
  ) {
    super(cache, clock);
  }

  get isRunning(): boolean {
    return this.flights > 0;
  }

  /**
   * Applies state diffs to the cache up to a new chain head, and only then lets waves use that head. A slow download
   * thus cannot delay the waves, which must leave at a constant rate.
   */
  async follow(newest: Head | undefined): Promise<void> {
    if (newest === undefined || this.isFollowing) {
      return;
    }
    this.isFollowing = true;
    const isFirst = this.current === undefined;
    this.current = await this.blocks.follow(newest, this.clock.now()).finally(() => (this.isFollowing = false));
    this.head.holdForCover(this.current);
    if (isFirst && !this.isClosed) {
      this.fillFor(this.clock.now() + FILL_LEAD_MILLIS);
    }
  }

  /**
   * Updates the preloaded state of public contracts by plain reads. Also loads the contracts' storage roots whenever
   * waves move to a new block.
   */
  async readPublicContracts(): Promise<void> {
    if (this.isReadingContracts) {
      return;
    }
    this.isReadingContracts = true;
    try {
      await this.contracts.update();
      const block = this.head.waveBlock;
      // Load the storage roots of the preloaded contracts only if the contracts' accounts and slots are cached at this
      // block. On a cache miss, `loadStorageRoots` would repeat the whole preload.
      if (block && this.cache.publicLeaves(block) && block.hash !== this.rootsReadAt?.hash && this.contracts.isLoaded) {
        this.rootsReadAt = block;
        await this.contracts.loadStorageRoots(block);
      }
    } finally {
      this.isReadingContracts = false;
    }
  }

  /**
   * Does nothing. Cover traffic must keep a constant rate: a download triggered by an RPC request would tell the
   * parties that the user is active.
   */
  async prepare(): Promise<void> {}

  /** Refuses a block that waves have passed even if the cache has the answer, which would tell the caller so. */
  protected override onAdded({ block, followsLatest }: ScheduledCall): void {
    if (!followsLatest && block.number < this.current!.waveBlock.number) {
      throw this.outOfReach(block);
    }
  }

  protected failureOf(read: PendingRead, now: number): Error | undefined {
    if (now > Math.max(read.openedAt, this.answeredAt) + Math.max(MAX_SILENCE, MAX_SILENT_TICKS * this.tick)) {
      return new Overdue(`${TIMEOUT_MESSAGE} ${this.fault}`.trim());
    }
    const limit = Math.max(MAX_WAIT, MAX_TICKS_OF_A_CALL * this.tick);
    if (now > read.openedAt + limit) {
      return failed(
        `The call did not finish within ${limit / 1000} s. With coverSeconds, a tick reads ${SHAPE.accounts} accounts and ` +
          `${SHAPE.slots} slots: ask for less at a time. With a source of headers, trustChangeLists keeps what was read ` +
          'when the latest block moves.',
      );
    }
    return this.failureAtBlock(read);
  }

  /** Returns an error if no wave can supply what an RPC request lacks at its block. */
  private failureAtBlock(read: PendingRead): Error | undefined {
    const { waveBlock, latest } = this.current!;
    const { block, call, needs } = read;
    if (this.head.isServed(block)) {
      if (this.supplies(waveBlock, read)) {
        return needs.map((leaf) => this.cache.failure(waveBlock, leaf)).find(Boolean) ?? this.waves.outages.failure();
      }
      if ([...this.unanswered].some((wave) => this.supplies(wave.block, read))) {
        return undefined;
      }
      // The cache has lost its state diffs. Until `follow` moves the lookups, a restart would fail again at once.
      if (!read.withProofs && isSame(block, latest)) {
        return undefined;
      }
      // State diffs carry no proofs, so a request for one waits until lookups name the latest block.
      if (read.withProofs && call.followsLatest && !isSame(waveBlock, latest)) {
        return undefined;
      }
    }
    return call.followsLatest
      ? new MorphogenError('EPOCH_REPLACED', 'The latest block has moved.')
      : this.outOfReach(block);
  }

  private outOfReach(block: Block): Error {
    const { waveBlock, latest } = this.current!;
    return failed(
      `With coverSeconds, state is looked up only at blocks ${waveBlock.number} to ${latest.number}, and proofs only ` +
        `at block ${waveBlock.number}. This call names block ${block.number}: ask for "latest".`,
    );
  }

  private supplies(waveBlock: Block, { block, withProofs }: PendingRead): boolean {
    return withProofs ? isSame(waveBlock, block) : this.cache.carries(waveBlock, block);
  }

  protected update(read: PendingRead, now: number): void {
    read.call.setWaiting(read.isWaiting, false, 0, now);
  }

  /** Assembles the next wave, and sets a timer to send it at time `due`. */
  private fillFor(due: number): void {
    const filled = this.fill();
    this.at(due, () => {
      const late = Math.max(0, this.clock.now() - due);
      // Skip the send times that were missed while the page was suspended.
      const next = due + this.tick * (1 + Math.floor(late / this.tick));
      this.at(next - FILL_LEAD_MILLIS, () => this.fillFor(next));
      void this.send(filled, performance.now() - late);
    });
  }

  private at(due: number, task: () => void): void {
    this.cancelTimer = this.clock.after(due - this.clock.now(), task);
  }

  private fill(): FilledWave {
    const block = this.current!.waveBlock;
    this.cache.addBlock(block);
    const asked = this.unansweredAt(block).flatMap(({ leaves, spotChecked }) =>
      leaves.filter((leaf) => !spotChecked.has(leaf)),
    );
    const filled = this.waves.fill(
      this.waves.filler(SHAPE, block, new Set(asked)),
      // Also fetch state for RPC requests that target "latest" but began at an older block. These requests are about to
      // restart, and will mostly need the same accounts and slots.
      [...this.reads.values()].filter((read) => read.call.followsLatest || this.supplies(block, read)),
      true,
      // Rotate replicas with every wave. Switching only after a corrupt answer would tell a malicious party that the
      // wallet had read the corrupted row.
      this.replica++,
    );
    this.unanswered.add(filled);
    this.serveAll();
    return filled;
  }

  private unansweredAt(block: Block): FilledWave[] {
    return [...this.unanswered].filter((wave) => isSame(wave.block, block));
  }

  private async send(filled: FilledWave, begin: number): Promise<void> {
    if (this.flights < MAX_IN_FLIGHT) {
      await this.exchange(filled, begin);
    } else {
      this.reportFault(
        new MorphogenError(
          'UNAVAILABLE',
          `A wave was skipped, since ${MAX_IN_FLIGHT} were in flight: a party is not responding, or the ` +
            'connection is too slow for coverSeconds.',
        ),
      );
    }
    // This wave is finished, so later waves can retry any failed lookups.
    this.unanswered.delete(filled);
    this.serveAll();
  }

  private async exchange(filled: FilledWave, begin: number): Promise<void> {
    this.flights++;
    try {
      const proven = await this.waves.send(filled.block, { ...filled.wave, begin, isCover: true });
      const outcome = outcomeOf(proven);
      if (outcome === 'wrong seal' || outcome === 'unproven') {
        this.reportFault(outcome === 'unproven' ? unproven() : wrongSeal());
      }
      if (proven.isIntact) {
        this.answeredAt = this.clock.now();
        // Do not cache an answer for an evicted block. Restoring the block would change which state diffs the wallet
        // fetches later, and a party could infer that the answer passed its checksums.
        if (this.cache.has(filled.block.hash)) {
          this.waves.cacheResults(filled, proven);
        }
      }
    } catch (error) {
      const { reason, message } = asFailure(error);
      this.reportFault(new MorphogenError(reason, `A wave got no answer. ${message}`));
    } finally {
      this.flights--;
    }
  }

  private reportFault(problem: MorphogenError): void {
    this.fault = problem.message;
    if (!this.isClosed) {
      this.report(problem);
    }
  }
}
