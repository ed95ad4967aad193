// Parses the payload of eth_simulateV1.
import type { Hex } from '../../hex.js';
import type { BlockHeader } from '../../view/block-header.js';
import { addressOf, type Fields, fieldsOf, hashOf, isAbsent, listOf, optional, uint64Of } from '../rpc/parameters.js';
import { invalid, ProviderError } from '../rpc/rpc-error.js';
import {
  type AccountOverride,
  accountOverridesOf,
  type BlockOverrides,
  blockOverridesOf,
  type Message,
  messageOf,
  NO_BLOCK_OVERRIDES,
} from './request.js';

/** geth's error codes for eth_simulateV1. */
export const SIMULATION_CODE = {
  nonceTooLow: -38010,
  nonceTooHigh: -38011,
  feeTooLow: -38012,
  intrinsicGas: -38013,
  funds: -38014,
  blockIsFull: -38015,
  blockNumber: -38020,
  blockTime: -38021,
  initcodeSize: -38025,
  limit: -38026,
  halted: -32015,
  other: -32603,
} as const;

const MAX_BLOCKS = 256;
const MAX_CALLS_PER_BLOCK = 5000;
const MAX_CALLS = 10_000;
const BLOCK_SECONDS = 12n;

const BLOCK_KEYS = [
  'number',
  'difficulty',
  'time',
  'gasLimit',
  'feeRecipient',
  'prevRandao',
  'baseFeePerGas',
  'blobBaseFee',
  'beaconRoot',
  'withdrawals',
];
const ACCOUNT_KEYS = ['nonce', 'balance', 'code', 'state', 'stateDiff', 'movePrecompileToAddress'];

export interface SimulatedCall extends Message {
  /** The EIP-2718 type of the transaction that represents this call in the simulated block. */
  readonly type: number;
}

export interface Withdrawal {
  readonly index: bigint;
  readonly validatorIndex: bigint;
  readonly address: Hex;
  /** The withdrawn amount, in gwei. */
  readonly amount: bigint;
}

export interface BlockPlan {
  readonly overrides: BlockOverrides;
  readonly beaconRoot: Hex | undefined;
  readonly withdrawals: readonly Withdrawal[];
  readonly accounts: ReadonlyMap<Hex, AccountOverride>;
  readonly calls: readonly SimulatedCall[];
}

export interface SimulationRequest {
  readonly blocks: readonly BlockPlan[];
  readonly traceTransfers: boolean;
  readonly validation: boolean;
  readonly returnFullTransactions: boolean;
}

const EMPTY_BLOCK = { beaconRoot: undefined, withdrawals: [], accounts: new Map(), calls: [] };

export function readSimulation([payload]: readonly unknown[], chainId: bigint): SimulationRequest {
  const fields = fieldsOf('simulation', payload);
  const blocks = (optional('blockStateCalls', fields.blockStateCalls, listOf) ?? []).map((one) =>
    fieldsOf('block', one),
  );
  if (blocks.length === 0) {
    throw invalid('empty input');
  }
  requireWithin(blocks.length, MAX_BLOCKS, 'too many blocks');
  let total = 0;
  for (const { length } of blocks.map(callsOf)) {
    requireWithin(length, MAX_CALLS_PER_BLOCK, `too many calls in block: ${length} > ${MAX_CALLS_PER_BLOCK}`);
    total += length;
    requireWithin(total, MAX_CALLS, `too many calls: ${total} > ${MAX_CALLS}`);
  }
  const flag = (name: string): boolean => optional(name, fields[name], booleanOf) ?? false;
  return {
    blocks: blocks.map((block) => planOf(block, chainId)),
    traceTransfers: flag('traceTransfers'),
    validation: flag('validation'),
    returnFullTransactions: flag('returnFullTransactions'),
  };
}

/** Assigns each simulated block its number and timestamp, and inserts empty blocks for skipped numbers. */
export function withoutGaps(blocks: readonly BlockPlan[], base: BlockHeader): BlockPlan[] {
  const all: BlockPlan[] = [];
  let [number, time] = [BigInt(base.number), BigInt(base.timestamp)];
  for (const block of blocks) {
    const wanted = block.overrides.number ?? number + 1n;
    if (wanted <= number) {
      throw new ProviderError(SIMULATION_CODE.blockNumber, `block numbers must be in order: ${wanted} <= ${number}`);
    }
    requireWithin(Number(wanted) - base.number, MAX_BLOCKS, 'too many blocks');
    while (++number < wanted) {
      time += BLOCK_SECONDS;
      all.push({ ...EMPTY_BLOCK, overrides: { ...NO_BLOCK_OVERRIDES, number, time } });
    }
    const next = block.overrides.time ?? time + BLOCK_SECONDS;
    if (next <= time) {
      throw new ProviderError(SIMULATION_CODE.blockTime, `block timestamps must be in order: ${next} <= ${time}`);
    }
    time = next;
    all.push({ ...block, overrides: { ...block.overrides, number, time } });
  }
  return all;
}

export function requireWithin(count: number, max: number, otherwise: string): void {
  if (count > max) {
    throw new ProviderError(SIMULATION_CODE.limit, otherwise);
  }
}

function callsOf(block: Fields): readonly unknown[] {
  return optional('calls', block.calls, listOf) ?? [];
}

function planOf(block: Fields, chainId: bigint): BlockPlan {
  const { beaconRoot, withdrawals, ...others } = withKeys('blockOverrides', block.blockOverrides, BLOCK_KEYS);
  const accounts = fieldsOf('stateOverrides', block.stateOverrides ?? {});
  Object.values(accounts).forEach((account) => withKeys('state override', account, ACCOUNT_KEYS));
  optional('overridden time', others.time, uint64Of);
  optional('overridden gasLimit', others.gasLimit, uint64Of);
  return {
    overrides: blockOverridesOf(others),
    beaconRoot: optional('overridden beaconRoot', beaconRoot, hashOf),
    withdrawals: (optional('withdrawals', withdrawals, listOf) ?? []).map(withdrawalOf),
    accounts: accountOverridesOf(accounts),
    calls: callsOf(block).map((one) => callOf(fieldsOf('call', one), chainId)),
  };
}

function callOf(call: Fields, chainId: bigint): SimulatedCall {
  const message = messageOf(call, chainId);
  const withPrice = isAbsent(call.accessList) ? 0 : 1;
  return {
    ...message,
    type: !isAbsent(call.gasPrice) ? withPrice : message.authorizations ? 4 : message.blobHashes ? 3 : 2,
  };
}

function withdrawalOf(entry: unknown): Withdrawal {
  const fields = fieldsOf('withdrawal', entry);
  const number = (name: string): bigint => optional(`withdrawal ${name}`, fields[name], uint64Of) ?? 0n;
  return {
    index: number('index'),
    validatorIndex: number('validatorIndex'),
    address: addressOf('withdrawal address', fields.address),
    amount: number('amount'),
  };
}

/** Rejects unknown fields: a mistyped override would otherwise be ignored, and the simulation would mislead. */
function withKeys(what: string, value: unknown, keys: readonly string[]): Fields {
  const fields = fieldsOf(what, value ?? {});
  if (Object.keys(fields).some((key) => !keys.includes(key))) {
    throw invalid(`${what}: may only have the fields ${keys.join(', ')}.`);
  }
  return fields;
}

function booleanOf(what: string, value: unknown): boolean {
  if (typeof value !== 'boolean') {
    throw invalid(`${what}: must be true or false.`);
  }
  return value;
}
