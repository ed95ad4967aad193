import { bytesToHex, concatBytes, hexToBytes } from '@noble/hashes/utils.js';
import type { Account } from './account.js';
import { type Headers, requireHeader } from './headers.js';
import type { Hex } from './hex.js';
import type { EpochLookups } from './lookup.js';
import { pauseAfter } from './pause.js';
import { askForPieces, type FoundPieces, randomKey } from './rounds.js';
import { NO_ACCOUNT, NO_CODE, numberOf, readAccount } from './trie/account.js';
import { keccak } from './trie/keccak.js';
import { proofOf } from './trie/prover.js';
import { contentOf, read, require } from './trie/rlp.js';
import { verify } from './trie/verifier.js';

/** An account and some of its slots; all in hex, without 0x. Secret. */
export interface Wanted {
  readonly address: string;
  readonly slots: readonly string[];
}

/** The length of the longest code, in rows of the table of code. */
const CODE_PAGES = Math.ceil(24_576 / 2028);

const hex = (digits: string): Hex => `0x${digits}`;

/**
 * Looks accounts and slots up. Returns nothing if the answers for one of them prove nothing, whatever is wrong with
 * them. Ends a fixed time after the last answer, so what the application does next does not tell how long checking has
 * taken.
 */
export async function askForAccounts(
  at: EpochLookups,
  headers: Headers | undefined,
  wanted: readonly Wanted[],
): Promise<Account[] | undefined> {
  const accounts = wanted.map(({ address }) => ({ trie: '', key: keccak(address) }));
  const slots = wanted.flatMap(({ slots }, i) => slots.map((slot) => ({ trie: accounts[i].key, key: keccak(slot) })));
  const [found] = await Promise.all([askForPieces(at, accounts, slots), requireHeader(headers, at.epoch.block)]);
  const proven = orNothing(() => {
    require(found.isIntact, 'a row has a wrong seal');
    return wanted.map((one) => prove(at, headers, one, found));
  });
  await pauseAfter(found.answeredAt, found.leaves);
  return proven;
}

/**
 * Looks the code with this hash up; nothing if the answers do not contain it. Always asks for all pages that the
 * longest code has: random keys take the places of pages that are not needed.
 *
 * @param hash empty if the account's proof has failed
 */
export async function askForCode(at: EpochLookups, hash: string): Promise<string | undefined> {
  const isWanted = hash !== '' && hash !== NO_CODE;
  const keys = Array.from({ length: CODE_PAGES }, (_, page) =>
    isWanted ? Uint8Array.of(...hexToBytes(hash), page) : randomKey(),
  );
  const [{ found, answeredAt }] = await at.ask([{ table: 'code', keys }]);
  const code = orNothing(() => {
    const pages = isWanted ? found.flatMap(({ contents }) => contents.slice(0, 1)) : [];
    const joined = bytesToHex(concatBytes(...pages));
    require(found.every(({ isIntact }) => isIntact) && keccak(joined) === hash, 'the code has another hash');
    return joined;
  });
  await pauseAfter(answeredAt);
  return code;
}

function prove(
  at: EpochLookups,
  headers: Headers | undefined,
  { address, slots }: Wanted,
  found: FoundPieces,
): Account {
  const { branches, groups } = found;
  const { number, hash, stateRoot } = at.epoch.block;
  const account = keccak(address);
  const accountProof = proofOf('', stateRoot, account, branches, groups);
  const value = verify(stateRoot, account, accountProof);
  const leaf = value === undefined ? NO_ACCOUNT : readAccount(value);
  const storageProof = slots.map((slot) => {
    const key = keccak(slot);
    const proof = proofOf(account, leaf.storageHash, key, branches, groups);
    const word = verify(leaf.storageHash, key, proof);
    return { key: hex(slot), value: word === undefined ? 0n : wordOf(word), proof: proof.map(hex) };
  });
  return {
    address: hex(address),
    balance: leaf.balance,
    nonce: leaf.nonce,
    codeHash: hex(leaf.codeHash),
    storageHash: hex(leaf.storageHash),
    accountProof: accountProof.map(hex),
    storageProof,
    block: { number, hash: hex(hash), stateRoot: hex(stateRoot) },
    root: headers === undefined ? 'both parties' : 'header',
  };
}

/** Reads the word of which a storage trie holds the bytes without leading zeros. */
function wordOf(value: string): bigint {
  const item = read(value);
  require(item.encoded === value && item.content !== '', 'a slot has no word');
  return numberOf(contentOf(item), 32);
}

function orNothing<T>(prove: () => T): T | undefined {
  try {
    return prove();
  } catch {
    return undefined;
  }
}
