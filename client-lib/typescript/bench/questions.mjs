// Asks two parties for accounts, one after another, in a new page of a browser, or without a browser in this process.
// Tells how long each answer took, and how much of that the client paused on purpose and worked.
//
// Arguments: the URL of a coordinator of each party, and the accounts' addresses. Prints one JSON object.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';
import { chromium } from 'playwright-core';
import { WebSocket } from 'ws';

const BROWSER = process.env.BROWSER_PATH ?? '/usr/bin/chromium';
/** People look at a page before they ask. By then the browser has started, and the library has made its code fast. */
const LOOKING_MILLIS = 2000;

const [zero, one, ...addresses] = process.argv.slice(2);
const parties = [[zero], [one]];

const { outputFiles } = await build({
  entryPoints: [fileURLToPath(new URL('../src/index.ts', import.meta.url))],
  bundle: true,
  minify: true,
  globalName: 'library',
  write: false,
});
const library = outputFiles[0].text;

/** Connects, and notes the client's pauses: they are the only timers that end while it waits for an answer. */
async function connect(settings) {
  const { setTimeout } = globalThis;
  globalThis.setTimeout = (task, millis) => {
    const begin = performance.now();
    const end = () => {
      globalThis.pausedMillis += performance.now() - begin;
      task();
    };
    return setTimeout(end, millis);
  };
  globalThis.client = await globalThis.library.connect(settings);
}

async function ask(address) {
  globalThis.pausedMillis = 0;
  const begin = performance.now();
  const { balance } = await globalThis.client.account(address);
  return { balance: `${balance}`, millis: performance.now() - begin, pausedMillis: globalThis.pausedMillis };
}

function wait(millis) {
  return new Promise((resolve) => setTimeout(resolve, millis));
}

/**
 * Asks for all accounts. `workedMillis` tells how much processor time was used so far. Some of it goes into measuring,
 * which is not the client's work: as much as for a task that only waits.
 */
async function askAll(workedMillis, run) {
  await wait(LOOKING_MILLIS);
  const measured = async (task, argument) => {
    const before = await workedMillis();
    const result = await run(task, argument);
    return { ...result, workedMillis: (await workedMillis()) - before };
  };
  const idle = [await measured(wait, 50), await measured(wait, 50), await measured(wait, 50)];
  const measuring = Math.min(...idle.map(({ workedMillis }) => workedMillis));
  const answers = [];
  for (const address of addresses) {
    const answer = await measured(ask, address);
    answers.push({ ...answer, workedMillis: answer.workedMillis - measuring });
  }
  return answers;
}

async function inBrowser() {
  const browser = await chromium.launch({ executablePath: BROWSER, args: ['--no-sandbox'] });
  try {
    const page = await browser.newPage();
    await page.addScriptTag({ content: library });
    await page.evaluate(connect, { parties, maxAgeSeconds: 0 });
    const devtools = await page.context().newCDPSession(page);
    await devtools.send('Performance.enable');
    // The thread that runs the page's code.
    const workedMillis = async () => {
      const { metrics } = await devtools.send('Performance.getMetrics');
      return 1000 * metrics.find(({ name }) => name === 'ThreadTime').value;
    };
    const answers = await askAll(workedMillis, (task, argument) => page.evaluate(task, argument));
    return { where: `Chromium ${browser.version()}`, answers };
  } finally {
    await browser.close();
  }
}

async function inNode() {
  runInThisContext(library);
  await connect({ parties, maxAgeSeconds: 0, webSocket: WebSocket });
  const workedMillis = () => process.cpuUsage().user / 1000 + process.cpuUsage().system / 1000;
  const answers = await askAll(workedMillis, (task, argument) => task(argument));
  globalThis.client.close();
  return { where: `Node.js ${process.version}`, answers };
}

console.log(JSON.stringify(await (existsSync(BROWSER) ? inBrowser() : inNode())));
