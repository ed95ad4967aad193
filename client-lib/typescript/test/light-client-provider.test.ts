// The setting `consensus` of connectProvider, with parties on real sockets.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MorphogenError } from '../src/failure.js';
import { keccak } from '../src/trie/keccak.js';
import type { WalletProvider } from '../src/wallet/index.js';
import { Beacon } from './light-client/beacon.js';
import { skip } from './party/consensus.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const HOLDER = `0x${STATE.addressWith(0)}` as const;
const BALANCE = { method: 'eth_getBalance', params: [HOLDER] };
const DAY_MILLIS = 86_400_000;
/** The parties have one newer block. */
const SIGNED = `0x${keccak(STATE.headers[2])}`;

const beaconOf = (days: number, hash = SIGNED) => Beacon.start(Date.now() - days * DAY_MILLIS, hash);
const nextProblem = (ethereum: WalletProvider) => new Promise<MorphogenError>((hear) => ethereum.on('problem', hear));

test('the provider and its client read at the verified block', { skip }, async () => {
  const ethereum = await both.provider({ consensus: (await beaconOf(1)).settings, maxAgeSeconds: 0 });

  assert.equal(BigInt(await ethereum.request(BALANCE)), STATE.accounts.get(HOLDER.slice(2))!.balance);
  assert.equal(Number(await ethereum.request({ method: 'eth_blockNumber' })), STATE.block.number + 2);
  const { block, root } = await ethereum.client.account(HOLDER);
  assert.deepEqual([block.hash, root], [SIGNED, 'header']);
});

test('the client takes a verified block for the latest only while it is young enough', { skip }, async (t) => {
  const ethereum = await both.provider({ consensus: (await beaconOf(1)).settings });
  await ethereum.request(BALANCE);
  assert.equal((await ethereum.client.account(HOLDER)).block.hash, SIGNED);

  // The fake parties' blocks are of the year 2100.
  t.mock.method(Date, 'now', () => Date.UTC(2101, 0));

  await assert.rejects(ethereum.client.account(HOLDER), /source of headers does not have block/);
});

test('parties on another chain are not believed, by the client either', { skip }, async () => {
  const { settings } = await beaconOf(1, `0x${'77'.repeat(32)}`);
  const ethereum = await both.provider({ consensus: settings, maxAgeSeconds: 0 });

  await assert.rejects(ethereum.request(BALANCE), /none of the blocks that the light client has verified/);
  await assert.rejects(ethereum.client.account(HOLDER), /source of headers does not have block/);
});

test('a stale checkpoint rejects the start, and is a problem after an offline one', { skip }, async (t) => {
  t.mock.method(console, 'warn', () => {});
  const consensus = (await beaconOf(15)).settings;

  await assert.rejects(both.provider({ consensus }), /more than 7 days old\. Set 'consensus.checkpoint'/);
  const { facts } = await nextProblem(await both.provider({ consensus, startOffline: true, chainId: 1 }));
  assert.equal(facts.consensus, 'STALE_CHECKPOINT');
});

test('a checkpoint of ten days is refused, and a warning if the setting allows it', { skip }, async (t) => {
  t.mock.method(console, 'warn', () => {});
  const consensus = (await beaconOf(10)).settings;

  const { facts } = await nextProblem(
    await both.provider({ consensus: { ...consensus, maxCheckpointDays: 14 }, maxAgeSeconds: 0 }),
  );
  assert.equal(facts.consensus, 'OLD_CHECKPOINT');
  await assert.rejects(both.provider({ consensus }), /more than 7 days old.*maxCheckpointDays/);
});

test('each server is asked by its own fetch, and one that fails is a warning', { skip }, async (t) => {
  t.mock.method(console, 'warn', () => {});
  const { settings } = await beaconOf(1);
  const hosts = new Set<string>();
  const lacking = async (url: string) => (hosts.add(new URL(url).host), new Response(null, { status: 404 }));
  const consensus = { ...settings, url: ['https://first.invalid', settings.url], fetch: [lacking, settings.fetch] };
  const ethereum = await both.provider({ consensus, maxAgeSeconds: 0 });

  assert.match((await nextProblem(ethereum)).message, /Server 1 of 2: .* does not serve the light-client API/);
  assert.equal(BigInt(await ethereum.request(BALANCE)), STATE.accounts.get(HOLDER.slice(2))!.balance);
  assert.deepEqual([...hosts], ['first.invalid']);
});

