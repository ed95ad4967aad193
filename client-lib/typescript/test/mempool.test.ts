// What no story can tell: a wallet that signs, and one that never answers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { SYSTEM_CLOCK } from '../src/wallet/clock.js';
import { WaitingGate } from '../src/wallet/gate/waiting-gate.js';
import { ChainId } from '../src/wallet/head/chain-id.js';
import { Mempool } from '../src/wallet/history/mempool.js';
import { PendingTransactions } from '../src/wallet/history/pending-transactions.js';
import { Relay } from '../src/wallet/history/relay.js';
import { SentStore } from '../src/wallet/history/sent-store.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { PAYMENT } from './party/payment.js';
import { vectors } from './vectors.js';

const SENDER = '0x9d8a62f656a8d1615c1294fd71e9cfb3e4855a4f';
/** The rest of EIP-155's example. */
const AFTER_NONCE =
  '8504a817c800825208943535353535353535353535353535353535353535880de0b6b3a76400008025a028ef61340bd939bc2195fe537567866003e1a15d3c71ff63e1590620aa636276a067cbe9d8997f761aecb703304b3800ccf555c9f3dc64214b297fb1966a3b6d83';
const blockAt = (number: number) => ({ number, hash: word(BigInt(number)), stateRoot: word(0n) });

/** Sends nonce 9 at block 0, and returns the wallet's answers for the test to change. */
async function sentThroughWallet() {
  const answers: Record<string, unknown> = {
    eth_chainId: '0x1',
    eth_accounts: [SENDER],
    eth_sendTransaction: '0x33469b22e9f636356c4160a87eb19df52b7412e8eac32a4a55ffe88ea8350788',
    eth_getTransactionByHash: vectors('wallet/story-body.json').transactions[0],
  };
  let text = '';
  const sent = new SentStore({ getItem: () => text, setItem: (_, value) => void (text = value) }, 'sent');
  const head = { last: blockAt(0), isFresh: true };
  const chainId = new ChainId(1, { chainIds: () => [1, 1] } as any);
  const relay = new Relay({ request: async ({ method }) => answers[method] }, '', chainId, sent, head, Error);
  const mempool = new Mempool(
    sent,
    new PendingTransactions(sent, () => head.last),
    relay,
    () => head.last,
    () => undefined,
    new WaitingGate(SYSTEM_CLOCK, true),
  );
  await relay.send('eth_sendTransaction', []);
  await settled();
  return { answers, relay, sent, head, nonceAt: (number: number) => mempool.nextNonce(SENDER, 9, blockAt(number)) };
}

test('only the wallet that has signed a transaction can drop it', async () => {
  const { answers, nonceAt } = await sentThroughWallet();

  Object.assign(answers, { eth_getTransactionByHash: null, eth_accounts: [`0x${'a1'.repeat(20)}`] });
  assert.equal(await nonceAt(26), 10);
  answers.eth_accounts = [SENDER];
  assert.equal(await nonceAt(27), 9);
});

test('a late answer counts for the next request', async (t) => {
  const { answers, nonceAt } = await sentThroughWallet();
  let answer: ((result: null) => void) | undefined;
  answers.eth_getTransactionByHash = new Promise((resolve) => (answer = resolve));
  t.mock.timers.enable({ apis: ['setTimeout'] });

  const nonce = nonceAt(26);
  await settled();
  t.mock.timers.tick(20_000);
  assert.equal(await nonce, 10);
  answer?.(null);
  assert.equal(await nonceAt(26), 9);
});

const NO_ANSWERS = {
  'a timeout of fetch': () => Promise.reject(new DOMException('Too late.', 'TimeoutError')),
  'an aborted fetch': () => Promise.reject(new DOMException('Aborted.', 'AbortError')),
  'a null result': () => null,
  'a reply without a result': () => undefined,
};

for (const [name, get] of Object.entries(NO_ANSWERS)) {
  test(`${name} neither accepts nor refuses a transaction`, async () => {
    const { answers, relay, sent } = await sentThroughWallet();
    Object.defineProperty(answers, 'eth_sendRawTransaction', { get });

    await assert.rejects(relay.sendRaw(PAYMENT.send.params[0]), /may have been sent/);
    assert.equal(sent.find(PAYMENT.hash)?.isAccepted, false);
  });
}

test("replayed public transactions leave room for the user's", async () => {
  const { answers, relay, sent, head } = await sentThroughWallet();
  const [own] = sent.all();
  Object.defineProperty(answers, 'eth_sendRawTransaction', { get: () => Promise.reject(new Error('already known')) });

  for (let nonce = 0x100; nonce < 0x100 + 300; nonce++) {
    // Another nonce under the same signature makes another sender.
    await assert.rejects(relay.sendRaw(`0xf86e820${nonce.toString(16)}${AFTER_NONCE}`), /already known/);
  }

  assert.equal(sent.find(own.hash)?.isAccepted, true);
  // One that stayed would count as accepted once it is mined.
  assert.equal(sent.all().length, 128);

  head.last = blockAt(1025);
  await assert.rejects(relay.sendRaw(`0xf86e820fff${AFTER_NONCE}`), /already known/);
  assert.equal(sent.all().filter(({ isAccepted }) => isAccepted).length, 129);
});
