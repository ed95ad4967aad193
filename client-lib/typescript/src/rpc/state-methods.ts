import type { Account } from '../account.js';
import type { Reader } from '../client.js';
import type { Hex } from '../hex.js';
import { invalid } from './error.js';
import { addressOf, fieldsOf, listOf, quantity, word } from './values.js';

export type Method = (parameters: readonly unknown[]) => Promise<unknown>;

/** Reads the state after the block that a parameter names. */
export type AtBlock = <T>(block: unknown, read: (state: Reader) => Promise<T>) => Promise<T>;

/** Returns the methods that read accounts, code and storage. */
export function stateMethods(at: AtBlock): Record<string, Method> {
  const account = (address: unknown, block: unknown, slots: readonly unknown[] = []): Promise<Account> => {
    const wanted = [addressOf('address', address), slots.map(slotOf)] as const;
    return at(block, (state) => state.storage(...wanted));
  };
  return {
    eth_getBalance: async ([address, block]) => quantity((await account(address, block)).balance),
    eth_getTransactionCount: async ([address, block]) => quantity((await account(address, block)).nonce),
    eth_getStorageAt: async ([address, slot, block]) =>
      word((await account(address, block, [slot])).storageProof[0].value),
    async eth_getCode([given, block]) {
      const address = addressOf('address', given);
      return (await at(block, (state) => state.code(address))).code;
    },
    async eth_getProof([address, given = [], block]) {
      const slots = listOf('slots', given);
      return proofOf(await account(address, block, slots), slots as Hex[]);
    },
    async eth_getStorageValues([given, block]) {
      const wanted = Object.entries(fieldsOf('slots by address', given)).map(([address, slots]) => ({
        address: addressOf('address', address),
        slots: listOf('slots', slots).map(slotOf),
      }));
      if (wanted.every(({ slots }) => slots.length === 0)) {
        throw invalid('slots by address: must list a slot.');
      }
      const found = await at(block, (state) => state.accounts(wanted));
      return Object.fromEntries(found.map((one) => [one.address, one.storageProof.map(({ value }) => word(value))]));
    },
  };
}

function slotOf(slot: unknown): bigint {
  if (typeof slot !== 'string' || !/^0x[0-9a-f]{1,64}$/i.test(slot)) {
    throw invalid('slot: must be 0x and up to 64 hex digits.');
  }
  return BigInt(slot);
}

function proofOf(account: Account, keys: readonly Hex[]): unknown {
  const { address, balance, nonce, codeHash, storageHash, accountProof, storageProof } = account;
  return {
    address,
    balance: quantity(balance),
    nonce: quantity(nonce),
    codeHash,
    storageHash,
    accountProof,
    // As nodes do: a key that was given as a number comes back as one.
    storageProof: storageProof.map(({ key, value, proof }, i) => ({
      key: keys[i].length <= 64 ? quantity(BigInt(key)) : key,
      value: quantity(value),
      proof,
    })),
  };
}
