import { bytesToHex, concatBytes, hexToBytes } from '@noble/hashes/utils.js';
import type { Account } from './account.js';
import { MorphogenError } from './failure.js';
import type { Vouching } from './headers.js';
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

/** Bytes of code in one row of the table of code. */
const PAGE_BYTES = 2028;

const hex = (digits: string): Hex => `0x${digits}`;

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
  const accounts = wanted.map(({ address }) => ({ trie: '', key: keccak(address) }));
  const slots = wanted.flatMap(({ slots }, i) => slots.map((slot) => ({ trie: accounts[i].key, key: keccak(slot) })));
  const [found] = await Promise.all([askForPieces(at, accounts, slots), headers.require(at.epoch.block)]);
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
 * @param maxCodeBytes length of the longest code, unless both parties state a higher one
 */
export async function askForCode(at: EpochLookups, hash: string, maxCodeBytes: number): Promise<string | undefined> {
  const isWanted = hash !== '' && hash !== NO_CODE;
  const pageCount = Math.ceil(Math.max(maxCodeBytes, at.maxCodeBytes) / PAGE_BYTES);
  const keys = Array.from({ length: pageCount }, (_, page) =>
    isWanted ? Uint8Array.of(...hexToBytes(hash), page) : randomKey(),
  );
  // No lie, and must not count as one: the silence after three would tell the parties that the code was long.
  const tooLong = new MorphogenError(
    'REQUEST_INVALID',
    `maxCodeBytes: the code is longer than the ${pageCount * PAGE_BYTES} bytes that this client fetches, and the parties do not both state a higher limit. Raise the setting; Amsterdam allows 65536.`,
  );
  const [{ found, answeredAt }] = await at.ask([{ table: 'code', keys }]);
  const isIntact = found.every((page) => page.isIntact);
  const joined = concatBytes(...(isWanted ? found.flatMap(({ contents }) => contents.slice(0, 1)) : []));
  const code = bytesToHex(joined);
  const isWhole = keccak(code) === hash;
  await pauseAfter(answeredAt);
  if (isIntact && !isWhole && joined.length === pageCount * PAGE_BYTES) {
    throw tooLong;
  }
  return isIntact && isWhole ? code : undefined;
}

function prove(at: EpochLookups, headers: Vouching, { address, slots }: Wanted, found: FoundPieces): Account {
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
    root: headers.root,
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
