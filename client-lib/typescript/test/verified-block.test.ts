import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HeaderJson } from '../src/wallet/blocks/header-json.js';
import { ListTrie } from '../src/wallet/blocks/list-trie.js';
import { Secp256k1 } from '../src/wallet/blocks/secp256k1.js';
import { Transaction } from '../src/wallet/blocks/transaction.js';
import { VerifiedBlock } from '../src/wallet/blocks/verified-block.js';
import { vectors } from './vectors.js';

const COUNT = 30;

/** Returns a block that has one transaction many times. */
async function longBlock(): Promise<VerifiedBlock> {
  const { block } = vectors('wallet/blocks.json').forks.osaka;
  const transactions = Array.from({ length: COUNT }, () => block.transactions[2]);
  const transactionsRoot = await ListTrie.root(transactions.map((one) => Transaction.of(one).raw));
  return VerifiedBlock.of(HeaderJson.parse({ ...block, transactionsRoot })!, { ...block, transactions });
}

test('the event loop runs after every few senders, and each is recovered once', async (t) => {
  const block = await longBlock();
  const { mock } = t.mock.method(Secp256k1, 'signer');
  const atEachTurn: number[] = [];
  const watch = (): void => {
    atEachTurn.push(mock.callCount());
    if (mock.callCount() < COUNT && atEachTurn.length < COUNT) {
      setImmediate(watch);
    }
  };
  setImmediate(watch);

  await Promise.all([block.recoverSenders(), block.recoverSenders()]);
  block.json(true);

  assert.deepEqual(atEachTurn, [8, 16, 24]);
  assert.equal(mock.callCount(), COUNT);
});
