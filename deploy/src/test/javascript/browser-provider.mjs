// In Chromium, prints each party's front page, and then the chain id and a balance that the provider reads from both.
// Arguments: the browser, the hash of the public key of the CA to trust, an address, and the parties' names.
// RELEASED may name the checkout of a release whose provider is used instead.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { chromium } from 'playwright-core';
import { browserBundle } from './wallets/lib/bundle.mjs';

const [executablePath, pin, address, ...parties] = process.argv.slice(2);
const released = process.env.RELEASED;
const source = `${released ? `${released}/client-lib/typescript/src` : '.'}/wallet/index.js`;
const site = createServer((_, response) => response.setHeader('Content-Type', 'text/html').end('<!doctype html>'));
await once(site.listen(0, '127.0.0.1'), 'listening');
const browser = await chromium.launch({ executablePath, args: [`--ignore-certificate-errors-spki-list=${pin}`] });
try {
  const page = await browser.newPage();
  page.setDefaultTimeout(0);
  for (const party of parties) {
    await page.goto(`https://${party}/`);
    console.log(await page.innerText('body'));
  }
  await page.goto(`http://127.0.0.1:${site.address().port}/`);
  await page.addScriptTag({ content: await browserBundle(`export * from '${source}';`) });
  const seen = await page.evaluate(
    async (given) => {
      const ethereum = await globalThis.library.connectProvider({ parties: given.parties });
      const balance = await ethereum.request({ method: 'eth_getBalance', params: [given.address, 'latest'] });
      return { chainId: await ethereum.request({ method: 'eth_chainId' }), balance };
    },
    { parties, address },
  );
  console.log(JSON.stringify(seen));
} finally {
  await browser.close();
  site.close();
}
