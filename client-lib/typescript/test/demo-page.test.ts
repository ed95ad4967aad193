// The demo's page in Chromium, while a party or the demo fails. The page's clock is moved on to its time limits.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename } from 'node:path';
import { after, before, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildSync } from 'esbuild';
import { type Browser, chromium, type Page } from 'playwright-core';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';
import { type State, Switch } from './party/switch.js';

const BROWSER = process.env.BROWSER_PATH ?? '/usr/bin/chromium';
const skip = !existsSync(BROWSER) && !process.env.CI && 'needs chromium; BROWSER_PATH says where it is';

const [RICH, POOR, HOLDER, CONTRACT] = ['a1', 'b2', 'c3', 'd4'].map((byte) => byte.repeat(20));
const SLOT = '05'.repeat(32);
const STATE = new FakeState(Random.printed(), 0, [
  [RICH, { balance: 1337n * 10n ** 18n, nonce: 0, code: '', slots: new Map() }],
  [POOR, { balance: 10n ** 17n, nonce: 0, code: '', slots: new Map() }],
  [CONTRACT, { balance: 0n, nonce: 1, code: '', slots: new Map([[SLOT, 5700n * 10n ** 15n]]) }],
]);
const { parties } = new TwoParties(STATE);
const newest = (): number => STATE.block.number + STATE.headers.length - 1;

const FILES = buildSync({
  entryPoints: ['page/page.ts', 'page/index.html', 'page/style.css'],
  bundle: true,
  format: 'esm',
  loader: { '.html': 'copy' },
  outdir: 'build/page',
  write: false,
}).outputFiles;
const TYPES: Record<string, string> = { html: 'text/html', css: 'text/css', js: 'text/javascript' };

const STEP_MILLIS = 20;
const FAST_STEPS = 40;
const MAX_STEPS = 3000;

let browser: Browser;
before(async () => {
  if (!skip) {
    const args = ['--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'];
    browser = await chromium.launch({ executablePath: BROWSER, args });
  }
});
after(() => browser?.close());

/** A page, the demo's server, and switches in front of that and of party 1's coordinator. */
class Visit {
  /** What the demo's server was asked for. */
  readonly paths: string[] = [];
  blocksAhead = 0;
  page!: Page;
  demo!: Switch;
  party!: Switch;

