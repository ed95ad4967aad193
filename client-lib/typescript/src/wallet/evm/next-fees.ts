// Computes a block's base fee and excess blob gas from its parent's header.
import type { Hex } from '../../hex.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { BlobSchedule } from '../../view/stated-chain.js';
import { BLOB_FRACTIONS, blobPrice, type Fork, isAtLeast } from './forks.js';

/** EIP-1559's BASE_FEE_MAX_CHANGE_DENOMINATOR. */
const BASE_FEE_CHANGE = 8n;
export const GAS_PER_BLOB = 1n << 17n;
/** A blob's reserve price is this amount of gas times the execution base fee (EIP-7918). */
const BLOB_BASE_COST = 1n << 13n;
export const CANCUN: BlobSchedule = { target: 3n, max: 6n, baseFeeUpdateFraction: BLOB_FRACTIONS.cancun };
export const PRAGUE: BlobSchedule = { target: 6n, max: 9n, baseFeeUpdateFraction: BLOB_FRACTIONS.prague };
export const BPO1: BlobSchedule = { target: 10n, max: 15n, baseFeeUpdateFraction: BLOB_FRACTIONS.bpo1 };
export const BPO2: BlobSchedule = { target: 14n, max: 21n, baseFeeUpdateFraction: BLOB_FRACTIONS.bpo2 };

/** The blob schedule that both parties state, as JSON; 'unknown' if the wallet has none that it trusts. */
export type StatedBlobs = Readonly<Record<keyof BlobSchedule, Hex>> | 'unknown';

/** Returns the stated schedule, or else the fork's. A fork that changes only the schedule does not show in headers. */
export function blobScheduleOf(fork: Fork, stated: StatedBlobs | undefined): BlobSchedule {
  if (typeof stated === 'object') {
    const { target, max, baseFeeUpdateFraction } = stated;
    return { target: BigInt(target), max: BigInt(max), baseFeeUpdateFraction: BigInt(baseFeeUpdateFraction) };
  }
  return isAtLeast(fork, 'bpo2') ? BPO2 : isAtLeast(fork, 'bpo1') ? BPO1 : isAtLeast(fork, 'prague') ? PRAGUE : CANCUN;
}

export function nextBaseFee({ fields }: BlockHeader): bigint {
  const baseFee = BigInt(fields.baseFeePerGas ?? 0);
  const target = BigInt(fields.gasLimit!) / 2n || 1n;
  const above = BigInt(fields.gasUsed!) - target;
  const change = (baseFee * above) / target / BASE_FEE_CHANGE;
  return baseFee + (above > 0n ? change || 1n : change);
}

/** @param hasReservePrice whether the blob reserve price applies (EIP-7918, from Osaka on) */
export function nextExcess({ fields }: BlockHeader, schedule: BlobSchedule, hasReservePrice: boolean): bigint {
  const { target, max, baseFeeUpdateFraction } = schedule;
  const [excess, used] = [BigInt(fields.excessBlobGas!), BigInt(fields.blobGasUsed!)];
  const beyondTarget = excess + used - target * GAS_PER_BLOB;
  if (beyondTarget < 0n) {
    return 0n;
  }
  const reserve = BigInt(fields.baseFeePerGas ?? 0) * BLOB_BASE_COST;
  const isBelowReserve = hasReservePrice && blobPrice(excess, baseFeeUpdateFraction) * GAS_PER_BLOB < reserve;
  return isBelowReserve ? excess + (used * (max - target)) / max : beyondTarget;
}
