// Uses the demo's page as people do, and compares what it shows with what the Ethereum node says. Arguments: the page's address,
// the node's address, a folder for pictures, and the browser. Prints one JSON object.
import { createRequire } from 'node:module';
import { chromium } from 'playwright-core';

// The same library outside of a browser, as its own tests have built it.
const LIBRARY = new URL('../../../../client-lib/typescript/', import.meta.url);
const { connect } = await import(new URL('build/src/index.js', LIBRARY));
const { WebSocket } = createRequire(new URL('package.json', LIBRARY))('ws');

const [url, node, folder, browserPath] = process.argv.slice(2);
const STRANGER = '0x00000000000000000000000000000000000ace77';
const browser = await chromium.launch({ executablePath: browserPath, args: ['--no-sandbox'] });
const page = await browser.newPage({ viewport: { width: 900, height: 1200 }, colorScheme: 'light' });
const elsewhere = [];
const errors = [];
page.on('request', (request) => new URL(request.url()).hostname === '127.0.0.1' || request.url().startsWith('data:') || elsewhere.push(request.url()));
page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
page.on('pageerror', (error) => errors.push(String(error)));

async function rpc(method, ...params) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  const answer = await (await fetch(node, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json();
  if (answer.error) throw new Error(`${method}: ${answer.error.message}`);
  return answer.result;
}

const ether = (wei) => {
  const fraction = (wei % 10n ** 18n).toString().padStart(18, '0').replace(/0+$/, '');
  return `${(wei / 10n ** 18n).toLocaleString('en')}${fraction && `.${fraction}`} ETH`;
};

/** Waits until both parties answer for the node's newest block. */
async function reachHead() {
  const block = Number(await rpc('eth_blockNumber'));
  await page.waitForFunction((text) => document.querySelector('#head').textContent.includes(text), `answer for block ${block}.`, { timeout: 60_000 });
}

/** Asks by pressing keys in the field, and returns the headline of the answer. */
async function ask(address) {
  await page.locator('#address').fill(address);
  await page.keyboard.press('Enter');
  return answer();
}

async function answer() {
  await page.waitForFunction(() => !/^(Waiting|No answer|$)/.test(document.querySelector('#answer').textContent), null, { timeout: 60_000 });
  return page.locator('.amount').innerText();
}

const shown = [];
async function compare(what, found, expected) {
  shown.push({ what, found, expected, steps: await page.locator('#steps li').count() });
}

/** Pays a stranger in a new block, and has the page show it. */
async function pay(from, wei) {
  await rpc('eth_sendTransaction', { from, to: STRANGER, value: `0x${wei.toString(16)}` });
  await rpc('evm_mine');
  await reachHead();
  const balance = BigInt(await rpc('eth_getBalance', STRANGER, 'latest'));
  await compare(`paid ${wei}`, await ask(STRANGER), ether(balance));
}

await page.goto(url);
await reachHead();
const { parties, names, token } = await (await fetch(`${url}/demo.json`)).json();
await ask(names[0].name);
const sent = await page.locator('#sent figcaption').allInnerTexts();
await compare('absent', await ask(STRANGER), 'No such account');
for (const { name, address } of names) {
  const balance = BigInt(await rpc('eth_getBalance', address, 'latest'));
  const isThere = !name.includes('is not in the genesis');
  await compare(name, await ask(name), isThere ? ether(balance) : 'No such account');
}
await page.getByRole('button', { name: 'somebody’s tokens' }).click();
const tokens = BigInt(await rpc('eth_getStorageAt', token.contract, token.slot, 'latest'));
await compare('tokens', await answer(), `${tokens.toLocaleString('en')} tokens`);
await page.screenshot({ path: `${folder}/tokens.png`, fullPage: true });

const client = await connect({
  parties,
  maxAgeSeconds: 0,
  webSocket: WebSocket,
  headers: async (number, hash) => (await fetch(`${url}/header/${number}/${hash}`)).text(),
});
const rich = await client.account(names[0].address);
await compare('in Node.js', ether(rich.balance), ether(BigInt(await rpc('eth_getBalance', names[0].address, 'latest'))));
const [slot] = (await client.storage(token.contract, [token.slot])).storageProof;
await compare('tokens in Node.js', `${slot.value}`, `${tokens}`);
await compare('absent in Node.js', `${(await client.account(STRANGER)).balance}`, '0');
// How long a question takes, and how much of that the client itself works.
const times = [];
for (let i = 0; i < 15; i++) {
  const [begin, work] = [performance.now(), process.cpuUsage()];
  await client.account(names[i % 2].address);
  const { user, system } = process.cpuUsage(work);
  times.push({ millis: performance.now() - begin, own: (user + system) / 1000 });
}
times.sort((one, other) => one.own - other.own);
client.close();

const before = await rpc('evm_snapshot');
await pay(names[0].address, 10n ** 18n);
await rpc('evm_revert', before);
await rpc('evm_mine');
await pay(names[0].address, 25n * 10n ** 17n);

await page.locator('#lie').check();
const caught = await ask(names[0].address);
await page.screenshot({ path: `${folder}/caught.png`, fullPage: true });
await page.locator('#lie').uncheck();
await compare('after the lie', await ask(names[1].address), ether(BigInt(await rpc('eth_getBalance', names[1].address, 'latest'))));

await page.emulateMedia({ colorScheme: 'dark' });
await page.setViewportSize({ width: 390, height: 844 });
// This answer has a whole address in it.
await page.getByRole('button', { name: 'somebody’s tokens' }).click();
await answer();
await page.screenshot({ path: `${folder}/phone.png`, fullPage: true });
const phoneFits = await page.evaluate(() => document.documentElement.scrollWidth <= window.innerWidth);

console.log(JSON.stringify({ shown, sent, caught, phoneFits, elsewhere, errors, time: times[7] }));
await browser.close();
