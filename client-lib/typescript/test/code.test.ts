import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex, ProvenWave, Wave } from '../src/index.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const STATE = new FakeState(Random.printed(), 65_500);
const CONTRACT: Hex = `0x${STATE.addressWith(3)}`;
const CODE = `0x${STATE.accounts.get(STATE.addressWith(3))?.code}`;
const both = new TwoParties(STATE);
const WAVE: Wave = { shape: { accounts: 1, slots: 0, codes: 2 }, leaves: [{ address: CONTRACT }], codes: [CONTRACT] };

function state(...maxCodeBytes: number[]): void {
  both.parties.forEach(({ behaviour }, party) => (behaviour.maxCodeBytes = maxCodeBytes[party]));
}

void test('long code is read if both parties state its length, and what is sent does not tell it', async () => {
  state(65_536, 65_536);
  const client = await both.connect();
  await client.account(CONTRACT);
  const sentFor = async (address: Hex) => {
    const lengths: number[] = [];
    both.parties[0].behaviour.received = (_process, _method, message) => lengths.push(message.length);
    const { code } = await client.code(address);
    return { code, lengths: lengths.sort((a, b) => a - b) };
  };

  const long = await sentFor(CONTRACT);
  const none = await sentFor(`0x${STATE.addressWith(0)}`);

  assert.equal(long.code, CODE);
  assert.deepEqual(none, { code: '0x', lengths: long.lengths });
});

void test('otherwise the setting decides, and code beyond it is no lie', async () => {
  for (const stated of [
    [65_536, 0],
    [65_537, 65_537],
  ]) {
    state(...stated);
    const client = await both.connect();
    for (let time = 0; time < 4; time++) {
      await assert.rejects(client.code(CONTRACT), { reason: 'REQUEST_INVALID', message: /maxCodeBytes.*26364/ });
    }
  }
  const told = await both.connect({ maxCodeBytes: 65_536 });

  assert.equal((await told.code(CONTRACT)).code, CODE);
});

/** Returns a wave's result, and the lengths of the queries that party 0 got. */
async function send(changes: Partial<Wave>): Promise<ProvenWave & { lengths: number[] }> {
  const lengths: number[] = [];
  both.parties[0].behaviour.received = (_process, method, message) => {
    if (method.endsWith('/Query')) lengths.push(message.length);
  };
  const proven = await (await both.connect()).wave(20_000_003, { ...WAVE, ...changes });
  return { ...proven, lengths: lengths.sort((a, b) => a - b) };
}

void test('long code takes one wave without a pool', async () => {
  state(65_536, 65_536);

  assert.deepEqual([...(await send({})).codes.values()], [CODE]);
  await assert.rejects(send({ unfinished: {} as never }), /unfinished: must be/);
});

void test('it takes two with a pool, and both look like an empty one under Osaka', async () => {
  const { lengths } = await send({ codes: [] });
  assert.deepEqual((await send({ unfinished: new Map() })).lengths, lengths);
  state(65_536, 65_536);

  const half = await send({ unfinished: new Map() });
  const whole = await send({ unfinished: half.unfinished });

  assert.deepEqual([half.codes.size, half.failures.size, half.lengths], [0, 0, lengths]);
  assert.deepEqual([[...whole.codes.values()], whole.unfinished?.size, whole.lengths], [[CODE], 0, lengths]);
});

void test('its pages outlast a wave without code, but neither a wrong seal nor a lower limit', async () => {
  state(65_536, 65_536);
  const { unfinished } = await send({ unfinished: new Map() });
  const withoutCode = { shape: { ...WAVE.shape, codes: 0 }, unfinished };
  assert.equal((await send(withoutCode)).unfinished?.size, 1);

  state(65_536, 0);
  const tooLong = await send({ unfinished });
  assert.deepEqual([tooLong.failures.get(CONTRACT)?.reason, tooLong.unfinished?.size], ['REQUEST_INVALID', 0]);

  both.parties[1].behaviour.lie = (_table, _way, rows) => (rows[0] ^= 1);
  assert.equal((await send(withoutCode)).unfinished?.size, 0);
});
