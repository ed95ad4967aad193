// Starts npm's Helios as the manual describes it: in a process of its own, or in a page with the provider.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { pageModule } from './bundle.mjs';
import { expect } from './context.mjs';
import { recipeOf } from './manual.mjs';
import { listen } from './util.mjs';

/**
 * @typedef {{ url: string, checkpoint: string }} Consensus
 * @typedef {object} Helios
 * @property {(method: string, ...params: unknown[]) => Promise<import('./helios-steps.mjs').Answer>} ask
 * @property {() => Promise<void>} end Stops it, and fails if it has tried to reach another machine.
 */

const BROWSER = {
  executablePath: '/usr/bin/chromium',
  args: ['--no-sandbox', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
};
const STEPS = fileURLToPath(new URL('helios-steps.mjs', import.meta.url));
const MONTH_SECONDS = 30 * 24 * 3600;

/**
 * @param {Consensus} consensus
 * @param {string} executionUrl
 * @returns {Promise<Helios>}
 */
export async function heliosInProcess(c, { url, checkpoint }, executionUrl) {
  const options = { execArgv: [], stdio: ['ignore', 'ignore', 'pipe', 'ipc'], serialization: 'advanced' };
  const child = fork(new URL('helios-process.mjs', import.meta.url), [executionUrl, url, checkpoint], options);
  c.atEnd(() => child.kill());
  let printed = '';
  child.stderr.on('data', (data) => (printed += data));
  const ended = Promise.all([once(child, 'exit'), once(child.stderr, 'end')]);
  const nextMessage = async () => {
    const message = await Promise.race([once(child, 'message'), ended.then(() => undefined)]);
    if (!message) throw new Error(`Helios has ended: ${printed.slice(-2000)}`);
    return message[0];
  };
  await nextMessage();
  return {
    ask(method, ...params) {
      child.send({ method, params });
      return nextMessage();
    },
    async end() {
      child.disconnect();
      await ended;
      expect(`Helios's exit code, after "${printed.slice(-2000)}"`, child.exitCode, 0);
    },
  };
}

/**
 * Serves an empty page and its script, and relays to geth, which allows no page's origin.
 *
 * @param {string} script
 * @param {string} nodeUrl
 */
function site(script, nodeUrl) {
  const respond = async (request, response) => {
    if (request.url === '/') return response.setHeader('content-type', 'text/html').end('<!doctype html>');
    if (request.url === '/recipe.js') return response.setHeader('content-type', 'text/javascript').end(script);
    if (request.url !== '/relay') return response.writeHead(404).end();
    const headers = { 'content-type': 'application/json' };
    const reply = await fetch(nodeUrl, { method: 'POST', headers, body: Buffer.concat(await request.toArray()) });
    return response.writeHead(reply.status, headers).end(await reply.text());
  };
  return listen(createServer((request, response) => void respond(request, response).catch(() => response.destroy())));
}

/**
 * Runs the recipe of docs/provider.md in Chromium. `printed` is what it has logged last.
 *
 * @param {Consensus} consensus
 * @param {object} call what the recipe passes to eth_call
 * @returns {Promise<Helios & { printed: string }>}
 */
export async function heliosInPage(c, consensus, call) {
  const { code } = recipeOf('provider.md', 'Helios on the provider');
  const script = await pageModule(`${code}
    import { askInSteps } from ${JSON.stringify(STEPS)};
    globalThis.ask = (request) => askInSteps(helios, request);`);
  const { url } = c.stopAtEnd(await site(script, c.node));
  const browser = await chromium.launch(BROWSER);
  c.atEnd(() => browser.close());
  const page = await browser.newPage();
  const hosts = new Set();
  page.on('request', (request) => hosts.add(new URL(request.url()).hostname));
  page.on('websocket', (socket) => hosts.add(new URL(socket.url()).hostname));
  await page.goto(url, { timeout: 0 });
  // The test chain is days behind the clock.
  const settings = { parties: c.stack.parties, fallback: `${url}/relay`, maxAgeSeconds: MONTH_SECONDS };
  const printed = await page.evaluate(
    async ({ path, given }) => {
      let last;
      Object.assign(globalThis, given);
      console.log = (value) => (last = value);
      await import(path);
      return last;
    },
    { path: '/recipe.js', given: { settings, consensusRpc: consensus.url, checkpoint: consensus.checkpoint, call } },
  );
  return {
    printed,
    ask: (method, ...params) => page.evaluate((request) => globalThis.ask(request), { method, params }),
    async end() {
      await browser.close();
      // Helios loads its WebAssembly from a data URL, which has no host.
      expect('hosts', [...hosts].filter(Boolean), ['127.0.0.1']);
    },
  };
}
