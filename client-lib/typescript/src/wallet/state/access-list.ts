import { RLP } from '@ethereumjs/rlp';
import { bytesToBigInt, bytesToHex } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { quantity, word } from '../rpc/parameters.js';

/** What a block wrote to one account. A field is missing if no transaction has changed it. */
export interface AccountWrites {
  readonly slots: ReadonlyMap<Hex, Hex>;
  readonly balance: Hex | undefined;
  readonly nonce: Hex | undefined;
  readonly code: Hex | undefined;
}

/**
 * The changes of one balance, nonce, code or slot within a block: pairs of a transaction index and the value after that
 * transaction.
 */
type Changes = [index: Uint8Array, value: Uint8Array][];
type Entry = [
  address: Uint8Array,
  written: [Uint8Array, Changes][],
  read: unknown,
  balances: Changes,
  nonces: Changes,
  codes: Changes,
];

const FIELDS = 6;

function last<T>(changes: Changes, read: (value: Uint8Array) => T): T | undefined {
  return changes.length === 0 ? undefined : read(changes[changes.length - 1][1]);
}

const wordOf = (bytes: Uint8Array): Hex => word(bytesToBigInt(bytes));
const numberOf = (bytes: Uint8Array): Hex => quantity(bytesToBigInt(bytes));

/** Decodes a block access list (EIP-7928), omitting accounts that were only read. Throws if it is malformed. */
export function readAccessList(rlp: Uint8Array): Map<Hex, AccountWrites> {
  const writes = new Map<Hex, AccountWrites>();
  for (const entry of RLP.decode(rlp) as unknown as Entry[]) {
    // Reject unknown fields: a later fork may use them for state changes that this code would miss.
    if (entry.length !== FIELDS) {
      throw new RangeError('an entry is malformed');
    }
    const [address, written, , balances, nonces, codes] = entry;
    if (written.length + balances.length + nonces.length + codes.length > 0) {
      writes.set(bytesToHex(address), {
        slots: new Map(
          written
            .filter(([, changes]) => changes.length > 0)
            .map(([slot, changes]) => [wordOf(slot), last(changes, wordOf)!]),
        ),
        balance: last(balances, numberOf),
        nonce: last(nonces, numberOf),
        code: last(codes, bytesToHex),
      });
    }
  }
  return writes;
}
