import { hexToBytes } from '@noble/hashes/utils.js';
import { EMPTY_ROOT, NO_CODE } from '../../src/trie/account.js';
import { keccak } from '../../src/trie/keccak.js';
import { list, string } from '../../src/trie/rlp.js';
import type { Random } from './random.js';
import { FakeTable } from './table.js';
import { cut, type Pieces } from './trie.js';

const LIMIT = 512;
const PAGE_DIGITS = 2 * 2028;
/** Returns the word in slot 0. */
const READ_SLOT_0 = '5f545f5260205ff3';
const BLOCKS = 4;
/** In the year 2100, so that no block is too old by any test's clock. */
export const TIME = 4_102_444_800;

export interface FakeAccount {
  readonly balance: bigint;
  readonly nonce: number;
  readonly code: string;
  readonly slots: ReadonlyMap<string, bigint>;
}

/** A small state: accounts without storage, one contract with few slots and one with many. All bytes in hex. */
export class FakeState {
  readonly accounts = new Map<string, FakeAccount>();
  readonly tables: FakeTable[];
  readonly block: { readonly number: number; readonly hash: string; readonly stateRoot: string };
  /** Of that block and the following ones, which change nothing. */
  readonly headers: string[] = [];
  readonly manifest: Uint8Array;
  private readonly pieces = { account: newPieces(), slot: newPieces() };

  constructor(
    private readonly random: Random,
    paddingBytes = 2 * 2028 + 77,
    more: readonly (readonly [string, FakeAccount])[] = [],
  ) {
    const code = READ_SLOT_0 + random.hex(paddingBytes);
    for (let i = 0; i < 300; i++) {
      this.accounts.set(random.hex(20), {
        balance: BigInt(`0x${random.hex(9)}`),
        nonce: i,
        code: '',
        slots: new Map(),
      });
    }
    for (const count of [3, 200]) {
      const numbers = ['0'.repeat(64), ...Array.from({ length: count - 1 }, () => random.hex(32))];
      const slots = new Map(numbers.map((slot, i) => [slot, 1n + BigInt(random.below(2 ** (1 + (i % 30))))]));
      this.accounts.set(random.hex(20), { balance: 0n, nonce: 1, code, slots });
    }
    more.forEach(([address, account]) => this.accounts.set(address, account));
    const leaves = [...this.accounts].map(([address, account]) => ({
      key: keccak(address),
      stored: this.stored(address, account),
    }));
    const stateRoot = cut(this.pieces.account, '', LIMIT, leaves.sort(byKey));
    this.headers.push(headerOf(random.hex(32), stateRoot, 20_000_000, TIME));
    this.block = { number: 20_000_000, hash: keccak(this.headers[0]), stateRoot };
    this.mine(BLOCKS - 1);
    this.tables = [this.codeTable(), ...(['account', 'slot'] as const).flatMap((leaf) => this.trieTables(leaf))];
    this.tables.forEach((table) => table.sealAll());
    this.manifest = new TextEncoder().encode(JSON.stringify(this.describe()));
  }

  /** Adds blocks that change nothing. */
  mine(count: number): void {
    for (let left = count; left > 0; left--) {
      const { headers, block } = this;
      const i = headers.length;
      headers.push(headerOf(keccak(headers[i - 1]), block.stateRoot, block.number + i, TIME + 12 * i));
    }
  }

  table(name: string): FakeTable {
    return this.tables.find((table) => table.name === name)!;
  }

  /** Returns the address of a contract with so many slots, or of an account with none. */
  addressWith(slots: number): string {
    return [...this.accounts].find(([, account]) => account.slots.size === slots)![0];
  }

  private describe(): object {
    const { number, hash, stateRoot } = this.block;
    return {
      format: 'morphogen-snapshot/3',
      block: { number, hash: `0x${hash}`, stateRoot: `0x${stateRoot}` },
      tries: ['account', 'slot'].map((leaves) => ({
        name: `${leaves}s`,
        leaves,
        branches: `${leaves}-branches`,
        groups: `${leaves}-groups`,
        limit: LIMIT,
        levels: 8,
      })),
      tables: this.tables.map((table) => table.manifest()),
    };
  }

  private stored(address: string, { balance, nonce, code, slots }: FakeAccount): string {
    const leaves = [...slots].map(([slot, word]) => ({ key: keccak(slot), stored: string(digits(word)) }));
    const root = leaves.length === 0 ? EMPTY_ROOT : cut(this.pieces.slot, keccak(address), LIMIT, leaves.sort(byKey));
    const codeHash = keccak(code);
    const fields = [
      digits(BigInt(nonce)),
      digits(balance),
      root === EMPTY_ROOT ? '' : root,
      codeHash === NO_CODE ? '' : codeHash,
    ];
    return list(...fields.map(string));
  }

  private trieTables(leaf: 'account' | 'slot'): FakeTable[] {
    const branches = new FakeTable(`${leaf}-branches`, 'bytes', 560, 256, this.random);
    const groups = new FakeTable(`${leaf}-groups`, 'bins', 1024, 256, this.random);
    // Some pieces have no row.
    const put = (table: FakeTable) => (piece: string, key: string) =>
      table.put(key, hexToBytes(piece), this.random.below(8) > 0);
    this.pieces[leaf].branches.forEach(put(branches));
    this.pieces[leaf].groups.forEach(put(groups));
    return [branches, groups];
  }

  private codeTable(): FakeTable {
    const table = new FakeTable('code', 'bytes', 2048, 128, this.random);
    for (const code of new Set([...this.accounts.values()].map((account) => account.code))) {
      for (let page = 0; page * PAGE_DIGITS < code.length; page++) {
        const content = code.slice(page * PAGE_DIGITS, (page + 1) * PAGE_DIGITS);
        table.put(`${keccak(code)}${page.toString(16).padStart(2, '0')}`, hexToBytes(content), true);
      }
    }
    return table;
  }
}

/** Returns the RLP of an empty block's header under Osaka's rules, with `more` fields of a later fork. */
export function headerOf(parent: string, stateRoot: string, number: number, time: number, more = 0): string {
  const zeros = (bytes: number) => '00'.repeat(bytes);
  const roots = [parent, keccak('c0'), zeros(20), stateRoot, EMPTY_ROOT, EMPTY_ROOT, zeros(256)];
  const numbers = [0, number, 30_000_000, 0, time].map((value) => digits(BigInt(value)));
  const later = ['', zeros(32), zeros(8), '07', EMPTY_ROOT, '', '', zeros(32), zeros(32), ...Array(more).fill('01')];
  return list(...[...roots, ...numbers, ...later].map(string));
}

function newPieces(): Pieces {
  return { branches: new Map(), groups: new Map() };
}

/** Returns a number's bytes without leading zeros. */
function digits(value: bigint): string {
  const hex = value === 0n ? '' : value.toString(16);
  return hex.length % 2 ? `0${hex}` : hex;
}

function byKey(one: { key: string }, other: { key: string }): number {
  return one.key < other.key ? -1 : 1;
}
