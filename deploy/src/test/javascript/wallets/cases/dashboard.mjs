// The dashboard and morphogen_getHoldings at real parties: balances are geth's, and the traffic does not follow from them.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import { decodeFunctionResult, erc20Abi, formatEther, parseEther } from 'viem';
import { expect } from '../lib/context.mjs';
import { deployEns } from '../lib/ens.mjs';
import { HOLDER, portfolioWorld } from '../lib/portfolio-world.mjs';
import { hex, listen, rpc, until } from '../lib/util.mjs';
import { addressOf, TOKENS } from '../lib/world.mjs';

const BROWSER = process.env.BROWSER_PATH ?? '/usr/bin/chromium';
const PICTURES = new URL('../../../../../target/dashboard/', import.meta.url);

/** Opens a dashboard in Chromium, which may request no other URL. */
async function openDashboard(c, url) {
  if (!existsSync(BROWSER)) throw new Error('needs chromium; BROWSER_PATH says where it is');
  const args = ['--no-sandbox', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'];
  const browser = await chromium.launch({ executablePath: BROWSER, args });
  c.atEnd(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 900, height: 1100 } });
  page.setDefaultTimeout(180_000);
  const urls = new Set();
  page.on('request', (request) => urls.add(request.url()));
  await page.goto(url);
  const shows = (selector, hasText) => page.locator(selector, { hasText }).waitFor();
  return {
    shows,
    text: (selector) => page.locator(selector).innerText(),
    /** Looks an address or name up, and waits for an outcome with these words. */
    lookUp: async (address, selector, words) => {
      await page.locator('#address').fill(address);
      await page.keyboard.press('Enter');
      await page.locator('#holdings :is(#answer, .bad)').waitFor();
      const found = await page.locator(`#holdings ${selector}`, { hasText: words }).count();
      expect(await page.locator('#holdings').innerText(), found, 1);
      expect('the requested URLs', [...urls], [url]);
    },
    picture: async (name) => {
      mkdirSync(PICTURES, { recursive: true });
      writeFileSync(new URL(`${name}.png`, PICTURES), await page.screenshot({ caret: 'initial' }));
    },
  };
}

/** Stands before party 1's coordinator. While frozen it passes no byte, and while stopped it takes no connection. */
async function doorToParty1(c) {
  const settings = readFileSync(c.stack.clientSettings, 'utf8');
  const [, port] = [...settings.matchAll(/127\.0\.0\.1:(\d+)/g)].at(-1);
  const ends = new Set();
  let state = 'running';
  const apply = (end) => end[{ running: 'resume', frozen: 'pause', stopped: 'destroy' }[state]]();
  const door = createServer((socket) => {
    const pair = [socket, connect(Number(port), '127.0.0.1')];
    pair.forEach((end, i) => {
      end.on('data', (data) => pair[1 - i].write(data)).on('error', () => {});
      ends.add(end.on('close', () => (ends.delete(end), pair[1 - i].destroy())));
    });
    pair.forEach(apply);
  });
  await new Promise((listening) => door.listen(0, '127.0.0.1', listening));
  const become = (next) => ((state = next), ends.forEach(apply));
  c.atEnd(() => (become('stopped'), door.close()));
  const clientSettings = join(mkdtempSync(join(c.stack.folder, 'door-')), 'client.yaml');
  const changed = settings.replace(`:${port}`, `:${door.address().port}`);
  writeFileSync(clientSettings, changed.replace(/connectTimeout: .*/, 'connectTimeout: 5s'));
  return { clientSettings, become };
}

