import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import type { AsyncNotes, Notes, Requests, Settings } from '../src/index.js';
import { NoteCache, openNotes } from '../src/read/note-cache.js';
import type { WalletSettings } from '../src/wallet/index.js';
import { TwoParties } from './party/parties.js';
import { PAYMENT } from './party/payment.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const both = new TwoParties(new FakeState(Random.printed()));
const SENT = 'morphogen-sent-1';

// This compiles only while programs may use the notes of their settings synchronously.
export const notesOf = ({ notes }: Settings | WalletSettings): Notes | undefined => notes;

class SlowStorage implements AsyncNotes {
  readonly kept = new Map<string, string>();
  readonly read = new Set<string>();
  /** Each access waits for this. */
  gate: (key: string) => Promise<unknown> = () => settled();

  async getItem(key: string): Promise<string | undefined> {
    await this.gate(key);
    this.read.add(key);
    return this.kept.get(key);
  }

  async setItem(key: string, value: string): Promise<void> {
    await this.gate(key);
    this.kept.set(key, value);
  }
}

function relay(onSend: () => void): Requests {
  return {
    request: async ({ method }) => {
      // The provider's timers make other requests at any moment.
      if (method === 'eth_sendRawTransaction') onSend();
      return method === 'eth_chainId' ? '0x1' : PAYMENT.hash;
    },
  };
}

test('a transaction is stored before it goes out, and counts after a stop at the moment of the answer', async () => {
  const [notes, survivor] = [new SlowStorage(), new SlowStorage()];
  const stored: unknown[] = [];
  const fallback = relay(() => stored.push(notes.kept.get(SENT)?.includes(PAYMENT.hash)));
  const ethereum = await both.provider({ notes, fallback, chainId: 1 });
  await ethereum.request({ method: 'eth_blockNumber' });

  await ethereum.request(PAYMENT.send);
  notes.kept.forEach((value, key) => survivor.kept.set(key, value));

  assert.deepEqual(stored, [true]);
  const next = await both.provider({ notes: survivor, fallback, chainId: 1, roundPause: 1 });
  assert.equal(await next.request(PAYMENT.nonce), '0x1');
});

test('a transaction that cannot be stored is not sent, and can be sent later', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const notes = new SlowStorage();
  let sent = 0;
  const ethereum = await both.provider({ notes, fallback: relay(() => sent++), roundPause: 1 });
  const problems: string[] = [];
  ethereum.on('problem', ({ reason }) => problems.push(reason));
  notes.gate = () => Promise.reject(new Error('Full.'));

  await assert.rejects(ethereum.request(PAYMENT.send), { code: -32000, message: /was not sent/ });
  assert.deepEqual([sent, await ethereum.request(PAYMENT.nonce), problems[0]], [0, '0x0', 'STORAGE_FAILED']);

  notes.gate = async (key) => assert.equal(key, SENT);
  assert.equal(await ethereum.request(PAYMENT.send), PAYMENT.hash);
  assert.equal(sent, 1);
});

test('notes that cannot be read stop the start, and are not overwritten', async () => {
  const notes = new SlowStorage();
  notes.gate = async (key) => assert.notEqual(key, SENT);

  await assert.rejects(both.provider({ notes }), { reason: 'STORAGE_FAILED' });
  assert.equal(notes.kept.size, 0);
});

test('asynchronous notes have the keys of synchronous ones, whatever chain the parties state', async (t) => {
  t.mock.method(console, 'warn', () => {});
  for (const ids of [
    [0n, 0n],
    [5n, 5n],
    [5n, 0n],
  ]) {
    both.parties.forEach((party, i) => (party.behaviour.chainId = ids[i]));
    const [notes, read] = [new SlowStorage(), new Set<string>()];
    await both.provider({ notes });
    (await both.provider({ notes: { getItem: (key) => (read.add(key), null), setItem() {} } })).pendingTransactions();

    assert.deepEqual(notes.read, read);
  }
});

test('a client with asynchronous notes stays silent after three corrupted answers', async () => {
  const notes = new SlowStorage();
  notes.kept.set('morphogen-corrupted', JSON.stringify(Array(3).fill(Number.MAX_SAFE_INTEGER)));

  await assert.rejects((await both.connect({ notes })).account(`0x${'11'.repeat(20)}`), /Lookups are blocked/);
});

test('a write that hangs is not overtaken, and ends the wait for it in time', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const storage = new SlowStorage();
  const cache = new NoteCache(storage);
  await cache.load(['key']);
  const writes: (() => void)[] = [];
  storage.gate = () => new Promise<void>((end) => writes.push(end));
  ['a', 'b', 'c'].forEach((value) => cache.setItem('key', value));

  const saved = cache.save('key');
  t.mock.timers.tick(10_000);
  assert.deepEqual([await saved, writes.length], [false, 1]);

  storage.gate = async () => {};
  writes[0]();
  assert.deepEqual([await cache.save('key'), storage.kept.get('key')], [true, 'c']);
});

test('an IndexedDB that never opens is passed over', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  Object.assign(globalThis, { indexedDB: { open: () => new EventTarget() } });
  t.after(() => Reflect.deleteProperty(globalThis, 'indexedDB'));

  const opening = openNotes();
  t.mock.timers.tick(10_000);

  assert.ok(!((await opening) instanceof NoteCache));
});

test('waiting for a receipt ends when the provider is closed', async () => {
  const ethereum = await both.provider({
    fallback: relay(() => queueMicrotask(() => ethereum.close())),
    upstream: relay(() => {}),
    roundPause: 1,
  });

  await assert.rejects(ethereum.request({ ...PAYMENT.send, method: 'eth_sendRawTransactionSync' }), {
    code: 4,
    message: /closed/,
  });
});
