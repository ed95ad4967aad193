// A newest block that is too old is refused, whatever one party withholds or states.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { type Hex, provider } from '../src/index.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState, TIME } from './party/state.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const address: Hex = `0x${STATE.addressWith(3)}`;
const balance = { method: 'eth_getBalance', params: [address] };
const NEWEST = STATE.block.number + 3;
const NEWEST_TIME = TIME + 36;

function setClock(t: TestContext, seconds: number): void {
  t.mock.method(Date, 'now', () => 1000 * seconds);
}

test('every read of an old newest block is refused, and names the party that is behind', async (t) => {
  setClock(t, NEWEST_TIME + 110);
  both.parties[1].behaviour = { lag: 1, headers: [], headSince: BigInt(NEWEST_TIME + 110) };
  const client = await both.connect();
  const message = /^Party 1 lags: .* is dated 2100.*'maxAgeSeconds'/;

  const reads = [() => client.newest(), () => client.account(address), () => client.code(address)];
  for (const read of reads) {
    await assert.rejects(read, { reason: 'PARTY_LAGS', message, facts: { party: '1' } });
  }
  await assert.rejects(provider(client).request(balance), { code: -32000, message });
});

test("results carry their block's time, and a chosen block may have any age", async (t) => {
  const client = await both.connect();
  assert.equal((await client.newest()).timestamp, NEWEST_TIME);
  assert.equal((await client.code(address)).block.timestamp, NEWEST_TIME);

  setClock(t, NEWEST_TIME + 1000);
  assert.equal((await client.atBlock(NEWEST - 1).account(address)).block.timestamp, NEWEST_TIME - 12);
});

test('a chain that stands still needs the setting that the error names', async (t) => {
  setClock(t, NEWEST_TIME + 121);
  const [usual, patient] = [await both.connect(), await both.connect({ maxAgeSeconds: 0 })];

  await assert.rejects(usual.newest(), { reason: 'PARTY_LAGS', message: /^Both parties .*'maxAgeSeconds' to 0/ });
  assert.equal((await patient.newest()).number, NEWEST);
  assert.equal(await provider(patient).request(balance), '0x0');
  assert.equal(await provider(usual, { maxAgeSeconds: 0 }).request(balance), '0x0');
  await assert.rejects(both.connect({ maxAgeSeconds: -1 }), { reason: 'REQUEST_INVALID' });
});

test('a block ages from its first sight, even if the clock is behind', async (t) => {
  const client = await both.connect();
  await client.newest();
  const later = performance.now() + 121_000;
  t.mock.method(performance, 'now', () => later);

  await assert.rejects(client.newest(), /more than 120 s ago/);
});

test('a state without headers has no age', async (t) => {
  setClock(t, NEWEST_TIME + 1000);
  both.parties.forEach((party) => (party.behaviour.headers = []));

  assert.equal((await (await both.connect()).account(address)).block.timestamp, undefined);
});

test("the other party's blocks show the age without any header or time", async () => {
  both.parties[0].behaviour = { headers: [] };
  both.parties[1].behaviour = { headers: [], lead: 10 };
  assert.equal((await (await both.connect()).newest()).number, NEWEST);

  both.parties[1].behaviour.lead = 11;
  await assert.rejects((await both.connect()).newest(), /Party 0 lags: .* is 11 blocks old/);
});

test("a missing header leaves the earlier of the parties' times, and with a source none", async () => {
  both.parties[0].behaviour = { headers: [], servesBlocks: true, headSince: 1n };
  both.parties[1].behaviour = { headers: [], headSince: BigInt(TIME) };
  const advised = await both.connect({ headers: () => `0x${STATE.block.stateRoot}` });

  await assert.rejects((await both.connect()).account(address), /is dated 1970/);
  await assert.rejects(advised.account(address), /The age of block 20000003 is unknown/);
  both.parties[0].behaviour = {};
  assert.equal((await advised.newest()).timestamp, NEWEST_TIME);
});

test('both parties together may not be far behind the source of headers', async () => {
  const newest = async (number: number) =>
    (await both.connect({ headers: { request: async () => ({ number, hash: '0x11' }) } })).newest();

  assert.equal((await newest(NEWEST + 8)).number, NEWEST);
  await assert.rejects(newest(NEWEST + 9), /9 blocks behind the source of headers/);
});
