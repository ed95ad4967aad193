import { keccak } from './keccak.js';
import { contentOf, list, readList, require, string } from './rlp.js';

/** The root of a trie without leaves. */
export const EMPTY_ROOT = keccak('80');
/** The hash of no code. */
export const NO_CODE = keccak('');

/** What a leaf of the world trie says; hashes in hex. */
export interface AccountLeaf {
  readonly nonce: number;
  readonly balance: bigint;
  readonly storageHash: string;
  readonly codeHash: string;
}

/** The account that has no leaf. */
export const NO_ACCOUNT: AccountLeaf = { nonce: 0, balance: 0n, storageHash: EMPTY_ROOT, codeHash: NO_CODE };

/** Reads the value that a leaf of the world trie has. */
export function readAccount(value: string): AccountLeaf {
  const [nonce, balance, storageHash, codeHash] = fields(value);
  require(storageHash.length === 64 && codeHash.length === 64, 'an account has a malformed hash');
  return { nonce: Number(numberOf(nonce, 8)), balance: numberOf(balance, 32), storageHash, codeHash };
}

/** Returns the trie's value for the one that pieces have, in which the hashes that most accounts have are empty. */
export function unpacked(stored: string): string {
  const [nonce, balance, storageHash, codeHash] = fields(stored);
  require(storageHash !== EMPTY_ROOT && codeHash !== NO_CODE, 'an account has a hash that must be left out');
  return list(...[nonce, balance, storageHash || EMPTY_ROOT, codeHash || NO_CODE].map(string));
}

/** Reads a number without leading zeros. */
export function numberOf(digits: string, mostBytes: number): bigint {
  require(digits.length <= 2 * mostBytes && !digits.startsWith('00'), 'a number is too long or begins with zeros');
  return BigInt('0x0' + digits);
}

function fields(account: string): string[] {
  const items = readList(account).map(contentOf);
  require(items.length === 4, 'an account must have four fields');
  return items;
}
