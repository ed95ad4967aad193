// Uses the gateway's dashboard as people do, for DashboardBrowserTest, which answers each line that this prints.
// Arguments: the browser, and a folder for pictures.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';
import { encodeFunctionData, erc20Abi } from 'viem';
import { privateKeyToAccount } from 'viem/accounts';

const [executablePath, pictures] = process.argv.slice(2);
const HOLDER = `0x${'a11ce'.padStart(40, '0')}`;
const BODY = new URL('../../../../proto/src/test/resources/vectors/wallet/story-body.json', import.meta.url);
const SCREENS = { phone: { width: 390, height: 844 }, wide: { width: 1280, height: 720 } };
const replies = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

/** @param {string} line */
async function tell(line) {
  console.log(line);
  return (await replies.next()).value;
}

const site = createServer((_, response) => response.setHeader('content-type', 'text/html').end('<body>'));
await once(site.listen(0, '127.0.0.1'), 'listening');
const [allowed, stranger] = ['127.0.0.1', 'localhost'].map((host) => `http://${host}:${site.address().port}`);
const args = ['--no-sandbox', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost'];
const [secretUrl, browser] = await Promise.all([tell(allowed), chromium.launch({ executablePath, args })]);
const rpcUrl = new URL(secretUrl).origin;
const context = await browser.newContext({ permissions: ['clipboard-read', 'clipboard-write'] });
context.setDefaultTimeout(180_000);
const page = await context.newPage();
const faults = [];
page.on('request', (request) => request.url() === secretUrl || faults.push(request.url()));
page.on('console', (message) => message.type() === 'error' && faults.push(message.text()));
page.on('pageerror', (error) => faults.push(String(error)));
// The page refreshes sooner here, so that the test need not wait.
await page.addInitScript(() => {
  const later = setTimeout;
  window.setTimeout = (run, millis) => later(run, millis / 10);
});

/** @type {(selector: string, hasText: string | RegExp) => Promise<void>} */
const shows = (selector, hasText) => page.locator(selector, { hasText }).waitFor();

/** @type {(method: string, ...params: unknown[]) => RequestInit} */
const call = (method, ...params) => ({
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
});

/** @type {(method: string, ...params: unknown[]) => Promise<string>} */
const rpc = async (...request) => (await (await fetch(rpcUrl, call(...request))).json()).result;

/** @param {string} name */
async function fitsBothScreens(name) {
  for (const [screen, size] of Object.entries(SCREENS)) {
    await page.setViewportSize(size);
    await page.screenshot({ path: `${pictures}/${name}-${screen}.png`, fullPage: name === 'ready', caret: 'initial' });
    const [width, bottom] = await page.evaluate(() => [
      document.documentElement.scrollWidth,
      document.querySelector('#cards').getBoundingClientRect().bottom + scrollY,
    ]);
    assert.ok(width <= size.width && bottom <= size.height, `${name}, ${screen}: ${width} by ${bottom}`);
  }
}

/** @param {string} address */
async function lookUp(address) {
  await page.getByLabel('Look up an address').fill(address);
  await page.keyboard.press('Enter');
  await page.locator('#holdings :is(.amount, .bad)').waitFor();
  return (await page.locator('#holdings').innerText()).trim();
}

async function becomesReadyWithoutTraffic() {
  await page.goto(secretUrl);
  await shows('#state', /Not ready.*Away/);
  await shows('#cards', /pir.a.example.*Not connected.*pir.b.example.*Unknown/s);
  assert.match(await lookUp(HOLDER), /Away/);
  await tell('connect');
  await shows('#state', /^Ready/);
  await shows('#cards', /Party 0pir.b.exampleAt block 1.*Ethereum mainnet.*No call yet.*18.5 MB/s);
  await page.getByRole('button', { name: 'Copy' }).click();
  await shows('#copy', 'Copied');
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), rpcUrl);
  assert.match(await lookUp('0x1234'), /40 hex digits/);
  assert.match(await lookUp('no name.eth'), /not a valid ENS name/);
  assert.match(await lookUp(`0x${'aB'.repeat(20)}`), /checksum/);
  assert.equal(await tell('count'), '0');
}

