// Has the demo's page open while party 1 is frozen, thawed and ended. Fails unless the page says so, and recovers.
//
//   node demo-outages.mjs PAGE_URL FOLDER_FOR_PICTURES BROWSER COORDINATOR_PID OTHER_PID...
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

const [url, folder, executablePath, coordinator, ...others] = process.argv.slice(2);
const ROUND = '0x3282791d6fd713f1e94f4bfd565eaa78b3a0599d';
const EMPTY = '0x00c40fe2095423509b9fd9b754323158af2310f3';
const args = ['--no-sandbox', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'];
const browser = await chromium.launch({ executablePath, args });
const page = await browser.newPage({ viewport: { width: 900, height: 560 }, colorScheme: 'light' });
page.setDefaultTimeout(120_000);
/** @type {string[]} */
const requested = [];
page.on('request', (request) => requested.push(request.url()));

/**
 * @param {NodeJS.Signals} name
 * @param {string[]} pids
 */
function signal(name, pids = [coordinator, ...others]) {
  pids.forEach((pid) => process.kill(Number(pid), name));
}

/** @param {string} address */
async function ask(address) {
  await page.fill('#address', address);
  await page.keyboard.press('Enter');
}

/**
 * @param {string} selector
 * @param {RegExp} hasText
 * @param {string} [picture]
 */
async function shows(selector, hasText, picture) {
  await page.locator(selector, { hasText }).waitFor();
  if (picture !== undefined) {
    await page.screenshot({ path: `${folder}/${picture}.png`, fullPage: true });
  }
}

try {
  signal('SIGSTOP');
  await page.goto(url);
  await ask(ROUND);
  await shows('.amount', /Waiting|No answer/, 'waiting');
  await shows('#head', /^Party 1/);
  await shows('#answer', /^No answer.*Party 1/, 'frozen-before');
  signal('SIGCONT');
  await shows('.amount', /^1,337 ETH$/, 'recovered');

  signal('SIGSTOP');
  await shows('#head', /^Party 1/);
  await shows('.old #age', /may be out of date/, 'frozen-while-open');
  await ask(EMPTY);
  await shows('#answer', /^No answer.*Party 1/);
  signal('SIGCONT');
  await shows('.amount', /^0 ETH$/);

  // The nodes go on answering, for an old block.
  signal('SIGSTOP', [coordinator]);
  await shows('#head', /^(Party 1|A party lags)/, 'coordinator-frozen');
  signal('SIGCONT');
  await shows('#head', /^Both parties answer/);
  await page.getByRole('button', { name: 'somebody’s tokens' }).click();
  await shows('.amount', /^[\d,]+ tokens$/);
  await shows('.old #age', /The chain has moved on/, 'old');
} finally {
  signal('SIGCONT');
}
signal('SIGKILL');
await shows('#head', /^Party 1/, 'stopped');
assert.doesNotMatch([page.url(), ...requested].join(' '), new RegExp(`${ROUND.slice(2)}|${EMPTY.slice(2)}`));
await browser.close();
