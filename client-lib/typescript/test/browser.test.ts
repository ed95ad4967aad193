import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { build } from 'esbuild';
import { chromium } from 'playwright-core';
import type * as morphogen from '../src/index.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const BROWSER = process.env.BROWSER_PATH ?? '/usr/bin/chromium';
const skip = !existsSync(BROWSER) && !process.env.CI && 'needs chromium; BROWSER_PATH says where it is';

const STATE = new FakeState(Random.printed());
const { parties } = new TwoParties(STATE);

/** Serves an empty page, and the library as a script; returns the page's URL. */
async function servePage(t: TestContext): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: ['src/index.ts'],
    bundle: true,
    minify: true,
    globalName: 'library',
    write: false,
  });
  const server = createServer((request, response) => {
    const isScript = request.url === '/library.js';
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
    response.end(isScript ? outputFiles[0].contents : '<!doctype html><script src="library.js"></script>');
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

test('a web page reads accounts and code', { skip }, async (t) => {
  const address = STATE.addressWith(3);
  const browser = await chromium.launch({ executablePath: BROWSER });
  try {
    const page = await browser.newPage();
    await page.goto(await servePage(t));

    const found = await page.evaluate(
      async ([zero, one, address]) => {
        const { connect, provider } = (globalThis as unknown as { library: typeof morphogen }).library;
        const client = await connect({ parties: [[zero], [one]] });
        const { code, nonce } = await client.code(`0x${address}`);
        const balance = await provider(client).request({
          method: 'eth_getBalance',
          params: [`0x${address}`, 'latest'],
        });
        client.close();
        return { code, nonce, balance };
      },
      [parties[0].url, parties[1].url, address],
    );

    const { code, nonce } = STATE.accounts.get(address)!;
    assert.deepEqual(found, { code: `0x${code}`, nonce, balance: '0x0' });
  } finally {
    await browser.close();
  }
});
