// Real transactions with the state that they read, from the folder mainnet-calls of the public test sets.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Hex } from '../src/hex.js';
import { EMPTY_ROOT } from '../src/trie/account.js';
import { keccak } from '../src/trie/keccak.js';
import type { BlockHeader } from '../src/view/block-header.js';
import type { CallBlock } from '../src/wallet/evm/environment.js';
import type { Found, Leaf } from '../src/wallet/evm/leaves.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { accountOf, isCode, slotOf } from '../src/wallet/state/leaf.js';
import { publicSet } from './public-sets.js';

export const { folder: FOLDER, skip } = publicSet('mainnet-calls');
const CANCUN_HEADER_FIELDS = 20;

type Accounts = Record<Hex, { balance: Hex; nonce: Hex; code?: Hex; codeHash?: Hex; storage: Record<Hex, Hex> }>;

/** An item of calls.json.gz. */
export interface RecordedBlock {
  readonly fields: BlockHeader['fields'] & { readonly hash: Hex };
  /** What the block's transactions read, as it was before the block. */
  readonly state: Accounts;
  /** `own` is the state just before the transaction, without code, where that was recorded. */
  readonly calls: readonly { index: number; call: Record<'from' | 'to' | 'data' | 'value', Hex>; own: Accounts }[];
}

export function readRecord<T>(name: string): T {
  return JSON.parse(gunzipSync(readFileSync(`${FOLDER}/${name}.json.gz`)).toString()) as T;
}

export function callBlockOf(fields: RecordedBlock['fields']): CallBlock {
  const hashes = { hash: fields.hash, parentHash: fields.parentHash!, stateRoot: fields.stateRoot! };
  const numbers = { number: Number(fields.number), timestamp: Number(fields.timestamp) };
  return { header: { ...hashes, ...numbers, rlp: '0x', fields, fieldCount: CANCUN_HEADER_FIELDS }, ancestors: [] };
}

/** Returns a reader of the state before a transaction. What the record lacks is empty. */
export function readerOf(state: Accounts, own: Accounts): (leaves: readonly Leaf[]) => Promise<Found> {
  const valueOf = (leaf: Leaf): Found[Leaf] => {
    const [before, slot] = [state[accountOf(leaf)], slotOf(leaf)];
    const account = own[accountOf(leaf)] ?? before;
    const code = before?.code ?? '0x';
    if (isCode(leaf) || slot !== undefined) {
      return slot === undefined ? code : (account?.storage[slot] ?? before?.storage[slot] ?? word(0n));
    }
    if (account === undefined || (code === '0x' && BigInt(account.nonce) + BigInt(account.balance) === 0n)) {
      return null;
    }
    const codeHash = ((before ?? account).codeHash ??= `0x${keccak(code.slice(2))}`);
    const storageHash: Hex = code === '0x' ? `0x${EMPTY_ROOT}` : word(2n);
    return { nonce: account.nonce, balance: account.balance, storageHash, codeHash };
  };
  return async (leaves) => Object.fromEntries(leaves.map((leaf) => [leaf, valueOf(leaf)]));
}