test('a server without the API is a problem, and the parties are no substitute', { skip }, async (t) => {
  t.mock.method(console, 'warn', () => {});
  const beacon = await beaconOf(1);
  beacon.fault = () => 404;
  const ethereum = await both.provider({ consensus: beacon.settings, maxAgeSeconds: 0 });

  assert.equal((await nextProblem(ethereum)).facts.consensus, 'NO_LIGHT_CLIENT_API');
  await assert.rejects(ethereum.request(BALANCE), /Turn on its light-client server/);
});

test("the server's checkpoint is used with a warning, and asynchronous notes keep it", { skip }, async (t) => {
  t.mock.method(console, 'warn', () => {});
  const beacon = await beaconOf(1);
  const kept = new Map<string, string>();
  const notes = {
    getItem: async (key: string) => kept.get(key),
    setItem: async (key: string, value: string) => kept.set(key, value),
  };
  const consensus = { ...beacon.settings, checkpoint: undefined };
  for (const isFirst of [true, false]) {
    beacon.requests.length = 0;
    const ethereum = await both.provider({ consensus, notes, remember: false, maxAgeSeconds: 0 });

    assert.match(
      (await nextProblem(ethereum)).message,
      new RegExp(`checkpoint ${beacon.checkpoint}, which was trusted`),
    );
    assert.equal(beacon.requests.includes('beacon/states/head/finality_checkpoints'), isFirst);
    ethereum.close();
  }
});

test('closing the provider ends a running request, and no other follows', { skip }, async () => {
  const signals: AbortSignal[] = [];
  const fetch = (_url: string, { signal }: { signal: AbortSignal }) => {
    signals.push(signal);
    return new Promise<Response>((_, fail) => signal.addEventListener('abort', fail));
  };
  const consensus = { ...(await beaconOf(1)).settings, fetch };
  const ethereum = await both.provider({ consensus, startOffline: true, chainId: 1 });

  ethereum.close();
  await new Promise(setImmediate);

  assert.deepEqual(
    signals.map(({ aborted }) => aborted),
    [true],
  );
});

test('unusable settings are refused before the consensus client is asked', async () => {
  let asked = 0;
  const fetch = async () => (asked++, new Response(null, { status: 404 }));
  const url = 'http://127.0.0.1:1';
  const refused: [object, RegExp][] = [
    [{ consensus: 'localhost:5052' }, /needs a consensus client's URL/],
    [{ consensus: [url, 'localhost:5052'] }, /needs a consensus client's URL/],
    [{ consensus: [] }, /from 1 to 8 URLs/],
    [{ consensus: Array.from({ length: 9 }, (_, i) => `${url}/${i}`) }, /from 1 to 8 URLs/],
    [{ consensus: [url, `${url}/`] }, /named twice/],
    [{ consensus: `${url}/a, ${url}/b` }, /several as a list/],
    [{ consensus: { url: [url, `${url}/b`], fetch: [fetch] } }, /one for each URL/],
    [{ consensus: { url: ['https://127.0.0.1:1', 'https://127.0.0.1:2'], fetch }, tor: true }, /circuit of its own/],
    [{ consensus: { url, fetch, maxCheckpointDays: 0 } }, /from 1 to 365/],
    [{ consensus: { url, fetch, maxCheckpointDays: '7d' } }, /from 1 to 365/],
    [{ consensus: { fetch } }, /needs a consensus client's URL/],
    [{ consensus: { url, fetch, checkPoint: '0x' } }, /no setting 'checkPoint'/],
    [{ consensus: { url, fetch, checkpoint: '0x12' } }, /checkpoint: must be 0x and 64 hex digits/],
    [{ consensus: { url, fetch }, checkpoint: '0x12' }, /Use consensus: { url, checkpoint }/],
    [{ consensus: { url, fetch: 'tor' } }, /must be a function/],
    [{ consensus: 'http://user:secret@127.0.0.1:1' }, /cannot hold a password/],
    [{ consensus: { url, fetch }, headers: () => undefined }, /conflicts with 'headers'/],
    [{ consensus: { url: 'http://consensus.onion', fetch } }, /only Tor reaches/],
    [{ consensus: 'https://127.0.0.1:1', tor: true }, /would be called without Tor/],
    [{ consensus: { url, fetch }, tor: true }, /consensus: use https/],
    [{ consensus: { url, fetch }, chainId: 1337 }, /config: is needed for chain 1337/],
  ];
  for (const [settings, message] of refused) {
    await assert.rejects(both.provider(settings), { reason: 'REQUEST_INVALID', message });
  }
  assert.equal(asked, 0);
});
