// Parses the parameters of eth_call, eth_estimateGas and eth_createAccessList.
import type { Hex } from '../../hex.js';
import { failed, invalid } from '../rpc/rpc-error.js';
import {
  addressOf,
  bytesOf,
  type Fields,
  fieldsOf,
  hashOf,
  isAbsent,
  listOf,
  numberOf,
  optional,
  quantity,
  uint64Of,
} from '../rpc/parameters.js';

export type AccessList = { address: Hex; storageKeys: Hex[] }[];

export type Authorization = Record<'chainId' | 'address' | 'nonce' | 'yParity' | 'r' | 's', Hex>;

/** An unsigned transaction. A legacy gas price is stored as both fee cap and tip. */
export interface Message {
  readonly from: Hex;
  readonly to: Hex | undefined;
  readonly nonce: bigint | undefined;
  readonly gas: bigint | undefined;
  readonly value: bigint;
  readonly data: Hex;
  readonly feeCap: bigint;
  readonly tip: bigint;
  readonly accessList: AccessList;
  readonly authorizations: Authorization[] | undefined;
  readonly blobHashes: Hex[] | undefined;
  readonly blobFeeCap: bigint | undefined;
}

export interface AccountOverride {
  readonly nonce: bigint | undefined;
  readonly balance: bigint | undefined;
  readonly code: Hex | undefined;
  readonly slots: ReadonlyMap<Hex, bigint>;
  /** Whether the override replaces the whole storage (`state`) instead of patching it (`stateDiff`). */
  readonly replacesStorage: boolean;
  readonly movePrecompileTo: Hex | undefined;
}

export type BlockOverrides = Readonly<
  Record<'number' | 'difficulty' | 'time' | 'gasLimit' | 'prevRandao' | 'baseFee' | 'blobBaseFee', bigint | undefined>
> & { readonly feeRecipient: Hex | undefined };

export interface CallRequest {
  readonly message: Message;
  readonly accounts: ReadonlyMap<Hex, AccountOverride>;
  readonly block: BlockOverrides;
}

const ZERO_ADDRESS: Hex = `0x${'00'.repeat(20)}`;
/**
 * yParity must fit in a byte. With a value above 1, the authorization is skipped but the transaction stays valid
 * (EIP-7702).
 */
const MAX_Y_PARITY = 255n;

export const NO_CHANGE: AccountOverride = {
  nonce: undefined,
  balance: undefined,
  code: undefined,
  slots: new Map(),
  replacesStorage: false,
  movePrecompileTo: undefined,
};

export const NO_BLOCK_OVERRIDES = blockOverridesOf({});

/** Parses the call object, state overrides and block overrides. The block parameter is resolved elsewhere. */
export function readRequest([call, , accounts, block]: readonly unknown[], chainId: bigint): CallRequest {
  const overrides = optional('state overrides', accounts, fieldsOf) ?? {};
  return {
    message: messageOf(fieldsOf('call', call), chainId),
    accounts: accountOverridesOf(overrides),
    block: blockOverridesOf(optional('block overrides', block, fieldsOf) ?? {}),
  };
}

