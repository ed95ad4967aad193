import type { Hex } from '../../hex.js';
import { Transaction } from '../blocks/transaction.js';
import {
  addressOf,
  bytesOf,
  type Fields,
  fieldsOf,
  isAbsent,
  type Method,
  numberOf,
  optional,
  quantity,
} from '../rpc/parameters.js';
import { failed, invalid } from '../rpc/rpc-error.js';

const ZERO_ADDRESS: Hex = `0x${'00'.repeat(20)}`;
const NUMBERS = [
  'chainId',
  'nonce',
  'gas',
  'value',
  'gasPrice',
  'maxFeePerGas',
  'maxPriorityFeePerGas',
  'maxFeePerBlobGas',
];
const LISTS = ['accessList', 'authorizationList', 'blobVersionedHashes'];

type Ask = (method: string, ...parameters: unknown[]) => Promise<any>;

/** Returns eth_fillTransaction, which completes a transaction by geth's rules from the answers of other methods. */
export function fillMethod(others: Readonly<Record<string, Method>>): Method {
  return async ([given], signal) => {
    const ask: Ask = (method, ...parameters) => others[method](parameters, signal);
    const fields = knownFields(fieldsOf('transaction', given));
    const chainId: Hex = await ask('eth_chainId');
    requireConsistent(fields, chainId);
    const call: Fields = { ...fields, chainId, ...(await feesOf(fields, ask)) };
    const gas = call.gas ?? (await ask('eth_estimateGas', call, 'latest'));
    // The estimate has read the sender's account, so the nonce takes no further wave.
    const nonce = call.nonce ?? (await ask('eth_getTransactionCount', call.from, 'pending'));
    return Transaction.unsigned({ ...call, gas, nonce, type: typeOf(call) });
  };
}

/** Returns the fields that count, with numbers in their shortest form. Absent ones are left out. */
function knownFields(given: Fields): Fields {
  const [data, input] = [optional('data', given.data, bytesOf), optional('input', given.input, bytesOf)];
  if (data !== undefined && input !== undefined && data !== input) {
    throw failed('both "data" and "input" are set and not equal. Please use "input" to pass transaction call data');
  }
  if (!isAbsent(given.blobs) && isAbsent(given.blobVersionedHashes)) {
    throw invalid('blobs: no commitments are computed here. Set blobVersionedHashes, and add the sidecar yourself.');
  }
  const present = (names: string[]): string[] => names.filter((name) => !isAbsent(given[name]));
  return {
    from: optional('from', given.from, addressOf) ?? ZERO_ADDRESS,
    ...(!isAbsent(given.to) && { to: addressOf('to', given.to) }),
    input: input ?? data ?? '0x',
    value: '0x0',
    ...Object.fromEntries(present(NUMBERS).map((name) => [name, quantity(numberOf(name, given[name]))])),
    ...Object.fromEntries(present(LISTS).map((name) => [name, given[name]])),
  };
}

function check(condition: boolean, otherwise: string): void {
  if (!condition) {
    throw failed(otherwise);
  }
}

function requireConsistent(fields: Fields, chainId: Hex): void {
  const { gasPrice, maxFeePerGas, maxPriorityFeePerGas, authorizationList, blobVersionedHashes, to, input } = fields;
  check(fields.maxFeePerBlobGas !== '0x0', 'maxFeePerBlobGas, if specified, must be non-zero');
  check(
    !gasPrice || !(maxFeePerGas ?? maxPriorityFeePerGas),
    'both gasPrice and (maxFeePerGas or maxPriorityFeePerGas) specified',
  );
  check(!gasPrice || !authorizationList, 'both gasPrice and authorizationList specified');
  check(!gasPrice || !blobVersionedHashes, 'both gasPrice and blobVersionedHashes specified');
  check(gasPrice !== '0x0', 'gasPrice must be non-zero after london fork');
  check(maxFeePerGas !== '0x0' || !maxPriorityFeePerGas, 'maxFeePerGas must be non-zero');
  check(Boolean(to) || !blobVersionedHashes, 'missing "to" in blob transaction');
  check(Boolean(to) || input !== '0x', 'contract creation without any data provided');
  check(
    Boolean(to) || !authorizationList,
    'authorizationList provided for contract creation, but "to" field is missing',
  );
  const stated = (fields.chainId ?? chainId) as Hex;
  check(stated === chainId, `chainId does not match node's (have=${BigInt(stated)}, want=${BigInt(chainId)})`);
}

/** Returns the fee caps, which leave room for the base fees to double. */
async function feesOf(fields: Fields, ask: Ask): Promise<Fields> {
  if (fields.gasPrice) {
    return {};
  }
  const tip = BigInt(fields.maxPriorityFeePerGas ?? (await ask('eth_maxPriorityFeePerGas')));
  const baseFee = async (): Promise<bigint> =>
    BigInt((await ask('eth_getBlockByNumber', 'latest', false)).baseFeePerGas ?? 0);
  const cap = fields.maxFeePerGas ? BigInt(fields.maxFeePerGas as Hex) : tip + 2n * (await baseFee());
  check(cap >= tip, `maxFeePerGas (${quantity(cap)}) < maxPriorityFeePerGas (${quantity(tip)})`);
  const fees = { maxFeePerGas: quantity(cap), maxPriorityFeePerGas: quantity(tip) };
  if (!fields.blobVersionedHashes || fields.maxFeePerBlobGas) {
    return fees;
  }
  const blobFee = await ask('eth_blobBaseFee');
  check(blobFee !== null, 'The price of blob gas is unknown on this chain. Set maxFeePerBlobGas.');
  return { ...fees, maxFeePerBlobGas: quantity(2n * BigInt(blobFee)) };
}

function typeOf({ gasPrice, accessList, authorizationList, blobVersionedHashes }: Fields): number {
  if (gasPrice) {
    return accessList ? 1 : 0;
  }
  return authorizationList ? 4 : blobVersionedHashes ? 3 : 2;
}
