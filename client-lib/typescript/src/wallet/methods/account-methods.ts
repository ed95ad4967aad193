import type { Account } from '../../read/account.js';
import type { Hex } from '../../hex.js';
import { invalid } from '../rpc/rpc-error.js';
import { addressOf, fieldsOf, listOf, type Method, quantity, word } from '../rpc/parameters.js';

export interface Slots {
  readonly address: Hex;
  readonly slots: readonly Hex[];
}

/** Reads the post-state of the block given by a JSON-RPC block parameter. */
export interface StateReader {
  account(
    block: unknown,
    address: Hex,
    signal?: AbortSignal,
  ): Promise<{ readonly balance: bigint; readonly nonce: bigint | number }>;
  /** Returns the values of the requested storage slots, grouped by account. */
  words(block: unknown, wanted: readonly Slots[], signal?: AbortSignal): Promise<Hex[][]>;
  code(block: unknown, address: Hex, signal?: AbortSignal): Promise<Hex>;
  proof(block: unknown, wanted: Slots, signal?: AbortSignal): Promise<Account>;
}

/**
 * Returns the JSON-RPC methods that read accounts, code, storage and proofs. Shared by `provider()` and
 * `connectProvider()`.
 */
export function accountMethods(state: StateReader): Record<string, Method> {
  return {
    eth_getBalance: async ([address, block], signal) =>
      quantity((await state.account(block, addressOf('address', address), signal)).balance),
    eth_getTransactionCount: async ([address, block], signal) =>
      quantity((await state.account(block, addressOf('address', address), signal)).nonce),
    eth_getStorageAt: async ([address, slot, block], signal) =>
      (await state.words(block, [slotsOf(address, [slot])], signal))[0][0],
    eth_getCode: async ([address, block], signal) => state.code(block, addressOf('address', address), signal),
    eth_getProof: async ([address, slots, block], signal) =>
      proofOf(await state.proof(block, slotsOf(address, slots), signal), slots as Hex[]),
    async eth_getStorageValues([given, block], signal) {
      const wanted = Object.entries(fieldsOf('slots by address', given)).map(([address, slots]) =>
        slotsOf(address, slots),
      );
      if (wanted.every(({ slots }) => slots.length === 0)) {
        throw invalid('slots by address: must list a slot.');
      }
      const found = await state.words(block, wanted, signal);
      return Object.fromEntries(wanted.map(({ address }, i) => [address, found[i]]));
    },
  };
}

function slotsOf(address: unknown, slots: unknown): Slots {
  return { address: addressOf('address', address), slots: listOf('slots', slots ?? []).map(slotOf) };
}

function slotOf(slot: unknown): Hex {
  if (typeof slot !== 'string' || !/^0x[0-9a-f]{1,64}$/i.test(slot)) {
    throw invalid('slot: must be 0x and up to 64 hex digits.');
  }
  return word(BigInt(slot));
}

function proofOf(account: Account, keys: readonly Hex[]): unknown {
  const { address, balance, nonce, codeHash, storageHash, accountProof, storageProof } = account;
  return {
    address,
    balance: quantity(balance),
    nonce: quantity(nonce),
    codeHash,
    storageHash,
    accountProof: [...accountProof],
    // As execution clients do, echo a storage key shorter than 32 bytes as a quantity.
    storageProof: storageProof.map(({ key, value, proof }, i) => ({
      key: keys[i].length <= 64 ? quantity(BigInt(key)) : key,
      value: quantity(value),
      proof: [...proof],
    })),
  };
}
