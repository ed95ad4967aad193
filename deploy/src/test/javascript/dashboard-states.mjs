// Lets parties and gateway fail under an open dashboard, for DashboardBrowserTest, which answers each line that this
// prints. Arguments: the browser, and a folder for pictures. The page's clock moves only when this script says so.
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';
import { privateKeyToAccount } from 'viem/accounts';

const [executablePath, pictures] = process.argv.slice(2);
const HOLDER = `0x${'a11ce'.padStart(40, '0')}`;
const STRANGER = `0x${'b0'.repeat(20)}`;
const replies = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

/** @param {string} line */
async function tell(line) {
  console.log(line);
  return (await replies.next()).value;
}

const args = ['--no-sandbox', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'];
const [secretUrl, browser] = await Promise.all([tell('http://localhost'), chromium.launch({ executablePath, args })]);
const rpcUrl = new URL(secretUrl).origin;
const faults = [];

/** @param {import('playwright-core').BrowserContextOptions} options */
async function open(options) {
  const opened = await browser.newPage({ viewport: { width: 900, height: 1100 }, ...options });
  opened.setDefaultTimeout(120_000);
  opened.on('request', (request) => request.url().replace('#lookup', '') === secretUrl || faults.push(request.url()));
  opened.on('pageerror', (error) => faults.push(String(error)));
  return opened;
}

const page = await open({});
await page.addInitScript(() => {
  const [later, every] = [setTimeout, setInterval];
  let now = Date.now();
  let limits = [];
  window.setTimeout = (run, millis) => later(run, millis / 20);
  window.setInterval = (run, millis) => every(run, millis / 20);
  Date.now = () => now;
  AbortSignal.timeout = (millis) => {
    const controller = new AbortController();
    limits.push({ controller, end: now + millis });
    return controller.signal;
  };
  window.pass = (millis) => {
    now += millis;
    limits.filter(({ end }) => end <= now).forEach(({ controller }) => controller.abort());
    limits = limits.filter(({ end }) => end > now);
  };
});

/** @type {(seconds: number) => Promise<void>} */
const pass = (seconds) => page.evaluate((millis) => window.pass(millis), seconds * 1000);
/** @type {(selector: string, hasText: string | RegExp) => Promise<void>} */
const shows = (selector, hasText) => page.locator(selector, { hasText }).waitFor();
/** @type {(name: string) => Promise<unknown>} */
const picture = (name) => page.screenshot({ path: `${pictures}/${name}.png`, caret: 'initial' });

/** @type {(address: string, on?: typeof page) => Promise<void>} */
async function submit(address, on = page) {
  await on.locator('#address').fill(address);
  await on.keyboard.press('Enter');
}

/**
 * Keeps the page's requests of one method from the gateway. Waits for the first, and returns what lets them pass.
 *
 * @param {string} method
 * @param {() => Promise<void>} cause
 */
async function hold(method, cause = async () => {}) {
  const held = [];
  let arrived;
  const first = new Promise((resolve) => (arrived = resolve));
  await page.route(secretUrl, (route) =>
    route.request().method() === method ? arrived(held.push(route)) : route.continue(),
  );
  await cause();
  await first;
  return async () => {
    await Promise.allSettled(held.map((route) => route.continue()));
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  };
}

async function opensWhileThePartiesAreAway() {
  await page.goto(secretUrl);
  await shows('#state', /^Not ready.*Away/);
  await submit(HOLDER);
  await shows('#holdings .failure', /The lookup failed at .* UTC.*Away/);
  await picture('failed');
  await tell('connect');
  await shows('#state', /^Ready/);
  await shows('#holdings', 'ready again');
}

async function answersWhatTheFieldHas() {
  const release = await hold('POST', () => submit(HOLDER));
  await shows('#holdings', 'Waiting for both parties');
  await submit(STRANGER);
  await release();
  await shows('#answer', new RegExp(`0 ETH.*${STRANGER}`, 's'));
  await page.locator('#address').fill('0x');
  assert.equal(await page.locator('#holdings').innerText(), '');
}

async function agesAnAnswer() {
  await submit(HOLDER);
  await shows('#answer.fresh', /4.25 ETH\s+At block 1, \d+ \w+ old/);
  await picture('fresh');
  await pass(61);
  await shows('#answer.old', 'it may have changed');
}

async function marksTheBalanceOfAFrozenParty() {
  await tell('freeze party 1 and pay');
  await shows('#cards', 'At block 2');
  await submit(HOLDER);
  await shows('#answer.old', /4.25 ETH\s+At block 1,.*there is a block 2/);
  await picture('frozen');
  await tell('notice the outage');
  await shows('#state', /^Not ready.Party 1 cannot be reached/);
  await shows('#answer.old', 'the gateway is not ready');
  await picture('outage');
  await tell('connect');
  await shows('#cards', 'Id 1, block 2');
  await shows('#answer.old', 'there is a block 2');
  await submit(HOLDER);
  await shows('#answer.fresh', /5 ETH\s+At block 2,/);
  assert.equal(await page.locator('#warnings').innerText(), '');
}

async function outlastsAFrozenGateway() {
  let release = await hold('GET');
  await pass(7);
  await shows('#state', 'Waiting for the gateway');
  await shows('#answer.old', 'the gateway is not ready');
  await pass(4);
  await shows('#state', 'has not answered within 10 s');
  await release();
  await shows('#answer.old', 'was not ready meanwhile');

  release = await hold('POST', () => submit(HOLDER));
  await pass(Number(await page.locator('#lookup').getAttribute('data-timeout')) / 1000);
  await shows('#holdings', /has not answered within|ready again/);
  await release();
}

async function forgetsOneTransactionForTwoClicks() {
  const sender = privateKeyToAccount(`0x${'11'.repeat(32)}`);
  for (const nonce of [0, 1, 2]) {
    const raw = await sender.signTransaction({
      to: STRANGER,
      value: 1n,
      chainId: 1,
      nonce,
      gas: 21_000n,
      gasPrice: 1n,
    });
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_sendRawTransaction', params: [raw] });
    await fetch(rpcUrl, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
  }
  await shows('#pending li', 'Nonce 2');
  await pass(1);
  const { x, y } = await page.locator('#pending button').first().boundingBox();
  await page.mouse.click(x + 5, y + 5);
  await shows('#pending .warning', 'is forgotten');
  await pass(0.18);
  await page.mouse.click(x + 5, y + 5);

  const last = await page.locator('#pending button').last().elementHandle();
  await last.focus();
  await tell('mine');
  await shows('#pending li', 'Nonce 2, sent 1 block ago');
  assert.equal(await page.locator('#pending li').count(), 2);
  assert.ok(await last.evaluate((button) => button === document.activeElement), 'the focus stays');
}

async function needsNoScript() {
  const plain = await open({ javaScriptEnabled: false });
  await plain.goto(secretUrl);
  await submit(HOLDER, plain);
  await plain.locator('#answer').waitFor();
  assert.match(await plain.locator('body').innerText(), /stays as it was at .* UTC.*5 ETH\s+At block 3, dated .* UTC/s);
  await plain.close();
}

async function showsEtherWithoutHeaders() {
  await tell('withhold headers');
  await shows('#cards', 'Id 1, block 4');
  await submit(HOLDER);
  await shows('#answer', /5 ETH\s+At block 4, read 0 s ago.*Tokens need block headers/s);
}

async function outlastsTheGateway() {
  await tell('end');
  await shows('#state', 'The gateway is not responding');
  await shows('#answer.old', 'the gateway is not ready');
  await tell('start again');
  await shows('#state', /^Ready.*changes with each start/);
  await shows('#answer.old', '5 ETH');
  assert.doesNotMatch(await page.locator('main').innerText(), /Nonce|\d calls/);
  await picture('restarted');
}

await opensWhileThePartiesAreAway();
await answersWhatTheFieldHas();
await agesAnAnswer();
await marksTheBalanceOfAFrozenParty();
await outlastsAFrozenGateway();
await forgetsOneTransactionForTwoClicks();
await needsNoScript();
await showsEtherWithoutHeaders();
await outlastsTheGateway();
assert.deepEqual(faults, []);
await browser.close();
process.exit();
