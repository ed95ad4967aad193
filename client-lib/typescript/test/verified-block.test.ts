import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MerklePatriciaTrie } from '@ethereumjs/mpt';
import { RLP } from '@ethereumjs/rlp';
import { bytesToHex } from '@ethereumjs/util';
import { HeaderJson } from '../src/wallet/blocks/header-json.js';
import { ListTrie } from '../src/wallet/blocks/list-trie.js';
import { Secp256k1 } from '../src/wallet/blocks/secp256k1.js';
import { Transaction } from '../src/wallet/blocks/transaction.js';
import { VerifiedBlock } from '../src/wallet/blocks/verified-block.js';
import { vectors } from './vectors.js';

const COUNT = 30;

/** Returns a block that has one transaction many times. */
function longBlock(): VerifiedBlock {
  const { block } = vectors('wallet/blocks.json').forks.osaka;
  const transactions = Array.from({ length: COUNT }, () => block.transactions[2]);
  const transactionsRoot = ListTrie.root(transactions.map((one) => Transaction.of(one).raw));
  return VerifiedBlock.of(HeaderJson.parse({ ...block, transactionsRoot })!, { ...block, transactions });
}

test('the event loop runs after every few senders, and each is recovered once', async (t) => {
  const block = longBlock();
  const { mock } = t.mock.method(Secp256k1, 'signer');
  const atEachTurn: number[] = [];
  const watch = (): void => {
    atEachTurn.push(mock.callCount());
    if (mock.callCount() < COUNT && atEachTurn.length < COUNT) {
      setImmediate(watch);
    }
  };
  setImmediate(watch);

  await Promise.all([block.transactions.recoverSenders(), block.transactions.recoverSenders()]);
  block.json(true);

  assert.deepEqual(atEachTurn, [8, 16, 24]);
  assert.equal(mock.callCount(), COUNT);
});

// Short values stand inside their parents, and keys grow longer at 128 and at 256.
for (const bytes of [1, 40]) {
  test(`a list of values of ${bytes} bytes has the root that another implementation gives`, async () => {
    const values: Uint8Array[] = [];
    const trie = new MerklePatriciaTrie();

    for (let i = 0; i < 260; i++) {
      if (i < 20 || i % 128 < 3) {
        assert.equal(ListTrie.root(values), bytesToHex(trie.root()), `${i} values`);
      }
      values.push(new Uint8Array(bytes).fill(i));
      await trie.put(RLP.encode(i), values[i]);
    }
  });
}
