import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hexToBytes } from '@noble/hashes/utils.js';
import type { Client, Hex } from '../src/index.js';
import { type PlainReader, plainReader } from '../src/read/plain-reader.js';
import { NO_CODE } from '../src/trie/account.js';
import { keccak } from '../src/trie/keccak.js';
import { contentOf, readList } from '../src/trie/rlp.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';
import { slowTest } from './slow.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const { parties } = both;
const hex = (digits: string): Hex => `0x${digits}`;
const CONTRACT = STATE.addressWith(200);
const { code: CODE } = STATE.accounts.get(CONTRACT)!;
const WANTED = [...[...STATE.accounts.keys()].slice(-16), '00'.repeat(20)].map((address) => ({
  address: hex(address),
  slots: [...[...(STATE.accounts.get(address)?.slots.keys() ?? [])].slice(0, 12), 'ff'.repeat(32)].map(hex),
}));

type Lie = (answer: Uint8Array[][]) => Uint8Array[][];
const falsify: Lie = (answer) =>
  answer.map((items) => items.map((item) => item.map((byte, i) => byte ^ Number(i === item.length - 1))));
const LIES: Lie[] = [
  falsify,
  (answer) => answer.map(() => []),
  (answer) => answer.slice(1),
  (answer) => answer.map((items) => [...items, new Uint8Array(7000)]),
];

const readerOf = async (client: Client) => plainReader(client, await client.newest());
const plainCalls = () => both.calls.filter((method) => method === 'ReadPlain').length;

async function assertReadsAll(reader: PlainReader): Promise<void> {
  assert.deepEqual(
    (await reader.accounts(WANTED)).map(({ balance, storageProof }) => [
      balance,
      storageProof.map(({ value }) => value),
    ]),
    WANTED.map(({ address, slots }) => {
      const account = STATE.accounts.get(address.slice(2));
      return [account?.balance ?? 0n, slots.map((slot) => account?.slots.get(slot.slice(2)) ?? 0n)];
    }),
  );
  const expected = new Map([
    [hex(keccak(CODE)), hex(CODE)],
    [hex(NO_CODE), '0x' as Hex],
  ]);
  assert.deepEqual(await reader.codes([...expected.keys()]), expected);
}

test('a reader fetches nothing twice, and a private read nothing in the clear', async () => {
  const client = await both.connect();
  const reader = await readerOf(client);
  await assertReadsAll(reader);
  const calls = plainCalls();
  await reader.accounts(WANTED);
  await client.code(hex(CONTRACT));
  assert.equal(plainCalls(), calls);
});

slowTest('what one party gets wrong comes from the other', async () => {
  const client = await both.connect();
  for (const [i, { name }] of STATE.tables.entries()) {
    for (const party of [0, 1]) {
      const lie = LIES[(i + 2 * party) % LIES.length];
      parties[1 - party].behaviour = {};
      parties[party].behaviour = { lieInTheClear: (table, answer) => (table === name ? lie(answer) : answer) };
      await assertReadsAll(await readerOf(client));
    }
  }
});

test("a group's top node that is presented as a branch does not keep the other party from answering", async () => {
  const client = await both.connect();
  const small = WANTED.filter(({ address }) => address === hex(STATE.addressWith(3)));
  const [right] = await (await readerOf(client)).accounts(small);
  const children = readList(right.storageProof[0].proof[0].slice(2)).slice(0, 16);
  // A top node that is an extension has two items, and makes a branch with a wrong hash.
  const branch = hexToBytes(
    ('00'.repeat(20) + children.map((child) => contentOf(child).padEnd(64, '0')).join('')).padEnd(1064, '0'),
  );
  for (const party of [0, 1]) {
    parties[1 - party].behaviour = {};
    parties[party].behaviour = {
      lieInTheClear: (table, answer) => (table === 'slot-branches' ? answer.map(() => [branch]) : answer),
    };
    assert.deepEqual(await (await readerOf(client)).accounts(small), [right]);
  }
});

test('a party that refuses plain reads is passed over, and two fail the call', async () => {
  const client = await both.connect();
  parties[0].behaviour.refusesPlainReads = true;
  await assertReadsAll(await readerOf(client));
  parties[1].behaviour.refusesPlainReads = true;
  await assert.rejects((await readerOf(client)).accounts(WANTED), { reason: 'UNAVAILABLE' });
});

test('if both lie the call fails, and private reads go on', async () => {
  const client = await both.connect();
  parties.forEach(({ behaviour }) => (behaviour.lieInTheClear = (_table, answer) => falsify(answer)));
  for (let i = 0; i < 3; i++) {
    await assert.rejects((await readerOf(client)).codes([hex(keccak(CODE))]), { reason: 'PARTY_MISBEHAVES' });
  }
  assert.equal((await client.account(hex(CONTRACT))).codeHash, hex(keccak(CODE)));
});

test('a block with another state root, and too many accounts, are refused', async () => {
  const client = await both.connect();
  const block = { ...(await client.newest()), stateRoot: hex(NO_CODE) };
  await assert.rejects(plainReader(client, block).accounts(WANTED), { reason: 'PARTY_MISBEHAVES' });
  await assert.rejects((await readerOf(client)).accounts(Array(10_001).fill(WANTED[0])), {
    reason: 'REQUEST_TOO_LARGE',
  });
});
