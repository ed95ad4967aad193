import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { TrustedExecutionClient } from '../src/wallet/head/trusted-execution-client.js';

const BLOCK = { number: '0x7', hash: '0xab', stateRoot: '0xcd', timestamp: '0x9' };

test('a source of headers that stays silent is asked again after 5 s, and either answer counts', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  for (const answering of [0, 1]) {
    const asked: ((block: unknown) => void)[] = [];
    const block = new TrustedExecutionClient({ request: () => new Promise((answer) => asked.push(answer)) }).block(
      'latest',
    );
    t.mock.timers.tick(4999);
    await settled();
    assert.equal(asked.length, 1);

    t.mock.timers.tick(1);
    await settled();
    asked[answering](BLOCK);

    assert.equal((await block)?.number, 7);
  }
});
