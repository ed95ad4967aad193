import type { Account, Block, Slot } from './account.js';
import { type Client, wantedOf } from '../client.js';
import { joinPages, pagesFor } from './page-pool.js';
import { MorphogenError } from '../failure.js';
import { digitsOf, type Hex } from '../hex.js';
import { PlainPieces } from './plain-pieces.js';
import { Sources } from './plain-sources.js';
import { PlainTables } from './plain-tables.js';
import { proveAccount, proveSlot, slotLeaf, type Wanted } from './question.js';
import { NO_CODE } from '../trie/account.js';
import { keccak } from '../trie/keccak.js';
import { epochOf } from '../view/agreement.js';
import { type CommonView, statedCodeBytes } from '../view/common.js';
import { contradicted } from '../view/headers.js';
import type { Epoch } from '../view/view.js';
import { mapYielding } from '../yielding.js';

/**
 * Reads the state after one block **in the clear**, with proofs: the parties see every address, slot and code hash. Use it
 * only for what many users read alike, and never let a private lookup decide what it reads.
 *
 * What one party falsifies or withholds is fetched from the other. If neither supplies it, the whole call fails with a
 * `MorphogenError`. Calls run one after another.
 */
export interface PlainReader {
  /**
   * Returns up to 10,000 accounts with up to 100,000 slots in all, in the same order. The reader keeps the trie pieces, so
   * that later calls do not fetch them again.
   */
  accounts(wanted: readonly { address: Hex; slots?: readonly Hex[] }[]): Promise<Account[]>;
  /** Returns up to 10,000 codes by their hashes in lower case, which must be those of accounts in this state. */
  codes(hashes: readonly Hex[]): Promise<Map<Hex, Hex>>;
}

const MAX_ACCOUNTS = 10_000;
const MAX_SLOTS = 100_000;
const MAX_CODES = 10_000;

/** Returns a reader that verifies against this block's state root, and keeps the views of its first call. */
export function plainReader(client: Client, block: Block): PlainReader {
  let reader: PlainStateReader | undefined;
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(read: (from: PlainStateReader) => Promise<T>): Promise<T> => {
    const result = last.then(async () =>
      read((reader ??= new PlainStateReader(client, await client.views.current(), block))),
    );
    last = result.catch(() => {});
    return result;
  };
  return {
    accounts: (wanted) => inTurn((from) => from.accounts(wanted.map(wantedOf))),
    codes: (hashes) => inTurn((from) => from.codes(hashes.map((hash) => digitsOf('hash', hash, 32)))),
  };
}

class PlainStateReader {
  private readonly epoch: Epoch;
  private readonly sources: Sources;
  private readonly tables: PlainTables;
  private readonly accountPieces: PlainPieces;
  private readonly slotPieces: PlainPieces;
  private readonly codePages: number;
  private readonly proven = new Map<string, Account>();

  constructor(
    private readonly client: Client,
    view: CommonView,
    block: Block,
  ) {
    this.epoch = epochOf(view.agreement, digitsOf('block', block.hash, 32));
    if (this.epoch.block.stateRoot !== digitsOf('stateRoot', block.stateRoot, 32)) {
      throw contradicted(block.number);
    }
    this.sources = new Sources(view);
    this.tables = new PlainTables(client.nodes, view, this.epoch);
    this.accountPieces = new PlainPieces(view.manifest.accounts, this.tables);
    this.slotPieces = new PlainPieces(view.manifest.slots, this.tables);
    this.codePages = pagesFor(Math.max(client.maxCodeBytes, statedCodeBytes(view)));
  }

  async accounts(wanted: readonly Wanted[]): Promise<Account[]> {
    requireAtMost('accounts', wanted.length, MAX_ACCOUNTS);
    requireAtMost('slots', wanted.flatMap(({ slots }) => slots).length, MAX_SLOTS);
    await this.proveAccounts(wanted);
    const accounts = wanted.map(({ address }) => ({ ...this.proven.get(address)!, storageProof: [] as Slot[] }));
    const leaves = await mapYielding(accounts, (account, i) =>
      mapYielding(wanted[i].slots, (slot, place) => ({
        ...slotLeaf(wanted[i].address, slot, account.storageHash.slice(2)),
        prove: () => (account.storageProof[place] = proveSlot(account, slot, this.slotPieces)),
      })),
    );
    await this.slotPieces.prove(leaves.flat(), this.sources);
    return accounts;
  }

  /** Asks for all pages that the longest code has: one that does not exist costs ten bytes, and no second round trip. */
  async codes(hashes: readonly string[]): Promise<Map<Hex, Hex>> {
    requireAtMost('hashes', hashes.length, MAX_CODES);
    const codes = new Map<Hex, Hex>(hashes.includes(NO_CODE) ? [[`0x${NO_CODE}`, '0x']] : []);
    const keysOf = (hash: string) =>
      Array.from({ length: this.codePages }, (_, page) => hash + page.toString(16).padStart(2, '0'));
    await this.sources.untilComplete(async (attempt) => {
      const lacking = [...new Set(hashes)].filter((hash) => !codes.has(`0x${hash}`));
      const found = await this.tables.fetch(attempt, 'code', lacking.flatMap(keysOf));
      await mapYielding(lacking, (hash) => {
        const keys = keysOf(hash);
        const code = joinPages(
          hash,
          keys.map((key) => found.get(key) ?? []),
        );
        if (code === undefined) {
          attempt.refuse(
            keys[0],
            'the code with a hash; check that an account has it, and that it is within maxCodeBytes',
          );
        } else {
          codes.set(`0x${hash}`, `0x${code}`);
        }
      });
    });
    return codes;
  }

  private async proveAccounts(wanted: readonly Wanted[]): Promise<void> {
    const { block } = this.epoch;
    const { proven, accountPieces } = this;
    const lacking = [...new Set(wanted.map(({ address }) => address))].filter((address) => !proven.has(address));
    const leaves = await mapYielding(lacking, (address) => ({
      trie: '',
      root: block.stateRoot,
      key: keccak(address),
      prove: () => proven.set(address, proveAccount(block, this.client.vouching.root, address, accountPieces)),
    }));
    await accountPieces.prove(leaves, this.sources);
  }
}

function requireAtMost(what: string, count: number, limit: number): void {
  if (count > limit) {
    throw new MorphogenError('REQUEST_TOO_LARGE', `${what}: ${count} in one plain read; at most ${limit} are allowed.`);
  }
}
