// The example extension in Chromium, whose service worker is stopped between requests.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { chromium, type Page } from 'playwright-core';
import { consensusOn, skip as lacksConsensus } from './party/consensus.js';
import { TwoParties } from './party/parties.js';
import { PAYMENT } from './party/payment.js';
import { Random } from './party/random.js';
import { Switch } from './party/switch.js';
import { BALANCE_CALL, LIST, SUM_OF_BALANCES, tokenState } from './party/tokens.js';

const BROWSER = process.env.BROWSER_PATH ?? '/usr/bin/chromium';
const skip = !existsSync(BROWSER) && !process.env.CI && 'needs chromium; BROWSER_PATH says where it is';
const FOLDER = resolve('build/extension');

const STATE = tokenState(Random.printed());
const both = new TwoParties(STATE);
const { parties } = both;

declare const chrome: any;

async function startRelay(t: TestContext): Promise<string> {
  const results: Record<string, string> = { eth_chainId: '0x1', eth_sendRawTransaction: PAYMENT.hash };
  const server = createServer((request, response) => {
    response.setHeader('access-control-allow-origin', '*').setHeader('access-control-allow-headers', '*');
    json(request).then(
      ({ method }: any) => response.end(JSON.stringify({ result: results[method] ?? null })),
      () => response.end(),
    );
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function openPopup(t: TestContext): Promise<Page> {
  execFileSync('sh', ['extension/build.sh', FOLDER]);
  const context = await chromium.launchPersistentContext('', {
    executablePath: BROWSER,
    args: [
      `--disable-extensions-except=${FOLDER}`,
      `--load-extension=${FOLDER}`,
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
    ],
  });
  t.after(() => context.close());
  context.setDefaultTimeout(0);
  const worker = context.serviceWorkers()[0] ?? (await context.waitForEvent('serviceworker'));
  const [page] = context.pages();
  await page.goto(new URL('popup.html', worker.url()).href);
  return page;
}

async function submit(page: Page, field: string, text: string, button: string): Promise<string | null> {
  await page.fill(field, text);
  await page.getByRole('button', { name: button }).click();
  return page.locator('#answer', { hasNotText: 'Waiting' }).textContent();
}

async function ask(page: Page, ...calls: object[]): Promise<unknown[]> {
  const replies = await page.evaluate((all) => Promise.all(all.map((one) => chrome.runtime.sendMessage(one))), calls);
  return replies.map(({ result, error }) => error ?? result);
}

async function stopWorker(page: Page): Promise<void> {
  const devTools = await page.context().newCDPSession(page);
  await devTools.send('ServiceWorker.enable');
  await devTools.send('ServiceWorker.stopAllWorkers');
}

/** Waits for a note in the worker's IndexedDB whose key begins so, and which meets the condition. */
async function noteOnceThat(page: Page, prefix: string, holds: (note: any) => boolean): Promise<any> {
  for (; ; await sleep(50)) {
    const text = await page.evaluate(async (begin) => {
      const result = (request: IDBRequest) =>
        new Promise<any>((done) => request.addEventListener('success', () => done(request.result)));
      if ((await indexedDB.databases()).length === 0) {
        return undefined;
      }
      const notes = (await result(indexedDB.open('morphogen'))).transaction('notes').objectStore('notes');
      return result(notes.get(IDBKeyRange.bound(begin, `${begin}~`)));
    }, prefix);
    if (text && holds(JSON.parse(text))) {
      return JSON.parse(text);
    }
  }
}

const totalBytes = (): number => parties[0].bytes + parties[1].bytes;

/** A read at an older block waits for the end of the running burst, and then takes exactly one wave. */
async function fence(page: Page, addressByte: string): Promise<void> {
  const params = [`0x${addressByte.repeat(20)}`, `0x${(STATE.block.number + 2).toString(16)}`];
  assert.deepEqual(await ask(page, { method: 'eth_getBalance', params }), ['0x0']);
}

/** Reads all tokens, and returns the bytes that went both ways for the whole burst and a fence. */
async function bytesOfTokens(page: Page): Promise<number> {
  const before = totalBytes();
  assert.deepEqual(await ask(page, BALANCE_CALL), [SUM_OF_BALANCES]);
  await fence(page, '01');
  return totalBytes() - before;
}

test('an extension loses nothing when its worker is stopped', { skip }, async (t) => {
  parties.forEach((party) => (party.behaviour.replicas = 1));
  const page = await openPopup(t);
  const settings = {
    parties: parties.map(({ url }) => url),
    chainId: 1,
    maxAgeSeconds: 0,
    roundPause: 20,
    publicContracts: LIST,
    fallback: await startRelay(t),
  };
  assert.equal(await submit(page, '#settings', JSON.stringify(settings), 'Save'), 'Saved.');
  await page.getByText('Connected to both parties').waitFor();
  const withFence = await bytesOfTokens(page);
  const beforeFence = totalBytes();
  await fence(page, '02');
  const fenceBytes = totalBytes() - beforeFence;
  const first = withFence - fenceBytes;
  await noteOnceThat(page, 'morphogen-reads-1', Boolean);
  const [filter] = await ask(page, { method: 'eth_newBlockFilter' });
  assert.deepEqual(await ask(page, PAYMENT.send), [PAYMENT.hash]);

  await stopWorker(page);

  const again = (await bytesOfTokens(page)) - fenceBytes;
  t.diagnostic(`20 listed tokens: ${first} bytes at first, ${again} after the restart`);
  assert.ok(again <= 1.2 * first);
  // The filter is gone, so this is another worker.
  assert.deepEqual(await ask(page, { method: 'eth_uninstallFilter', params: [filter] }, PAYMENT.nonce), [false, '0x1']);
  const holder = STATE.addressWith(0);
  assert.equal(await submit(page, '#address', `0x${holder}`, 'Read'), `${STATE.accounts.get(holder)!.balance} wei`);
});

test('an idle extension closes its connections, so that its worker can sleep', { skip }, async (t) => {
  const page = await openPopup(t);
  const settings = { parties: parties.map(({ url }) => url), chainId: 1, maxAgeSeconds: 0, publicContracts: 'none' };
  assert.equal(await submit(page, '#settings', JSON.stringify(settings), 'Save'), 'Saved.');
  await page.getByText('Connected to both parties').waitFor();

  await page
    .context()
    .serviceWorkers()[0]
    .evaluate(() => {
      const now = performance.now.bind(performance);
      performance.now = () => now() + 601_000;
    });

  await page.getByText('Not connected until the next request').waitFor();
  assert.deepEqual(await ask(page, { method: 'eth_getBalance', params: [`0x${'01'.repeat(20)}`] }), ['0x0']);
  await page.getByText('Connected to both parties').waitFor();
});

test('the popup shows no balance and no connection that have ended', { skip }, async (t) => {
  const page = await openPopup(t);
  const party = await Switch.before(t, parties[1].url);
  const settings = { parties: [parties[0].url, party.url], chainId: 1, maxAgeSeconds: 0, publicContracts: 'none' };
  assert.equal(await submit(page, '#settings', JSON.stringify(settings), 'Save'), 'Saved.');
  const holder = STATE.addressWith(0);
  assert.match((await submit(page, '#address', `0x${holder}`, 'Read'))!, / wei$/);
  await page.getByText('Connected to both parties').waitFor();

  await stopWorker(page);
  await page.getByText('Not connected until the next request').waitFor();

  party.state = 'stopped';
  await page.evaluate(() => void chrome.runtime.sendMessage({ method: 'eth_blockNumber' }));
  await page.locator('#connection', { hasText: /party/i }).waitFor();
  await page.locator('#age', { hasText: 'It may be out of date' }).waitFor();
  await page.fill('#address', '0x');
  assert.deepEqual(await page.locator('#answer, #age').allTextContents(), ['', '']);

  party.state = 'running';
  await page.getByText('Connected to both parties').waitFor();
});

// A service worker cannot import() a module, so this needs a bundle in one piece.
test('the light client runs in the worker, and keeps its checkpoint', { skip: skip || lacksConsensus }, async (t) => {
  const block = await (await both.connect()).newest();
  const { consensusRpc: url, checkpoint } = await consensusOn(t, block, true);
  const page = await openPopup(t);
  const consensus = { url, checkpoint };
  const settings = { parties: parties.map((party) => party.url), chainId: 1, maxAgeSeconds: 0, consensus };
  assert.equal(await submit(page, '#settings', JSON.stringify(settings), 'Save'), 'Saved.');

  // Only a verified signature moves it on from the user's.
  const kept = await noteOnceThat(page, 'morphogen-checkpoint-', ({ root, origin }) => root !== origin);

  assert.equal(kept.origin, checkpoint);
  await page.getByText('Connected to both parties').waitFor();
  assert.deepEqual(await ask(page, { method: 'eth_blockNumber' }), [`0x${block.number.toString(16)}`]);
});
