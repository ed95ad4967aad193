import { MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import { Turns } from '../../turns.js';
import { type BlockHeader, HEADER_FIELDS } from '../../view/block-header.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Parties } from '../head/parties.js';
import type { Usage } from '../head/usage.js';
import { type BlockWrites, ChangeListKeys, writesOfAccessList, writesOfChangeList } from './block-writes.js';
import { type StateDiffOutcome, missedList, outcomeOfDigests } from './state-diff-outcome.js';
import type { BlockValues, StateCache } from './state-cache.js';
import { roundedNumberOf, type StoredValues } from './stored-values.js';

/** Maximum number of blocks to catch up on through state diffs. Beyond that, fresh lookups are cheaper. */
const MAX_BLOCKS = 64;
/** Stored values are carried through as many blocks as the parties usually serve. */
const MAX_RESTORING_BLOCKS = 128;
/** Number of state diffs to fetch in parallel. Catching up sequentially would take hundreds of round trips. */
const MAX_PARALLEL_FETCHES = 8;
/** Minimum number of blocks between two warnings about state diffs that were missed for the same reason. */
const QUIET_BLOCKS = 64;

/**
 * Keeps cached state current by downloading every block's whole state diff while the user is active: the block access
 * list (EIP-7928), or else the change list. The downloads never depend on a diff's contents, so they reveal only when
 * the user was active.
 */
export class StateDiffFollower {
  private readonly fetching = new Turns(1);
  private readonly keys = new ChangeListKeys();
  private readonly reportedAt = new Map<StateDiffOutcome, number>();
  /** What an earlier run has stored, until the wallet first comes into use. */
  private earlier: BlockValues | undefined;

  /** @param report receives warnings for the user about missing or wrong state diffs */
  constructor(
    private readonly parties: Parties,
    private readonly chain: HeaderChain,
    private readonly cache: StateCache,
    private readonly usage: Usage,
    private takesChangeLists: boolean,
    private readonly report: (problem: MorphogenError) => void,
    private readonly stored: StoredValues | undefined,
    private readonly isFreshLatest: (block: Block) => boolean,
  ) {
    this.earlier = stored?.load();
  }

  /** Brings the cached state up to a new block by applying state diffs. Does nothing while the user is inactive. */
  async follow(block: Block | undefined): Promise<void> {
    if (block !== undefined && this.usage.isInUse && !this.cache.has(block.hash)) {
      await this.fetching.run(() => this.catchUpTo(block));
    }
  }

  /** Clears the cache and stops using change lists. Called when a Merkle proof contradicts one. */
  distrust(): void {
    this.takesChangeLists = false;
    this.cache.clear();
    this.stored?.erase();
    this.report(
      new MorphogenError(
        'PARTY_MISBEHAVES',
        'A proof contradicts a change list that both parties have stated, so earlier answers may have been wrong. Values ' +
          'are proven at every block until the next start. Inform both operators, without saying what you read.',
      ),
    );
  }

  private async catchUpTo(block: Block): Promise<void> {
    const maxBlocks = this.beginRestoring(block) ? MAX_RESTORING_BLOCKS : MAX_BLOCKS;
    const path = this.pathTo(block, maxBlocks);
    for (let isComplete = true; isComplete && path.length > 0;) {
      isComplete = await this.tryApplyAll(path.splice(0, MAX_PARALLEL_FETCHES));
    }
    this.cache.restoring = undefined;
    this.cache.addBlock(block);
    this.stored?.noteFollowed(block);
  }

  /**
   * Makes the first catch-up begin at the multiple of 32 at or before the stored values' block, and returns whether it
   * does. Whether that block is still in the chain changes no fetch, and any missing state diff loses the values.
   */
  private beginRestoring(block: Block): boolean {
    const { cache } = this;
    // A party that held its view back could test whether the stored block is older.
    const earlier = this.isFreshLatest(block) ? this.earlier : undefined;
    this.earlier = undefined;
    const first =
      earlier &&
      this.chain
        .cachedAncestry(block.hash, MAX_RESTORING_BLOCKS)
        .find(({ number }) => number === roundedNumberOf(earlier.block));
    if (first !== undefined) {
      cache.restoring = earlier;
      cache.addBlock(first);
    }
    return first !== undefined;
  }

  /**
   * Fetches the blocks' state diffs in parallel and applies them in order. Stops and returns false at the first missing
   * one.
   */
  private async tryApplyAll(headers: readonly BlockHeader[]): Promise<boolean> {
    const stateDiffs = await Promise.all(
      headers.map((header) => this.fetch(header).catch(() => 'unreadable' as const)),
    );
    for (const [i, list] of stateDiffs.entries()) {
      if (typeof list === 'string') {
        this.reportMiss(list, headers[i].number);
        return false;
      }
      this.cache.follow(headers[i], list);
    }
    return true;
  }

  private async fetch(header: BlockHeader): Promise<BlockWrites | StateDiffOutcome> {
    const { parties, cache } = this;
    const isCommitted = this.hasCompleteAccessList(header);
    const digestProblem = isCommitted ? undefined : outcomeOfDigests(parties.changeListDigests(header));
    const rlp = digestProblem
      ? undefined
      : await (isCommitted ? parties.accessList(header) : parties.changeList(header));
    if (rlp === undefined) {
      return digestProblem ?? 'not sent';
    }
    return isCommitted ? writesOfAccessList(rlp, cache.codes) : writesOfChangeList(rlp, header, this.keys);
  }

  /**
   * Warns the user of a missed state diff, with a rate limit. Stays silent if neither party offers one, since
   * some blocks have none.
   */
  private reportMiss(outcome: StateDiffOutcome, number: number): void {
    const isUsual = outcome === 'unstated';
    if (!isUsual && number >= (this.reportedAt.get(outcome) ?? -Infinity) + QUIET_BLOCKS) {
      this.reportedAt.set(outcome, number);
      this.report(missedList(outcome, number, this.chain.hasCoverTraffic));
    }
  }

  /**
   * Returns the headers that lead to `block` from its nearest ancestor with cached state (exclusive), oldest first.
   * Returns an empty list if state diffs cannot bring the ancestor's state up to `block`.
   */
  private pathTo(block: Block, maxBlocks: number): BlockHeader[] {
    const headers = this.chain.cachedAncestry(block.hash, maxBlocks);
    const end = headers.findIndex(
      (header) => this.cache.has(header.hash) || !(this.takesChangeLists || this.hasCompleteAccessList(header)),
    );
    const path = headers.slice(0, end < 0 ? undefined : end).reverse();
    return path.length > 0 && this.cache.has(path[0].parentHash) ? path : [];
  }

  /**
   * Returns whether a block has an access list (EIP-7928) that covers all of the block's state changes. A hard fork may
   * change state outside the access list. So the result is false if the header suggests a fork, by having unknown
   * fields or a different field count than the parent header.
   */
  private hasCompleteAccessList({ fields, fieldCount, parentHash }: BlockHeader): boolean {
    return (
      fields.blockAccessListHash !== undefined &&
      fieldCount <= HEADER_FIELDS.length &&
      this.chain.known(parentHash)?.fieldCount === fieldCount
    );
  }
}
