import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SentStore } from '../src/wallet/history/sent-store.js';
import { word } from '../src/wallet/rpc/parameters.js';

test('only the newest transactions keep their blocks, and all their receipts', () => {
  const kept = new Map<string, string>();
  const notes = { getItem: (key: string) => kept.get(key) ?? null, setItem: kept.set.bind(kept) };
  const store = new SentStore(notes, 'sent');
  const hashes = [1n, 2n, 3n].map(word);
  for (const hash of hashes) {
    store.add({ hash, isAccepted: true });
    const block = { hash, transactions: Array.from({ length: 4000 }, () => '0x') };
    store.update({ ...store.find(hash)!, outcome: { transaction: {}, receipt: {}, block }, isSettled: true });
  }

  const again = new SentStore(notes, 'sent');
  assert.deepEqual(
    hashes.map((hash) => again.find(hash)?.outcome?.block?.hash),
    [undefined, hashes[1], hashes[2]],
  );
  assert.deepEqual(again.find(hashes[0])?.outcome?.receipt, {});
});

test('the oldest transactions go when all take too many characters', () => {
  let text = '';
  const notes = { getItem: () => text, setItem: (_: string, value: string) => (text = value) };
  const hashes = [1n, 2n, 3n].map(word);
  for (const hash of hashes) {
    new SentStore(notes, 'sent').add({ hash, isAccepted: true, pending: { input: '0'.repeat(800_000) } });
  }

  assert.deepEqual(
    new SentStore(notes, 'sent').all().map(({ hash }) => hash),
    hashes.slice(1),
  );
});

test('a huge receipt evicts settled transactions, but neither itself nor a pending one', () => {
  let text = '';
  const store = new SentStore({ getItem: () => text, setItem: (_, value) => (text = value) }, 'sent');
  const hashes = [1n, 2n, 3n, 4n].map(word);
  hashes.forEach((hash) => store.add({ hash, isAccepted: true }));
  const outcome = (chars: number) => ({ transaction: {}, receipt: { logs: '0'.repeat(chars) } });

  store.update({ ...store.find(hashes[1])!, outcome: outcome(1_100_000), isSettled: true });
  store.update({ ...store.find(hashes[2])!, outcome: outcome(2_200_000) });

  assert.deepEqual(
    hashes.map((hash) => store.find(hash) !== undefined),
    [true, false, true, true],
  );
});

const PAYMENT = { hash: word(1n), isAccepted: true, pending: { from: '0x01', nonce: '0x0' } };

for (const [what, count, chars, isAccepted] of [
  ['large ones that are not accepted', 12, 260_000, false],
  ['many that are not accepted', 300, 0, false],
  ["another sender's large ones", 12, 260_000, true],
  ["another sender's many", 300, 0, true],
] as const) {
  test(`a pending transaction outlasts ${what}`, () => {
    let text = '';
    const notes = { getItem: () => text, setItem: (_: string, value: string) => (text = value) };
    const store = new SentStore(notes, 'sent');
    store.add(PAYMENT);
    for (let i = 2; i < count + 2; i++) {
      const from = isAccepted ? '0x02' : '0x01';
      store.add({ hash: word(BigInt(i)), isAccepted, pending: { from, input: '0'.repeat(chars) } });
    }

    const again = new SentStore(notes, 'sent');
    assert.ok(again.find(PAYMENT.hash));
    assert.ok(again.all().length < count);
  });
}

test('what is not accepted does not take the last room in the storage', () => {
  let text = '';
  const setItem = (_: string, value: string) => (value.length > 10_000 ? assert.fail('full') : (text = value));
  const notes = { getItem: () => text, setItem };
  const store = new SentStore(notes, 'sent');
  store.add({ hash: word(2n), isAccepted: false, pending: { input: '0'.repeat(20_000) } });
  store.add(PAYMENT);

  assert.ok(new SentStore(notes, 'sent').find(PAYMENT.hash));
});

test('when there are too many, settled transactions go before a large pending one', () => {
  let text = '';
  const store = new SentStore({ getItem: () => text, setItem: (_, value) => (text = value) }, 'sent');
  const add = (i: number, from: string, isSettled: boolean, chars = 0) =>
    store.add({ hash: word(BigInt(i)), isAccepted: true, isSettled, pending: { from, input: '0'.repeat(chars) } });
  [1, 2, 3].forEach((i) => add(i, '0x01', false, 24_000));
  for (let i = 4; i < 260; i++) {
    add(i, `0x${i}`, true);
  }

  assert.deepEqual(
    [1n, 2n, 3n, 4n].map((i) => store.find(word(i)) !== undefined),
    [true, true, true, false],
  );
});

test("many pending transactions of one sender evict settled ones, and none of the sender's", () => {
  let text = '';
  const store = new SentStore({ getItem: () => text, setItem: (_, value) => (text = value) }, 'sent');
  for (let i = 1n; i < 300n; i++) {
    store.add({ hash: word(i), isAccepted: true, isSettled: i < 200n, pending: { from: '0x01' } });
  }

  assert.equal(store.all().filter(({ isSettled }) => !isSettled).length, 100);
});

test("a large pending transaction outlasts several senders' many small ones", () => {
  let text = '';
  const store = new SentStore({ getItem: () => text, setItem: (_, value) => (text = value) }, 'sent');
  store.add({ ...PAYMENT, pending: { ...PAYMENT.pending, input: '0'.repeat(80_000) } });
  for (let i = 2n; i < 260n; i++) {
    store.add({ hash: word(i), isAccepted: true, pending: { from: `0x1${i % 5n}` } });
  }

  assert.ok(store.find(PAYMENT.hash));
});
