// What a whole provider transfers after sleep.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { WalletNode } from '../src/wallet/wallet-node.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { BALANCE_CALL, LIST, SUM_OF_BALANCES, tokenState } from './party/tokens.js';
import { slowTest } from './slow.js';

const STATE = tokenState(Random.printed());
const both = new TwoParties(STATE);
const SLEPT_BLOCKS = 140;

slowTest('after sleep, 20 listed tokens take at most 1.2 times the bytes of their first read', async (t) => {
  t.mock.method(console, 'warn', () => {});
  both.parties.forEach((party) => (party.behaviour.replicas = 1));
  const skipped = { wall: 0, monotonic: 0 };
  const [wall, monotonic] = [Date.now.bind(Date), performance.now.bind(performance)];
  t.mock.method(Date, 'now', () => wall() + skipped.wall);
  t.mock.method(performance, 'now', () => monotonic() + skipped.monotonic);
  const ethereum = await both.provider({ publicContracts: LIST, maxAgeSeconds: 1000, roundPause: 20 });
  const total = (): number => both.parties[0].bytes + both.parties[1].bytes;
  const read = async (): Promise<number> => {
    const before = total();
    assert.equal(await ethereum.request(BALANCE_CALL), SUM_OF_BALANCES);
    while ((ethereum as unknown as { node: WalletNode }).node.state.isAsking) {
      await sleep(10);
    }
    assert.equal(
      Number(await ethereum.request({ method: 'eth_blockNumber' })),
      STATE.block.number + STATE.headers.length - 1,
    );
    return total() - before;
  };
  const first = await read();

  for (const stopsClock of [true, false]) {
    STATE.mine(SLEPT_BLOCKS);
    skipped.wall += 12_000 * SLEPT_BLOCKS;
    skipped.monotonic += stopsClock ? 0 : 12_000 * SLEPT_BLOCKS;
    const again = await read();
    t.diagnostic(`${first} bytes at first, ${again} after a sleep that ${stopsClock ? 'stops' : 'keeps'} the clock`);
    assert.ok(again <= 1.2 * first);
  }
});
