// A client that has only two names learns the parties' numbers and their chain id from them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WebSocket } from 'ws';
import { provider } from '../src/index.js';
import { urlsOf } from '../src/transport/party-name.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';
import { vectors } from './vectors.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const HOLDER = STATE.addressWith(0);
const names = () => both.parties.map(({ url }) => new URL(url).host);
const state = (...ids: bigint[]) => ids.forEach((id, party) => (both.parties[party].behaviour.chainId = id));

test('names mean what they mean in Java', () => {
  const { valid, lists, invalid } = vectors('party-names.json');
  const origin = (url: string) => new URL(url).origin;
  for (const { name, urls } of lists) {
    assert.deepEqual(urlsOf([name])[0].map(origin), urls.map(origin));
  }
  for (const { name, url } of valid) {
    assert.equal(new URL(urlsOf([name])[0][0]).origin, new URL(url).origin);
  }
  for (const name of invalid) {
    assert.throws(() => urlsOf([name]), { reason: 'REQUEST_INVALID', message: /^(?!.*secret)/ }, name);
  }
});

for (const order of ['01', '10']) {
  for (const sortedLast of [0, 1]) {
    test(`names in the order ${order} keep their tokens and circuits if party ${sortedLast} sorts last`, async () => {
      const seen: string[] = [];
      const circuitOf = (party: number) =>
        class extends WebSocket {
          constructor(url: string, protocols: string[]) {
            super(url, protocols);
            this.once('message', (first: Buffer) =>
              seen.push(`${JSON.parse(first.toString()).party} ${party} ${atob(protocols[1].slice(6))}`),
            );
          }
        };
      const [first, second] = Array.from(order, Number);
      const client = await both.connect({
        parties: [first, second].map((party) => (party === sortedLast ? 'http://' : '') + names()[party]),
        tokens: [`${first}`, `${second}`],
        webSocket: [circuitOf(first), circuitOf(second)],
      });

      assert.equal((await client.account(`0x${HOLDER}`)).balance, STATE.accounts.get(HOLDER)!.balance);
      assert.deepEqual(new Set(seen), new Set(['0 0 0', '1 1 1']));
    });
  }
}

test('a party can claim only the free number', async () => {
  const before = both.calls.length;
  const parties = [names()[0], both.parties[1].url];
  both.parties[1].behaviour.stated = 0;
  await assert.rejects(both.connect({ parties }), { reason: 'PARTY_MISBEHAVES', message: /both party 0/ });
  both.parties[1].behaviour.stated = 2;
  await assert.rejects(both.connect({ parties }), { reason: 'PARTY_MISBEHAVES' });

  assert.deepEqual(new Set(both.calls.slice(before)), new Set(['Watch']));
});

test('lists of coordinators keep their order', async () => {
  const parties = both.parties.map(({ url }) => [url]).reverse();

  await assert.rejects(both.connect({ parties }), { reason: 'PARTY_MISBEHAVES', message: /swapped/ });
});

test('the chain id counts if both state it, and parties of two chains are refused', async () => {
  for (const other of [5n, 0n, 2n ** 53n]) {
    state(5n, other);
    assert.equal((await both.connect()).chainId(), other === 5n ? 5 : undefined);
  }
  state(5n, 7n);
  await assert.rejects(both.provider({ chainId: 5 }), { reason: 'PARTIES_DISAGREE', message: /ids, 5 and 7/ });
});

test("the EVM and the list of contracts get the parties' chain id and fork", async () => {
  state(5n, 5n);
  both.parties.forEach(({ behaviour }) => (behaviour.fork = 'osaka'));
  const listOf = (chainId: number) => [{ chainId, address: `0x${HOLDER}` }];
  const ethereum = await both.provider({ parties: names(), publicContracts: listOf(5) });
  const returnsChainId = { data: '0x4660005260206000f3' };

  assert.equal(Number(await ethereum.request({ method: 'eth_call', params: [returnsChainId] })), 5);
  await assert.rejects(both.provider({ publicContracts: listOf(1) }), /no contract on chain 5/);
});

test('neither provider sends through a wallet that is on another chain', async () => {
  state(5n, 5n);
  let chain = '';
  const fallback = { request: async ({ method }: { method: string }) => (method === 'eth_chainId' ? chain : 'sent') };
  for (const ethereum of [provider(await both.connect(), { fallback }), await both.provider({ fallback })]) {
    assert.equal(await ethereum.request({ method: 'eth_chainId' }), '0x5');
    for (const method of ['eth_sendTransaction', 'eth_sendRawTransaction', 'wallet_sendCalls']) {
      chain = '0x1';
      await assert.rejects(ethereum.request({ method, params: ['0x00'] }), /The relay states chain id 1, but 5/);
      chain = '0x5';
      assert.equal(await ethereum.request({ method, params: ['0x00'] }), 'sent');
    }
  }
});

test('a missing chain id is warned of once', async (t) => {
  state(0n, 0n);
  const warn = t.mock.method(console, 'warn', () => {});
  await both.provider();
  await both.provider();

  assert.equal(warn.mock.callCount(), 1);
  assert.match(warn.mock.calls[0].arguments[0], /Set 'chainId'/);
});
