// Only the provider computes fees on the thread of its connections.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Transaction } from '../src/wallet/blocks/transaction.js';
import { Story } from './story/story.js';

test('under cover traffic, a request for fees recovers no sender', async (t) => {
  const { mock } = t.mock.method(Transaction.prototype, 'cacheSender');
  const recoveries = async (...calls: object[]) => {
    mock.resetCalls();
    const story = new Story({ serving: true, fields: 21, settings: { coverSeconds: 6 } });
    await story.playAll([{ mine: 3, body: true }, ...calls]);
    return mock.callCount();
  };

  assert.deepEqual([await recoveries(), await recoveries({ call: ['eth_maxPriorityFeePerGas'] })], [3, 3]);
});
