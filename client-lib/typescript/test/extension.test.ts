// The example extension in Chromium, whose service worker is stopped between requests.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { chromium, type Page } from 'playwright-core';
import { consensusOn, skip as lacksConsensus } from './party/consensus.js';
import { TwoParties } from './party/parties.js';
import { PAYMENT } from './party/payment.js';
import { Random } from './party/random.js';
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
  await page.evaluate(async () => {
    while (!(await chrome.storage.local.get())['morphogen-reads-1']) {
      await new Promise((go) => setTimeout(go, 50));
    }
  });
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

// A service worker cannot import() a module, so this needs a bundle in one piece.
test('the light client runs in the worker, and keeps its checkpoint', { skip: skip || lacksConsensus }, async (t) => {
  const block = await (await both.connect()).newest();
  const { consensusRpc: url, checkpoint } = await consensusOn(t, block, true);
  const page = await openPopup(t);
  const consensus = { url, checkpoint };
  const settings = { parties: parties.map((party) => party.url), chainId: 1, maxAgeSeconds: 0, consensus };
  assert.equal(await submit(page, '#settings', JSON.stringify(settings), 'Save'), 'Saved.');

  const kept = await page.evaluate(async () => {
    for (;;) {
      const stored = Object.entries<string>(await chrome.storage.local.get());
      const [, record] = stored.find(([key]) => key.startsWith('morphogen-checkpoint-')) ?? [];
      // Only a verified signature moves it on from the user's.
      if (record && JSON.parse(record).root !== JSON.parse(record).origin) {
        return JSON.parse(record);
      }
      await new Promise((go) => setTimeout(go, 50));
    }
  });

  assert.equal(kept.origin, checkpoint);
  await page.getByText('Connected to both parties').waitFor();
  assert.deepEqual(await ask(page, { method: 'eth_blockNumber' }), [`0x${block.number.toString(16)}`]);
});
