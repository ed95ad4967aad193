import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Transaction } from '../src/wallet/blocks/transaction.js';

test('a transaction that nobody has signed is from nobody in a block, and cannot be sent', () => {
  const fields = { nonce: '0x0', gasPrice: '0x1', gas: '0x1', to: null, value: '0x0', input: '0x' };

  assert.equal(Transaction.of({ ...fields, v: '0x1b', r: '0x0', s: '0x0' }).sender, `0x${'0'.repeat(40)}`);
  assert.equal(Transaction.parse('0xc98001018080801b8080'), undefined);
});
