// All calls share one budget of memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Evm } from '../src/wallet/evm/evm.js';
import type { Found } from '../src/wallet/evm/leaves.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { addressOf, blockOf, RETURN_WORD } from './token-chain.js';

const to = addressOf('hungry');
const REFUSAL = /execution aborted: .*memory.*fewer/;
const NOBODY: Found = { [to]: null, [`0x${'00'.repeat(20)}`]: null };
const SMALL = `6007${RETURN_WORD}`;
/** Runs for some time slices, so that others start meanwhile. */
const SPIN = (at: number) => `610800` + `5b6001900380` + `60${(at + 3).toString(16).padStart(2, '0')}57`;
/** Fills 384 KiB and calls itself, and so on until the gas is used up. */
const IN_FRAMES = '5f6206000052' + '5f5f5f5f5f305af1' + SPIN(14);
/** Writes 20,000 transient slots. */
const TRANSIENT = '614e20' + '5b80805d6001900380600357';

/** Every look at the clock ends a time slice. */
function newEvm(): Evm {
  let time = 0;
  return new Evm({ chainId: 1, fork: 'osaka', now: () => (time += 15) });
}

const never = (): Promise<Found> => new Promise(() => {});

function run(evm: Evm, code: string, read = never): Promise<unknown> {
  return evm
    .answer('eth_call', [{ to }, 'latest', { [to]: { code: `0x${code}` } }], blockOf(1), {
      first: NOBODY,
      read,
      done: () => {},
    })
    .catch(({ message }) => message);
}

for (const [what, code] of Object.entries({ frames: IN_FRAMES, 'transient storage': TRANSIENT })) {
  test(`of many calls that fill ${what}, some are refused, and a small one is answered`, async () => {
    const evm = newEvm();
    const results = await Promise.all([...Array.from({ length: 16 }, () => run(evm, code)), run(evm, SMALL)]);

    assert.equal(results.pop(), word(7n));
    assert.ok(results.includes('0x'));
    const others = results.filter((result) => result !== '0x');
    assert.ok(others.length > 0);
    others.forEach((message) => assert.match(String(message), REFUSAL));
    // The memory has come back.
    assert.equal(await run(evm, code), '0x');
  });
}

test('calls that wait for many leaves count too', async () => {
  const evm = newEvm();
  const readsAccounts = '613a98' + '5b8061100001315060019003' + '80600357';
  const outcomes: unknown[] = [];
  for (let i = 0; i < 14; i++) {
    outcomes.push(await new Promise((end) => void run(evm, readsAccounts, () => (end('waits'), never())).then(end)));
  }

  assert.equal(outcomes[0], 'waits');
  assert.match(String(outcomes.at(-1)), REFUSAL);
  assert.equal(await run(evm, SMALL), word(7n));
});
