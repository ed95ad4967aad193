// That a real Tor carries a wallet is shown by TorIT.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WebSocket } from 'ws';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);

/** Stands for a circuit on which every host is this machine. */
function circuit(urls: string[]) {
  return class extends WebSocket {
    constructor(url: string, protocols: string[]) {
      super(url.replace(/^wss?:\/\/[^:]+/, 'ws://127.0.0.1'), protocols);
      urls.push(url);
    }
  };
}

function onions(): string[][] {
  return both.parties.map(({ url }, party) => [`http://party-${party}.onion:${new URL(url).port}`]);
}

test('each party is reached through its own sockets, an onion service in plain text', async () => {
  const urls: string[][] = [[], []];
  const webSocket = [circuit(urls[0]), circuit(urls[1])] as const;
  const ethereum = await both.provider({ parties: onions(), tor: true, webSocket });

  await ethereum.client.account(`0x${STATE.addressWith(3)}`);

  const [zero, one] = urls.map((some) => new Set(some.map((url) => new URL(url).host)));
  assert.ok([...zero].every((host) => !one.has(host)));
  assert.ok(urls[0][0].startsWith('ws://party-0.onion'));
  assert.ok(urls[1][0].startsWith('ws://party-1.onion'));
  // The views name nodes that are no onion services, so an exit relay would carry their keys.
  const queries = urls.flat().filter((url) => url.endsWith('/Query'));
  assert.ok(queries.length >= 2 && queries.every((url) => url.startsWith('wss://')));
});

test('what would bypass Tor is refused before anything is sent', async () => {
  const urls: string[] = [];
  const webSocket = [circuit(urls), circuit(urls)] as const;
  const parties = onions();

  await assert.rejects(both.connect({ parties, webSocket }), /only Tor reaches/);
  await assert.rejects(both.connect({ parties, tor: true, webSocket: circuit(urls) }), /one for each party/);
  await assert.rejects(both.connect({ parties, tor: true, webSocket: undefined }), /one for each party/);
  for (const name of ['fallback', 'upstream']) {
    const settings = { parties, tor: true, webSocket, [name]: 'http://127.0.0.1:1' };
    await assert.rejects(both.provider(settings), /would be called without Tor/);
  }
  const atExit = [['http://localhost:1'], parties[1]];
  await assert.rejects(both.provider({ parties: atExit, tor: true, webSocket }), /use https/);
  assert.deepEqual(urls, []);
});