export const alone = {
  async 'gateway-page-resolves-ens-names'(c) {
    let offchainRequests = 0;
    const server = createHttpServer((_, response) => (offchainRequests++, response.end()));
    const { url: offchain } = c.stopAtEnd(await listen(server));
    const { address } = await c.user();
    const gateway = await c.another();
    const { lookUp, picture } = await openDashboard(c, `${gateway.url}/`);
    await lookUp('holder.eth', '.bad', 'This chain has no ENS');

    await deployEns(c, address, offchain);
    await c.settled(gateway.url);
    const ether = formatEther(await c.viem(c.node).getBalance({ address }));
    await lookUp('Holder.ETH', '#answer', new RegExp(`${ether} ETH.*Holder.ETH: ${address.toLowerCase()}`, 's'));
    await picture('ens');
    await lookUp('empty.eth', '.bad', 'has no address');
    await lookUp('nobody.eth', '.bad', 'has no address');
    await lookUp('offchain.eth', '.bad', 'resolved off chain');
    expect('requests to the server of the name', offchainRequests, 0);
  },

  async 'gateway-page-outlasts-outages'(c) {
    const payee = addressOf(`payee at block ${await c.chain.head()}`);
    const payer = c.wallet(await c.user(), c.node);
    const pay = async () => c.chain.mineWith(await payer.sendTransaction({ to: payee, value: parseEther('1') }));
    const { clientSettings, become } = await doorToParty1(c);
    become('frozen');
    const gateway = await c.another({ clientSettings, maxAgeSeconds: 0, flags: ['--no-evm'] });
    const { shows, text, lookUp, picture } = await openDashboard(c, gateway.dashboardUrl);
    // Blocks come all the time: parties that have had none for a while say so, and the gateway is not ready.
    c.atEnd(c.chain.tick(1000));
    const recovers = async () => {
      become('running');
      const number = await c.chain.head();
      await until('the newest block', async () => Number(await rpc(gateway.url, 'eth_blockNumber')) >= number);
      await shows('#state', /^Ready/);
      await until('the end of the warnings', async () => !/Party 1/.test(await text('#warnings')));
    };
    await shows('#state', /^Not ready.*Party 1/);
    await lookUp(payee, '.failure', /Party 1/);
    await recovers();
    await shows('#holdings', 'ready again');

    for (const [paid, outage] of ['frozen', 'stopped'].entries()) {
      await lookUp(payee, '#answer', new RegExp(`^\\s*${paid} ETH`));
      become(outage);
      await pay();
      await shows('#state', /^Not ready.Party 1 cannot be reached/);
      await shows('#answer.old', 'not ready');
      await until('the outage alone', async () => !/recognise/.test(await text('#warnings')));
      await picture(outage);
      await lookUp(payee, ':is(#answer.old, .failure)', /./);
      await recovers();
      await shows('#holdings', /there is a block|ready again/);
    }

    await lookUp(payee, '#answer', /^\s*2 ETH/);
    c.atEnd(() => process.kill(gateway.pid, 'SIGCONT'));
    process.kill(gateway.pid, 'SIGSTOP');
    await shows('#state', /Waiting for the gateway|has not answered/);
    await shows('#answer.old', 'not ready');
    process.kill(gateway.pid, 'SIGCONT');
    await recovers();
    await gateway.stop();
    await shows('#state', 'not responding');
    c.stopAtEnd(await gateway.again());
    await shows('#state', 'changes with each start');
    await recovers();
    await lookUp(payee, '#answer', /^\s*2 ETH/);
  },

  async holdings(c) {
    const { url } = await c.another({ publicContracts: [...TOKENS, c.router] });
    await c.settled(url);
    const view = (address, functionName, ...args) =>
      c.viem(c.node).readContract({ address, abi: erc20Abi, functionName, args });
    const tokens = [];
    for (const address of TOKENS.toSorted()) {
      const balance = hex(await view(address, 'balanceOf', HOLDER));
      tokens.push({ address, symbol: await view(address, 'symbol'), decimals: '0x12', balance });
    }

    expect('the holdings', await rpc(url, 'morphogen_getHoldings', HOLDER), {
      balance: await rpc(c.node, 'eth_getBalance', HOLDER, 'latest'),
      tokenCount: hex(TOKENS.length),
      tokens: tokens.filter(({ balance }) => balance !== '0x0'),
    });
  },

  async 'gateway-dashboard'(c) {
    const { Checker, tokens, list, balances } = portfolioWorld(c);
    const gateway = await c.another({ publicContracts: list });
    await c.settled(gateway.url);
    const url = gateway.dashboardUrl;
    /** @type {(address: string, isRepeated?: boolean) => Promise<{ page: string, waves: number }>} */
    const lookUp = async (address, isRepeated = false) => {
      const before = await gateway.waves();
      const form = { method: 'POST', headers: { origin: gateway.url }, body: new URLSearchParams({ address }) };
      const page = (await (await fetch(url, form)).text()).replaceAll(',', '');
      // A cached address is answered before its burst begins.
      await until('the burst', async () => isRepeated || (await gateway.waves()) > before);
      return { page, waves: (await gateway.waves()) - before };
    };

    // The first lookup also reads the tokens' symbols.
    await lookUp(addressOf('first stranger'));
    const { page, waves } = await lookUp(HOLDER);
    expect('waves for an empty address', (await lookUp(addressOf('second stranger'))).waves, waves);
    expect('waves for the same address again', (await lookUp(HOLDER, true)).waves, 0);
    await rpc(gateway.url, 'eth_call', balances(addressOf('own account')), 'latest');
    expect('waves for an address that the wallet has read', (await lookUp(addressOf('own account'))).waves, waves);

    const data = await rpc(c.node, 'eth_call', balances(HOLDER), 'latest');
    const held = decodeFunctionResult({ abi: Checker.abi, functionName: 'balances', data });
    const rows = [...page.matchAll(/<span><data value="([\d.]+)".*?<code>(\w+)/g)];
    const shown = new Map(rows.map(([, amount, token]) => [token, amount]));
    expect(
      'tokens',
      tokens.map((token) => shown.get(token.toLowerCase()) ?? '0'),
      held.map((units) => formatEther(units)),
    );
    const wei = BigInt(await rpc(c.node, 'eth_getBalance', HOLDER, 'latest'));
    expect('ether', /"amount"><data value="(\S+)"/.exec(page)?.[1], formatEther(wei));
    expect('parties and data', /Party 0<.*127\.0\.0\.1.*Party 1<.*\d MB down/s.test(page), true);
  },
};
