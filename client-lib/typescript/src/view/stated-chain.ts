import type { ClusterView } from '../generated/morphogen/v1/cluster_view_pb.js';

/** The constants by which a fork prices blobs (EIP-7840). */
export interface BlobSchedule {
  readonly target: bigint;
  readonly max: bigint;
  readonly baseFeeUpdateFraction: bigint;
}

/** What views say of the chain, beside its blocks. No header proves it. Parties before release 0.5.0 state nothing. */
export interface StatedChain {
  readonly safe?: number | undefined;
  readonly finalized?: number | undefined;
  /** The current fork's, and when that began, in seconds since 1970. */
  readonly blobs?: { readonly since: number; readonly schedule: BlobSchedule } | undefined;
  readonly servesBlocks?: boolean;
  /** Whether the chain has had a fork after Amsterdam, which headers may not show. */
  readonly isPastAmsterdam?: boolean;
}

/** Returns what one party states. */
export function statedBy(view: ClusterView): StatedChain {
  const { safeBlock, finalizedBlock, blobSchedule: blobs, servesBlocks, pastAmsterdam } = view;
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
    isPastAmsterdam: pastAmsterdam,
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
    isPastAmsterdam: one.isPastAmsterdam === true && other.isPastAmsterdam === true,
  };
}

export function isSameSchedule(one: BlobSchedule, other: BlobSchedule): boolean {
  return (
    one.target === other.target && one.max === other.max && one.baseFeeUpdateFraction === other.baseFeeUpdateFraction
  );
}
