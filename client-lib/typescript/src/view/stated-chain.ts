import type { ClusterView } from '../generated/morphogen/v1/cluster_view_pb.js';

/** The constants by which a fork prices blobs (EIP-7840). */
export interface BlobSchedule {
  readonly target: bigint;
  readonly max: bigint;
  readonly baseFeeUpdateFraction: bigint;
}

/** The fork whose rules the execution layer follows, for blocks from `since` to before `until`, in seconds since 1970. */
export interface StatedFork {
  readonly name: string;
  readonly since: number;
  readonly until: number;
}

const NEVER = Number.MAX_SAFE_INTEGER;

/** A fork after Amsterdam, whose headers may look like Amsterdam's. */
export const UNKNOWN_FORK: StatedFork = { name: 'unknown', since: 0, until: NEVER };

/** What views say of the chain, beside its blocks. No header proves it. */
export interface StatedChain {
  readonly safe?: number | undefined;
  readonly finalized?: number | undefined;
  /** The current fork's, and when that began, in seconds since 1970. */
  readonly blobs?: { readonly since: number; readonly schedule: BlobSchedule } | undefined;
  readonly servesBlocks?: boolean;
  readonly fork?: StatedFork | undefined;
}

/** Returns what one party states. */
export function statedBy(view: ClusterView): StatedChain {
  const { safeBlock, finalizedBlock, blobSchedule: blobs, servesBlocks, fork, pastAmsterdam } = view;
  return {
    safe: safeBlock === undefined ? undefined : Number(safeBlock),
    finalized: finalizedBlock === undefined ? undefined : Number(finalizedBlock),
    blobs: blobs && {
      since: Number(blobs.since),
      schedule: {
        target: BigInt(blobs.target),
        max: BigInt(blobs.max),
        baseFeeUpdateFraction: blobs.baseFeeUpdateFraction,
      },
    },
    servesBlocks,
    fork: pastAmsterdam
      ? UNKNOWN_FORK
      : fork && { name: fork.name, since: Number(fork.since), until: Number(fork.until) || NEVER },
  };
}

/** Returns what counts of both parties' statements: the older block, an equal schedule or fork, and blocks from either. */
export function statedByBoth(one: StatedChain, other: StatedChain): StatedChain {
  const older = (tag: 'safe' | 'finalized'): number | undefined =>
    one[tag] === undefined || other[tag] === undefined ? undefined : Math.min(one[tag], other[tag]);
  const { blobs } = one;
  const agrees = blobs && blobs.since === other.blobs?.since && isSameSchedule(blobs.schedule, other.blobs.schedule);
  return {
    safe: older('safe'),
    finalized: older('finalized'),
    blobs: agrees ? blobs : undefined,
    servesBlocks: one.servesBlocks === true || other.servesBlocks === true,
    fork: commonFork(one.fork, other.fork),
  };
}

/** One party's word for an unknown fork counts, since it only makes a wallet refuse. */
function commonFork(one: StatedFork | undefined, other: StatedFork | undefined): StatedFork | undefined {
  if (one === UNKNOWN_FORK || other === UNKNOWN_FORK) {
    return UNKNOWN_FORK;
  }
  return one && one.name === other?.name
    ? { name: one.name, since: Math.max(one.since, other.since), until: Math.min(one.until, other.until) }
    : undefined;
}

export function isSameSchedule(one: BlobSchedule, other: BlobSchedule): boolean {
  return (
    one.target === other.target && one.max === other.max && one.baseFeeUpdateFraction === other.baseFeeUpdateFraction
  );
}
