import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex } from '../src/index.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const STATE = new FakeState(Random.printed(), 65_500);
const CONTRACT: Hex = `0x${STATE.addressWith(3)}`;
const CODE = `0x${STATE.accounts.get(STATE.addressWith(3))?.code}`;
const both = new TwoParties(STATE);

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