async function showsHoldings() {
  assert.match(await lookUp(`0x${'b0'.repeat(20)}`), /^0 ETH.*holds 0 of 4 listed tokens/s);
  assert.match(await lookUp(` ${HOLDER} `), /^4.25 ETH.*holds 3 of 4 listed tokens/s);
  const rows = await page.locator('#holdings .rows :is(bdi, span)').allInnerTexts();
  assert.deepEqual(rows, ['<img src=x onerror=alert(1)>', '< 0.000001', 'USDC', '12,345.67', 'WETH', '1,234.567…']);
  const count = await tell('count after the burst');
  assert.notEqual(count, '0');
  assert.match(await lookUp(HOLDER), /^4.25 ETH/);
  assert.equal(await tell('count after the burst'), count);
  assert.match(await lookUp('Alice.eth'), new RegExp(`^4.25 ETH.*${HOLDER}`, 's'));
  assert.match(await page.locator('#cards').innerText(), /No call yet/);
}

/**
 * Even a page that knows the secret URL reads nothing there, and presses no button.
 *
 * @param {string} hash
 */
async function keepsOthersOut(hash) {
  const other = await context.newPage();
  const read = (url, request) =>
    other.evaluate((all) => fetch(...all).then((response) => response.text(), String), [url, request]);
  for (const origin of [allowed, stranger]) {
    await other.goto(origin);
    assert.match(await read(rpcUrl, call('eth_chainId')), origin === allowed ? /"0x1"/ : /Failed to fetch/);
    for (const url of [rpcUrl, secretUrl]) {
      assert.match(await read(url, {}), /admits only JSON-RPC|Failed to fetch/);
    }
    await other.setContent(`<iframe src="${secretUrl}"></iframe>
      <form method="post" action="${secretUrl}"><button name="forget" value="${hash}">Forget</button></form>`);
    assert.doesNotMatch(await other.frames()[1].content(), /Pending transactions/);
    await other.getByRole('button').click();
    await other.waitForURL(secretUrl);
    assert.match(await other.content(), /Send JSON|web pages are refused/);
  }
  await other.close();
  const open = await (await fetch(rpcUrl)).text();
  assert.ok(!open.includes(hash) && !open.includes(secretUrl.slice(-32)));
  assert.match(await (await fetch(secretUrl)).text(), /Forget</);
}

function tokenTransfer() {
  const data = encodeFunctionData({ abi: erc20Abi, functionName: 'transfer', args: [HOLDER, 5n] });
  const fields = { to: `0x${'a2'.repeat(20)}`, data, chainId: 1, nonce: 0, gas: 60_000n, gasPrice: 1n };
  return privateKeyToAccount(`0x${'11'.repeat(32)}`).signTransaction(fields);
}

async function forgetsATransaction() {
  await rpc('eth_getBalance', `0x${'35'.repeat(20)}`);
  const hash = await rpc('eth_sendRawTransaction', JSON.parse(readFileSync(BODY, 'utf8')).rawTransaction);
  await shows('#pending li', new RegExp(`1 ETH.*Nonce 9.*${hash}`, 's'));
  const transfer = await rpc('eth_sendRawTransaction', await tokenTransfer());
  await shows('#pending li', new RegExp(`Token transfer.*To ${HOLDER}.*Token 0x(a2){20}.*${transfer}`, 's'));
  await shows('#cards', '3 calls');
  await fitsBothScreens('ready');
  await keepsOthersOut(hash);
  await page.locator('#pending:not(.moved) li', { hasText: hash }).getByRole('button', { name: 'Forget' }).click();
  await shows('#pending .warning', new RegExp(`${hash}.*cancels nothing`, 's'));
  assert.equal(await page.locator('#pending li').count(), 1);
  assert.ok(!(await (await fetch(rpcUrl)).text()).includes(hash));
}

async function saysWhatGoesWrong() {
  await tell('lose isolation');
  await shows('#warnings', 'no <i>credentials</i>');
  await tell('go offline');
  await shows('#state', /^Not ready.Neither party can be reached/);
  await shows('#cards', /Not responding.*Not responding/s);
  await page.evaluate(() => scrollTo(0, 0));
  await page.emulateMedia({ colorScheme: 'dark' });
  await fitsBothScreens('offline');
  assert.deepEqual(faults, []);
  await tell('end');
  await shows('#state', 'The gateway is not responding');
}

await becomesReadyWithoutTraffic();
await showsHoldings();
await forgetsATransaction();
await saysWhatGoesWrong();
await browser.close();
process.exit();
