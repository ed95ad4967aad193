// Keeps a page open that updates itself. Each line of input is a picture's name and a regular expression. Once the title and the
// text match that, it takes the pictures for a desktop and a phone, and prints what it sees.
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';

const [url, folder, browserPath] = process.argv.slice(2);
const DESKTOP = { width: 1200, height: 900 };
const browser = await chromium.launch({ executablePath: browserPath, args: ['--no-proxy-server'] });
const page = await browser.newPage({ viewport: DESKTOP, ignoreHTTPSErrors: true });
const errors = [];
page.on('request', (request) => new URL(request.url()).origin === new URL(url).origin || errors.push(request.url()));
page.on('console', (message) => message.text().includes('Content Security Policy') && errors.push(message.text()));
page.on('pageerror', (error) => errors.push(String(error)));
await page.goto(url);
page.on('load', () => errors.push('the page was loaded again'));

for await (const line of createInterface({ input: process.stdin })) {
  const [, name, wanted] = /^(\S+) (.*)$/.exec(line);
  await page.waitForFunction(
    (text) => new RegExp(text, 's').test(`${document.title}\n${document.body.innerText}`),
    wanted,
    {
      polling: 200,
      timeout: 300_000,
    },
  );
  const seenAt = Date.now();
  const text = await page.locator('body').innerText();
  await page.screenshot({ path: `${folder}/${name}.png`, fullPage: true });
  await page.setViewportSize({ width: 360, height: 780 });
  await page.screenshot({ path: `${folder}/${name}-phone.png`, fullPage: true });
  const fitsPhone = await page.evaluate(() =>
    [document.documentElement, ...document.querySelectorAll('pre')].every(
      (part) => part.scrollWidth <= part.clientWidth,
    ),
  );
  await page.setViewportSize(DESKTOP);
  console.log(JSON.stringify({ text, seenAt, fitsPhone, errors }));
}
await browser.close();
