// What connectProvider keeps to itself. That it answers as geth does is shown by deploy/src/test/javascript/wallets.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { provider } from '../src/index.js';
import { Latest } from '../src/latest.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState, headerOf } from './party/state.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const contract = `0x${STATE.addressWith(3)}`;
const CALL = { method: 'eth_call', params: [{ to: contract }, 'latest'] };

function wallet(asked: string[]) {
  return { request: async ({ method }: { method: string }) => (asked.push(method), '0x2a') };
}

test("the fallback gets what is the wallet's, and what the application lists", async () => {
  const asked: string[] = [];
  const ethereum = await both.provider({ fallback: wallet(asked), forward: ['txpool_status'] });
  const passed = ['eth_accounts', 'personal_sign', 'wallet_switchEthereumChain', 'txpool_status'];

  for (const method of passed) {
    assert.equal(await ethereum.request({ method }), '0x2a');
  }
  for (const method of ['eth_simulateV1', 'debug_traceCall', 'alchemy_getTokenBalances', 'constructor']) {
    await assert.rejects(ethereum.request({ method, params: [contract] }), { code: -32601, message: /does not exist/ });
  }
  await ethereum.request(CALL);
  assert.deepEqual(asked, passed);
});

test('plain text beyond loopback is refused before anything is sent', async () => {
  const before = both.calls.length;
  const parties = [['http://party-0.invalid'], ['https://party-1.invalid']];

  await assert.rejects(both.provider({ parties }), /use https/);
  assert.equal(both.calls.length, before);
});

test('the provider without an EVM warns once of what its fallback learns', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const ethereum = provider(await both.connect(), { fallback: wallet([]) });

  await ethereum.request({ method: 'eth_gasPrice' });
  assert.equal(warn.mock.callCount(), 0);
  await ethereum.request({ method: 'eth_getLogs' });
  await ethereum.request({ method: 'eth_getTransactionReceipt' });
  assert.equal(warn.mock.callCount(), 1);
});

test("a header that is not the block's is ignored, and one party's right one is enough", async () => {
  const forged = [headerOf('00'.repeat(32), STATE.block.stateRoot, 20_000_003, 4_102_444_800)];
  both.parties.forEach((party) => (party.behaviour.headers = forged));
  await assert.rejects((await both.provider({ maxAgeSeconds: 0 })).request(CALL), /header/);

  both.parties[1].behaviour = {};
  assert.match(await (await both.provider()).request(CALL), /^0x[0-9a-f]{64}$/);
});

test('the latest block is refused once it is two minutes old', async () => {
  let seconds = 4_102_444_836 + 120;
  const latest = new Latest(await both.connect(), undefined, () => 1000 * seconds);

  assert.equal((await latest.block()).number, 20_000_003);
  seconds++;
  await assert.rejects(latest.block(), /more than 120 s ago/);
});
