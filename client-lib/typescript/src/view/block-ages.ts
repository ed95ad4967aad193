import { MorphogenError } from '../failure.js';
import type { Block } from '../read/account.js';
import { Recent } from '../recent.js';
import type { BlockHeader } from './block-header.js';
import type { CommonView } from './common.js';
import { FreshnessRule, MAX_LAG } from './freshness-rule.js';
import type { Vouching } from './headers.js';

/** Ethereum makes at most one block in this time. */
const SLOT_SECONDS = 12;
const REMEMBERED = 256;

/** A block's timestamp, and the monotonic time at which this client first met the block. */
interface Sighting {
  readonly timestamp: number | undefined;
  readonly millis: number;
}

/** Returns the rule for the client's own reads. With 0, it refuses no block at all. */
export function clientRule(maxAgeSeconds: number | undefined): FreshnessRule {
  return new FreshnessRule('If it persists, inform both operators.', maxAgeSeconds);
}

/**
 * Gives blocks the times of their headers, and refuses a stale newest block. All of this depends on the chain alone, and
 * happens before a lookup is sent.
 */
export class BlockAges {
  private readonly sightings = new Recent<string, Sighting>(REMEMBERED);
  private hasSeenHeader = false;

  /** @param fetch fetches those headers of these blocks that the parties have */
  constructor(
    private readonly fetch: (blocks: readonly Block[]) => Promise<BlockHeader[]>,
    private readonly vouching: Vouching,
  ) {}

  /** Returns a block with its timestamp, if a party serves its header. */
  async dated(view: CommonView, block: Block): Promise<Block> {
    return withTimestamp(block, await this.sight(view, block));
  }

  /** Does the same for the newest block, and fails with PARTY_LAGS if that is stale. */
  async fresh(view: CommonView, block: Block, rule: FreshnessRule): Promise<Block> {
    if (rule.maxAgeSeconds === 0) {
      return this.dated(view, block);
    }
    const [sighting, sourceNumber] = await Promise.all([this.sight(view, block), this.vouching.newestNumber()]);
    const heads = view.agreement.generations.map(({ window }) => window[window.length - 1].block.number);
    const now = Date.now();
    const why =
      rule.staleness(block.number, this.timeOf(view, sighting, now), sourceNumber, now) ??
      overtaken(heads, block.number, rule);
    if (why !== undefined) {
      throw stale(heads, why);
    }
    return withTimestamp(block, sighting);
  }

  private async sight(view: CommonView, block: Block): Promise<Sighting> {
    const key = `${block.number} ${block.hash} ${block.stateRoot}`;
    const known = this.sightings.get(key);
    if (known !== undefined && (known.timestamp !== undefined || !this.hasHeaders(view))) {
      return known;
    }
    const millis = known?.millis ?? performance.now();
    const sighting = { timestamp: (await this.fetch([block])).at(0)?.timestamp, millis };
    this.hasSeenHeader ||= sighting.timestamp !== undefined;
    this.sightings.set(key, sighting);
    return sighting;
  }

  /** One party's word is enough, so the other cannot pass the state off as one without headers. */
  private hasHeaders({ views }: CommonView): boolean {
    return this.hasSeenHeader || views.some(({ chain }) => chain.servesBlocks);
  }

  /**
   * Returns the block's time, but none later than when it was first seen. Otherwise a clock that is behind, or parties
   * that state the time without a header, could make a stalled chain look fresh. A state without headers never ages.
   */
  private timeOf(view: CommonView, { timestamp, millis }: Sighting, nowMillis: number): number | undefined {
    if (!this.hasHeaders(view)) {
      return nowMillis / 1000;
    }
    const stated = Math.min(...view.agreement.generations.map(({ headSince }) => headSince));
    const time = timestamp ?? (this.vouching.source === undefined ? stated : undefined);
    return time === undefined ? undefined : Math.min(time, (nowMillis - (performance.now() - millis)) / 1000);
  }
}

function withTimestamp(block: Block, { timestamp }: Sighting): Block {
  return timestamp === undefined ? block : { ...block, timestamp };
}

/** The blocks that one party has beyond the common one show its age, whatever the other party withholds or states. */
function overtaken(heads: readonly number[], number: number, { maxAgeSeconds }: FreshnessRule): string | undefined {
  const behind = Math.max(...heads) - number;
  return behind > Math.max(MAX_LAG, maxAgeSeconds / SLOT_SECONDS)
    ? `The latest block that both parties serve, ${number}, is ${behind} blocks old, unless the party that is ahead states blocks that do not exist.`
    : undefined;
}

function stale(heads: readonly number[], why: string): MorphogenError {
  if (heads[0] === heads[1]) {
    const advice = "For a test chain that stands still, set 'maxAgeSeconds' to 0.";
    return new MorphogenError('PARTY_LAGS', `Both parties are at block ${heads[0]}. ${why} ${advice}`);
  }
  const party = heads[0] < heads[1] ? 0 : 1;
  return new MorphogenError(
    'PARTY_LAGS',
    `Party ${party} lags: its newest block is ${heads[party]}, and the other party's is ${heads[1 - party]}. ${why} ` +
      "Try again later, or inform that party's operator. 'maxAgeSeconds' sets the limit.",
    { party: `${party}` },
  );
}