  static async prepare(t: TestContext, javaScriptEnabled = true): Promise<Visit> {
    const visit = new Visit();
    const server = createServer(({ url }, response) => {
      visit.paths.push(url!);
      const file = FILES.find(({ path }) => url === `/${basename(path)}`);
      response.setHeader('content-type', TYPES[url!.split('.').at(-1)!] ?? 'text/plain');
      response.end(file?.contents ?? visit.answer(url!));
    });
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    t.after(() => server.close().closeAllConnections());
    visit.demo = await Switch.before(t, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    visit.party = await Switch.before(t, parties[1].url);
    parties.forEach((party) => (party.behaviour.replicas = 1));
    visit.page = await browser.newPage({ javaScriptEnabled, viewport: { width: 900, height: 900 } });
    visit.page.setDefaultTimeout(0);
    t.after(() => visit.page.close());
    return visit;
  }

  async open(): Promise<void> {
    await this.page.clock.install();
    await this.page.goto(`${this.demo.url}/index.html`);
  }

  /** Freezes, stops or restores all processes of party 1. */
  setParty(state: State): void {
    this.party.state = state;
    parties[1].behaviour.ignores = () => state === 'frozen';
    parties[1].behaviour.refuse = () => (state === 'stopped' ? 'UNAVAILABLE' : undefined);
  }

  async ask(text: string): Promise<void> {
    await this.page.fill('#address', text);
    await this.page.keyboard.press('Enter');
  }

  async text(selector: string): Promise<string> {
    return (await this.page.locator(selector).allInnerTexts()).join('');
  }

  /** Waits until an element has a text, while the page's time runs fast. */
  async shows(selector: string, text: RegExp | string): Promise<void> {
    for (let step = 0; ; step++) {
      const shown = await this.text(selector);
      if (typeof text === 'string' ? shown === text : text.test(shown)) {
        return;
      }
      assert.ok(step < MAX_STEPS, `${selector} shows "${shown}", not ${text}`);
      await sleep(STEP_MILLIS);
      // In the end time runs as usual, so that a slow machine ends a lookup within the page's limit too.
      await this.page.clock.fastForward(step < FAST_STEPS ? 1000 : 0);
    }
  }

  async answers(): Promise<void> {
    await this.shows('#head', `Both parties answer for block ${newest()}.`);
  }

  isOld(): Promise<boolean> {
    return this.page.locator('.old .amount').isVisible();
  }

  private answer(path: string): string {
    const demo = {
      parties: [[parties[0].url], [this.party.url]],
      liar: [this.party.url],
      names: [{ name: 'a rich account', address: `0x${RICH}` }],
      token: { contract: `0x${CONTRACT}`, holder: `0x${HOLDER}`, slot: `0x${SLOT}`, decimals: 18 },
    };
    const answers: Record<string, string> = {
      '/demo.json': JSON.stringify(demo),
      '/head': `${newest() + this.blocksAhead}`,
    };
    return answers[path] ?? `0x${STATE.block.stateRoot}`;
  }
}

function assertNoAddressInUrls({ page, paths }: Visit): void {
  assert.doesNotMatch([page.url(), ...paths].join(' '), new RegExp(`${RICH}|${POOR}|\\?`));
}

for (const state of ['frozen', 'stopped'] as const) {
  test(`a party is ${state} before the page opens, and again while it is open`, { skip }, async (t) => {
    const visit = await Visit.prepare(t);
    visit.setParty(state);
    await visit.open();
    await visit.ask(`0x${RICH}`);
    await visit.shows('#head', /^Party 1.*keeps trying/);
    await visit.shows('#answer', /^No answer\s*Party 1/);

    visit.setParty('running');
    await visit.shows('.amount', '1,337 ETH');
    await visit.answers();

    visit.setParty(state);
    await visit.shows('#head', /^Party 1.*keeps trying/);
    await visit.shows('#age', /^Read .* ago\. It may be out of date\.$/);
    assert.ok(await visit.isOld());

    visit.setParty('running');
    await visit.answers();
    assertNoAddressInUrls(visit);
  });
}

test('a question that frozen nodes leave open has no earlier answer below it', { skip }, async (t) => {
  const visit = await Visit.prepare(t);
  await visit.open();
  await visit.ask(`0x${RICH}`);
  await visit.shows('.amount', '1,337 ETH');

  parties[0].behaviour.ignores = () => true;
  await visit.ask(`0x${POOR}`);
  assert.match(await visit.text('#result'), /^(Waiting|No answer)/);
  assert.ok(await visit.page.isHidden('#explanation'));
  await visit.shows('#answer', /^No answer\s*Party 0/);
  await visit.shows('#head', /^Party 0/);

  delete parties[0].behaviour.ignores;
  await visit.shows('#answer', new RegExp(`^0.1 ETH\\s*Of 0x${POOR}`));
});

test('an answer ages with the chain, and none comes from a party that lags', { skip }, async (t) => {
  const visit = await Visit.prepare(t);
  await visit.open();
  await visit.ask(`0x${RICH}`);
  await visit.shows('.amount', '1,337 ETH');

  visit.blocksAhead = 1;
  await visit.shows('#head', /^A party lags/);
  assert.ok(await visit.isOld());

  STATE.mine(1);
  visit.blocksAhead = 0;
  await visit.shows('.old #age', new RegExp(`The chain has moved on to block ${newest()}`));

  visit.blocksAhead = 94;
  await visit.ask(`0x${RICH}`);
  await visit.shows('#answer', /^No answer\s*A party lags/);
});

test('the page tells when the demo does not answer', { skip }, async (t) => {
  const visit = await Visit.prepare(t);
  await visit.open();
  await visit.answers();

  visit.demo.state = 'frozen';
  await visit.shows('#head', /^The demo.* does not answer/);

  visit.demo.state = 'running';
  await visit.answers();
});

test('tokens have their decimals and their holder, and a mistake has nothing but its name', { skip }, async (t) => {
  const visit = await Visit.prepare(t);
  const { page } = visit;
  await visit.open();
  await visit.shows('#examples', /tokens/);

  await page.getByRole('button', { name: 'somebody’s tokens' }).press('Enter');
  await visit.shows('.amount', '5.7 tokens');
  assert.equal(await page.inputValue('#address'), `0x${HOLDER}`);
  assert.equal(await visit.text(':focus'), 'somebody’s tokens');

  await page.fill('#address', 'hello');
  assert.equal(await visit.text('#result'), '');
  await page.keyboard.press('Enter');
  assert.match(await visit.text('#result'), /^Not an address\s*An address is 0x and 40 hex digits\.\s*$/);
  assert.ok(await page.isHidden('#explanation'));
});

test('a corrupted answer is not asked for again', { skip }, async (t) => {
  const visit = await Visit.prepare(t);
  await visit.open();
  parties[1].behaviour.lie = (_table, _way, rows) => rows.forEach((byte, i) => (rows[i] = byte ^ 1));
  await visit.ask(`0x${RICH}`);
  await visit.shows('.amount', 'Caught');
  await visit.shows('#head', /do not match/);

  delete parties[1].behaviour.lie;
  await visit.answers();
  assert.equal(await visit.text('.amount'), 'Caught');
});

test('without its script, the form sends nothing', { skip }, async (t) => {
  const visit = await Visit.prepare(t, false);
  await visit.page.goto(`${visit.demo.url}/index.html`);

  await visit.ask(`0x${RICH}`);
  await visit.page.getByRole('button', { name: 'Ask' }).click();

  assert.equal(await visit.page.inputValue('#address'), `0x${RICH}`);
  assert.match(await visit.text('#head'), /needs its script/);
  assertNoAddressInUrls(visit);
});
