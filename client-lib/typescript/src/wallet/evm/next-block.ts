// The blocks after `latest`, as far as its header predicts them.
import type { Hex } from '../../hex.js';
import type { BlockHeader } from '../../view/block-header.js';
import { HeaderJson } from '../blocks/header-json.js';
import { quantity, word } from '../rpc/parameters.js';
import { type CallBlock, HISTORY, HISTORY_BLOCKS } from './environment.js';
import { type Fork, isAtLeast } from './forks.js';
import { blobScheduleOf, nextBaseFee, nextExcess } from './next-fees.js';
import { type AccountOverride, NO_CHANGE } from './request.js';

/** The system contract that stores the last HISTORY_BLOCKS beacon block roots (EIP-4788). */
const BEACON_ROOTS: Hex = '0x000f3df6d732807ef1319fb7b8bb8522d0beac02';
const SLOT_SECONDS = 12;

export function childOf(parent: CallBlock, header: BlockHeader): CallBlock {
  const { hash, parentHash } = parent.header;
  return { ...parent, header, ancestors: [hash, parentHash, ...parent.ancestors.slice(1)] };
}

/**
 * Returns the block of the next slot, by default with its parent's fees. The user's clock is not used, since a contract
 * could signal it to a party.
 */
export function nextBlock(parent: CallBlock, fees: BlockHeader['fields'] = {}): CallBlock {
  const { fields, hash, number, timestamp } = parent.header;
  const header = HeaderJson.parse({
    ...fields,
    ...fees,
    parentHash: hash,
    number: quantity(number + 1),
    timestamp: quantity(timestamp + SLOT_SECONDS),
    slotNumber: fields.slotNumber && quantity(BigInt(fields.slotNumber) + 1n),
  })!;
  return childOf(parent, header);
}

/**
 * Returns the next block with its own fees.
 *
 * @param feeCap the request's. If it covers the base fee of `latest`, as eth_gasPrice does, the next one rises no higher
 */
export function pendingBlock(latest: CallBlock, fork: Fork, feeCap: bigint): CallBlock {
  const { header, blobs } = latest;
  const baseFee = nextBaseFee(header);
  const isCapped = HeaderJson.baseFee(header) <= feeCap && feeCap < baseFee;
  return nextBlock(latest, {
    baseFeePerGas: quantity(isCapped ? feeCap : baseFee),
    ...(isAtLeast(fork, 'cancun') && {
      excessBlobGas: quantity(nextExcess(header, blobScheduleOf(fork, blobs), isAtLeast(fork, 'osaka'))),
    }),
  });
}

/** Returns a predicted block's system writes. Its beacon root is unknown, so that of `latest` stands in. */
export function predictedWrites({ header }: CallBlock): Map<Hex, AccountOverride> {
  return systemWrites(header, header.fields.parentBeaconBlockRoot);
}

/**
 * Returns the storage writes of the system calls at a block's start (EIP-4788, EIP-2935). The writes take the form of
 * state overrides, so a system contract is fetched only if a call reads it.
 */
export function systemWrites({ fields, number, parentHash }: BlockHeader, beaconRoot?: Hex): Map<Hex, AccountOverride> {
  const [writes, ring] = [new Map<Hex, AccountOverride>(), BigInt(HISTORY_BLOCKS)];
  const write = (address: Hex, ...slots: [bigint, bigint][]): unknown =>
    writes.set(address, { ...NO_CHANGE, slots: new Map(slots.map(([slot, value]) => [word(slot), value])) });
  if (beaconRoot !== undefined) {
    const time = BigInt(fields.timestamp!);
    write(BEACON_ROOTS, [time % ring, time], [ring + (time % ring), BigInt(beaconRoot)]);
  }
  if (fields.requestsHash !== undefined) {
    write(HISTORY, [BigInt(number - 1) % ring, BigInt(parentHash)]);
  }
  return writes;
}