export function messageOf(call: Fields, chainId: bigint): Message {
  const price = optional('gasPrice', call.gasPrice, numberOf);
  const feeCap = optional('maxFeePerGas', call.maxFeePerGas, numberOf);
  const tip = optional('maxPriorityFeePerGas', call.maxPriorityFeePerGas, numberOf);
  const blobHashes = optional('blobVersionedHashes', call.blobVersionedHashes, listOf);
  const message: Message = {
    from: optional('from', call.from, addressOf) ?? ZERO_ADDRESS,
    to: optional('to', call.to, addressOf),
    nonce: optional('nonce', call.nonce, uint64Of),
    gas: optional('gas', call.gas, uint64Of),
    value: optional('value', call.value, numberOf) ?? 0n,
    data: bytesOf('data', call.input ?? call.data ?? '0x'),
    feeCap: price ?? feeCap ?? 0n,
    tip: price ?? tip ?? 0n,
    accessList: (optional('accessList', call.accessList, listOf) ?? []).map(accessOf),
    authorizations: optional('authorizationList', call.authorizationList, listOf)?.map(authorizationOf),
    blobHashes: blobHashes?.map((hash) => hashOf('blobVersionedHashes', hash)),
    blobFeeCap: optional('maxFeePerBlobGas', call.maxFeePerBlobGas, numberOf) ?? (blobHashes && 0n),
  };
  if (price !== undefined && (feeCap ?? tip) !== undefined) {
    throw failed('both gasPrice and (maxFeePerGas or maxPriorityFeePerGas) specified');
  }
  if (message.to === undefined && blobHashes !== undefined) {
    throw failed('blob transaction of type create');
  }
  if (message.to === undefined && message.authorizations !== undefined) {
    throw failed('EIP-7702 transaction cannot be used to create contract');
  }
  const stated = optional('chainId', call.chainId, numberOf) ?? chainId;
  if (stated !== chainId) {
    throw failed(`chainId does not match node's (have=${stated}, want=${chainId})`);
  }
  return message;
}

function accessOf(entry: unknown): AccessList[number] {
  const { address, storageKeys } = fieldsOf('accessList entry', entry);
  return {
    address: addressOf('accessList address', address),
    storageKeys: listOf('storageKeys', storageKeys ?? []).map((key) => hashOf('storageKeys', key)),
  };
}

function authorizationOf(entry: unknown): Authorization {
  const fields = fieldsOf('authorization', entry);
  const number = (name: string): Hex => quantity(numberOf(`authorization ${name}`, fields[name]));
  if (BigInt(number('yParity')) > MAX_Y_PARITY) {
    throw invalid(`authorization yParity: must be at most ${MAX_Y_PARITY}.`);
  }
  return {
    chainId: number('chainId'),
    address: addressOf('authorization address', fields.address),
    nonce: quantity(uint64Of('authorization nonce', fields.nonce)),
    yParity: number('yParity'),
    r: number('r'),
    s: number('s'),
  };
}

export function accountOverridesOf(overrides: Fields): Map<Hex, AccountOverride> {
  return new Map(
    Object.entries(overrides).map(([address, one]) => [addressOf('overridden account', address), overrideOf(one)]),
  );
}

function overrideOf(entry: unknown): AccountOverride {
  const { nonce, balance, code, state, stateDiff, movePrecompileToAddress } = fieldsOf('state override', entry ?? {});
  if (!isAbsent(state) && !isAbsent(stateDiff)) {
    throw invalid("account has both 'state' and 'stateDiff'");
  }
  const slots = Object.entries(fieldsOf('overridden slots', state ?? stateDiff ?? {}));
  return {
    nonce: optional('overridden nonce', nonce, uint64Of),
    balance: optional('overridden balance', balance, numberOf),
    code: optional('overridden code', code, bytesOf),
    slots: new Map(slots.map(([key, value]) => [hashOf('overridden slot', key), BigInt(hashOf('its value', value))])),
    replacesStorage: !isAbsent(state),
    movePrecompileTo: optional('movePrecompileToAddress', movePrecompileToAddress, addressOf),
  };
}

export function blockOverridesOf(block: Fields): BlockOverrides {
  for (const name of ['beaconRoot', 'withdrawals']) {
    if (!isAbsent(block[name])) {
      throw failed(`block override "${name}" is not supported for this RPC method`);
    }
  }
  const number = (name: string): bigint | undefined => optional(`overridden ${name}`, block[name], numberOf);
  return {
    number: number('number'),
    difficulty: number('difficulty'),
    time: number('time'),
    gasLimit: number('gasLimit'),
    prevRandao: number('prevRandao'),
    baseFee: number('baseFeePerGas'),
    blobBaseFee: number('blobBaseFee'),
    feeRecipient: optional('overridden feeRecipient', block.feeRecipient, addressOf),
  };
}
