import type { Account, Slot } from './account.js';
import { batchSize } from './batch.js';
import { CodePages } from './code-pages.js';
import type { Vouching } from '../view/headers.js';
import type { Hex } from '../hex.js';
import type { EpochLookups } from '../pir/lookup.js';
import { pauseAfter } from './pause.js';
import { askForPieces, type FoundPieces, type LeafKey } from './rounds.js';
import { NO_ACCOUNT, NO_CODE, numberOf, readAccount } from '../trie/account.js';
import { keccak } from '../trie/keccak.js';
import { proofOf } from '../trie/prover.js';
import { contentOf, read, require } from '../trie/rlp.js';
import type { BlockInfo } from '../view/view.js';
import { verify } from '../trie/verifier.js';

/** An account and some of its slots; all in hex, without 0x. Secret. */
export interface Wanted {
  readonly address: string;
  readonly slots: readonly string[];
}

export type Pieces = Pick<FoundPieces, 'branches' | 'groups'>;

const hex = (digits: string): Hex => `0x${digits}`;

export function accountLeaf(at: EpochLookups, address: string): LeafKey {
  return { trie: '', key: keccak(address), root: at.epoch.block.stateRoot };
}

export function slotLeaf(address: string, slot: string, root = ''): LeafKey {
  return { trie: keccak(address), key: keccak(slot), root };
}

/**
 * Looks accounts and slots up. Returns nothing if the answers for one of them prove nothing, whatever is wrong with
 * them. Ends a fixed time after the last answer, so what the application does next does not tell how long checking has
 * taken.
 */
export async function askForAccounts(
  at: EpochLookups,
  headers: Vouching,
  wanted: readonly Wanted[],
): Promise<Account[] | undefined> {
  const accounts = wanted.map(({ address }) => accountLeaf(at, address));
  const slots = wanted.flatMap((one) => one.slots.map((slot) => slotLeaf(one.address, slot)));
  const places = { accounts: batchSize(accounts.length), slots: batchSize(slots.length) };
  const [found] = await Promise.all([askForPieces(at, accounts, slots, places), headers.require(at.epoch.block)]);
  const proven = orNothing(() => {
    require(found.isIntact, 'a row has a wrong seal');
    return wanted.map((one) => {
      const account = proveAccount(at.epoch.block, headers.root, one.address, found);
      return { ...account, storageProof: one.slots.map((slot) => proveSlot(account, slot, found)) };
    });
  });
  await pauseAfter(found.answeredAt, found.leaves, at.roundPause);
  return proven;
}

/**
 * Looks the code with this hash up; nothing if the answers do not contain it. Always asks for all pages that the
 * longest code has: random keys take the places of pages that are not needed.
 *
 * @param hash empty if the account's proof has failed
 * @param maxCodeBytes length of the longest code, unless both parties state a higher one
 */
export async function askForCode(at: EpochLookups, hash: string, maxCodeBytes: number): Promise<string | undefined> {
  const isWanted = hash !== '' && hash !== NO_CODE;
  const pages = new CodePages(at, isWanted ? [hash] : [], 1, maxCodeBytes);
  const isIntact = await pages.ask();
  const { codes, failures } = pages.join();
  const code = isWanted ? codes.get(hash) : hash === NO_CODE ? '' : undefined;
  await pauseAfter(pages.answeredAt, 1, at.roundPause);
  if (isIntact && failures.get(hash) === 'too long') {
    throw pages.tooLong;
  }
  return isIntact ? code : undefined;
}

/** Returns a slot with its proof; throws if the pieces prove nothing. */
export function proveSlot({ address, storageHash }: Account, slot: string, { branches, groups }: Pieces): Slot {
  const { trie, key, root } = slotLeaf(address.slice(2), slot, storageHash.slice(2));
  const proof = proofOf(trie, root, key, branches, groups);
  const word = verify(root, key, proof);
  return { key: hex(slot), value: word === undefined ? 0n : wordOf(word), proof: proof.map(hex) };
}

/** Returns an account without slots; throws if the pieces prove nothing. */
export function proveAccount(block: BlockInfo, root: Account['root'], address: string, found: Pieces): Account {
  const { number, hash, stateRoot } = block;
  const account = keccak(address);
  const accountProof = proofOf('', stateRoot, account, found.branches, found.groups);
  const value = verify(stateRoot, account, accountProof);
  const leaf = value === undefined ? NO_ACCOUNT : readAccount(value);
  return {
    address: hex(address),
    balance: leaf.balance,
    nonce: leaf.nonce,
    codeHash: hex(leaf.codeHash),
    storageHash: hex(leaf.storageHash),
    accountProof: accountProof.map(hex),
    storageProof: [],
    block: { number, hash: hex(hash), stateRoot: hex(stateRoot) },
    root,
  };
}

/** Reads the word of which a storage trie holds the bytes without leading zeros. */
function wordOf(value: string): bigint {
  const item = read(value);
  require(item.encoded === value && item.content !== '', 'a slot is malformed');
  return numberOf(contentOf(item), 32);
}

export function orNothing<T>(prove: () => T): T | undefined {
  try {
    return prove();
  } catch {
    return undefined;
  }
}
