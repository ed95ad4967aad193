// Transaction validation before a call executes. Error messages are geth's, without the sender's address and balance.
import { getCalldataFloorGas, type TypedTransaction } from '@ethereumjs/tx';
import type { Environment } from './environment.js';
import { GAS_PER_BLOB } from './next-fees.js';
import type { Message } from './request.js';

/** Maximum execution gas of one transaction (EIP-7825). */
export const MAX_TRANSACTION_GAS = 1n << 24n;

const MAX_BLOBS = 6;
const BLOB_FEE_TOO_LOW = 'max fee per blob gas less than block blob gas fee';

/** Thrown if a call fails transaction validation, so that no block could include it. */
export class InvalidMessage extends Error {
  constructor(
    message: string,
    readonly lacksGas = false,
  ) {
    super(message);
  }
}

function require(condition: boolean, otherwise: string): void {
  if (!condition) {
    throw new InvalidMessage(otherwise);
  }
}

export function requireValid(message: Message, gas: bigint, balance: bigint, environment: Environment): void {
  const { feeCap, tip, blobHashes, blobFeeCap = 0n, authorizations } = message;
  if (feeCap > 0n || tip > 0n) {
    requireGasFee(message, environment);
  }
  if (blobHashes !== undefined) {
    requireValidBlobs(blobHashes, blobFeeCap, environment);
  }
  if (authorizations !== undefined) {
    require(environment.has('prague') && blobHashes === undefined, 'transaction type not supported');
    require(authorizations.length > 0, 'EIP-7702 transaction with empty auth list');
  }
  const [size, limit] = [message.data.length / 2 - 1, environment.has('amsterdam') ? 131_072 : 49_152];
  require(message.to !== undefined ||
    size <= limit ||
    !environment.has('shanghai'), `max initcode size exceeded: code size ${size} limit ${limit}`);
  const cost = gas * feeCap + message.value + BigInt(blobHashes?.length ?? 0) * GAS_PER_BLOB * blobFeeCap;
  require(cost <= balance, 'insufficient funds for gas * price + value');
}

function requireValidBlobs(hashes: readonly string[], feeCap: bigint, environment: Environment): void {
  require(environment.has('cancun'), 'transaction type not supported');
  require(hashes.length > 0, 'blob transaction missing blob hashes');
  require(hashes.length <= MAX_BLOBS, 'blob transaction has too many blobs');
  hashes.forEach((hash, i) => require(hash.startsWith('0x01'), `blob ${i} has invalid hash version`));
  require(feeCap === 0n || feeCap >= environment.blobBaseFee, BLOB_FEE_TOO_LOW);
}

/**
 * Requires the fee caps to cover the base fees, as for a real transaction. An eth_call with zero fees skips this check.
 */
export function requireFeesCovered(message: Message, environment: Environment): void {
  requireGasFee(message, environment);
  require(message.blobHashes === undefined || (message.blobFeeCap ?? 0n) >= environment.blobBaseFee, BLOB_FEE_TOO_LOW);
}

function requireGasFee({ feeCap, tip }: Message, { baseFee }: Environment): void {
  require(tip <= feeCap, 'max priority fee per gas higher than max fee per gas');
  require(feeCap >= baseFee, `max fee per gas less than block base fee: maxFeePerGas: ${feeCap}, baseFee: ${baseFee}`);
}

/** Returns the intrinsic gas and the calldata floor (EIP-7623); throws if the gas limit is below either. */
export function requireEnoughGas(transaction: TypedTransaction): { intrinsic: bigint; floor: bigint } {
  const have = transaction.gasLimit;
  const intrinsic = transaction.getIntrinsicGas();
  if (have < intrinsic) {
    throw new InvalidMessage(`intrinsic gas too low: have ${have}, want ${intrinsic}`, true);
  }
  const floor = getCalldataFloorGas(transaction);
  require(have >= floor, `insufficient gas for floor data gas cost: have ${have}, want ${floor}`);
  return { intrinsic, floor };
}
