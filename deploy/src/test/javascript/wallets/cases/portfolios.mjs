// Public contracts and portfolios: what is read in the clear, what it spares, and that the values are geth's.
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { chromium } from 'playwright-core';
import { createPublicClient, decodeFunctionResult, erc20Abi, http } from 'viem';
import { browserBundle } from '../lib/bundle.mjs';
import { expect } from '../lib/context.mjs';
import { openMetaMask } from '../lib/metamask.mjs';
import { callOf, GUESSED, HOLDER, portfolioWorld, sent } from '../lib/portfolio-world.mjs';
import { accountOf, listen, require, rpc } from '../lib/util.mjs';
import { chainAt, MULTICALL } from '../lib/world.mjs';

const BROWSER = process.env.BROWSER_PATH ?? '/usr/bin/chromium';
/** MetaMask adds its own stablecoin whatever the balance is. */
const MUSD = '0xaca92e438df0b2401ff60da7e4337b687a2435da';
/** Reads the holder's balance, and unless that is zero, the slot that it names. */
const CHECKPOINTS_CODE = '0x6004355f5260405f20548015601057545b5f5260205ff3';

/** Starts an endpoint with the list, whose plain reads are recorded. */
async function recorded(c, publicContracts, lies = {}) {
  const parties = await c.parties({ ReadPlain: () => {}, ...lies });
  const endpoint = await c.another({ ...parties.options, publicContracts });
  await c.settled(endpoint.url);
  const inTheClear = () => parties.asked.filter(({ method }) => method === 'ReadPlain');
  return { ...endpoint, inTheClear };
}

/** Returns how many waves a request has caused. Its answer must be geth's. */
async function wavesOf(c, endpoint, ...request) {
  const before = await endpoint.waves();
  await c.sameAt(endpoint.url, ...request, 'latest');
  return (await endpoint.waves()) - before;
}

/**
 * Runs MetaMask's token detection on a list, without its outside services, and returns the tokens that it adds. MetaMask
 * sets `forceRpc` when its own service has failed to give balances.
 */
async function detected(c, url, { checker, tokens }, forceRpc) {
  const assets = join(dirname(require.resolve('@metamask/assets-controllers/package.json')), 'dist');
  const contracts = require(join(assets, 'AssetsContractController.cjs'));
  const { TokenDetectionController } = require(join(assets, 'TokenDetectionController.cjs'));
  contracts.SINGLE_CALL_BALANCES_ADDRESS_BY_CHAINID['0x1'] = checker;
  const { provider } = await openMetaMask(c, accountOf(0), url);
  const network = { chainId: '0x1', defaultRpcEndpointIndex: 0, rpcEndpoints: [{ networkClientId: 'test' }] };
  const data = Object.fromEntries(tokens.map((address) => [address, { address, symbol: 'T', decimals: 18 }]));
  const added = [];
  const answers = {
    'AccountsController:getSelectedAccount': () => ({ id: 'one', address: HOLDER }),
    'KeyringController:getState': () => ({ isUnlocked: true }),
    'NetworkController:getNetworkClientById': () => ({ provider }),
    'NetworkController:getNetworkConfigurationByNetworkClientId': () => network,
    'NetworkController:getState': () => ({ networkConfigurationsByChainId: { '0x1': network } }),
    'PreferencesController:getState': () => ({ useTokenDetection: true }),
    'TokensController:getState': () => ({ allTokens: {}, allDetectedTokens: {}, allIgnoredTokens: {} }),
    'TokensController:addTokens': (found) => added.push(...found.map(({ address }) => address)),
  };
  const messenger = {
    call: (action, ...args) => answers[action](...args),
    subscribe() {},
    registerActionHandler() {},
    registerMethodActionHandlers() {},
    registerInitialEventPayload() {},
  };
  const reader = new contracts.AssetsContractController({ messenger, chainId: '0x1' });
  await new TokenDetectionController({
    messenger,
    disabled: false,
    tokenListService: { fetchTokensByChainId: async () => data },
    useExternalServices: () => false,
    trackMetaMetricsEvent() {},
    getBalancesInSingleCall: (...args) => reader.getBalancesInSingleCall(...args),
  }).detectTokens({ chainIds: ['0x1'], selectedAddress: HOLDER, forceRpc });
  return added;
}

export const alone = {
  async 'portfolio-follows-upgrades'(c) {
    const world = portfolioWorld(c);
    const { tokens } = world;
    const user = await c.user();
    // Each answer of party 0 is falsified.
    const ReadPlain = ({ keys }, { party }) =>
      keys.flatMap(({ items }) => items).forEach((item) => (item[item.length - 1] ^= 1 - party));
    const endpoint = await recorded(c, world.list, { ReadPlain });
    const call = ['eth_call', world.balances(HOLDER)];
    expect('first waves', await wavesOf(c, endpoint, ...call), Math.ceil(tokens.length / 256) + 1);
    expect('parties that were asked', new Set(endpoint.inTheClear().map(({ party }) => party)), new Set([0, 1]));
    for (let block = 0; block < (c.stack.isShort ? 3 : 100); block++) {
      const isUpgrade = block % 10 === 1;
      const before = endpoint.inTheClear().length;
      await sent(
        c,
        user,
        isUpgrade
          ? callOf(tokens[0], world.Proxy, 'upgrade', 5000 + block + (c.kind === 'gateway' ? 0 : 100))
          : callOf(tokens[3 * (block % 20)], world.Token, 'give', HOLDER, 1),
      );
      await c.settled(endpoint.url);
      expect(`waves at block ${block}`, await wavesOf(c, endpoint, ...call), 0);
      expect(`plain reads at block ${block}`, endpoint.inTheClear().length > before, isUpgrade);
    }
  },

  async 'portfolio-plain-reads-are-alike'(c) {
    const world = portfolioWorld(c);
    const list = world.list.slice(0, 70);
    const seen = [];
    for (const [holder, first] of [
      [GUESSED, 0],
      [accountOf(1).address, 4],
    ]) {
      const endpoint = await recorded(c, list);
      await c.sameAt(endpoint.url, 'eth_call', world.balances(holder, world.tokens.slice(first, first + 3)), 'latest');
      await c.sameAt(endpoint.url, 'eth_getBalance', world.spy, 'latest');
      expect('the balance', await wavesOf(c, endpoint, 'eth_getBalance', holder), 1);
      const requests = endpoint.inTheClear().map(({ party, request }) => `${party} ${request}`);
      seen.push(requests.toSorted((one, other) => one.localeCompare(other)));
      await endpoint.stop();
    }
    expect('plain reads were seen', seen[0].length > 0, true);
    expect('plain reads', seen[1], seen[0]);
  },

  async 'portfolio-hides-checkpoints'(c) {
    const world = portfolioWorld(c);
    const tokens = world.tokens.slice(0, 70);
    const overrides = { [tokens[3]]: { code: CHECKPOINTS_CODE } };
    for (const holder of [HOLDER, GUESSED]) {
      // Each has a wallet of its own, since a known call takes another shape than a new one.
      const { url, waves } = await c.another({ publicContracts: [world.checker, ...tokens] });
      await c.settled(url);
      const before = await waves();
      await c.sameAt(url, 'eth_call', world.balances(holder, tokens), 'latest', overrides);
      expect("the portfolio's wave and its follow-up", (await waves()) - before, 2);
    }
  },

  async 'portfolio-cut-or-mixed'(c) {
    const tokens = portfolioWorld(c).tokens.slice(0, 70);
    const contracts = tokens.map((address) => ({ address, abi: erc20Abi, functionName: 'balanceOf', args: [HOLDER] }));
    // In one JSON-RPC batch, the pieces arrive together on a busy machine too.
    const read = (url, batchSize) =>
      createPublicClient({ chain: chainAt(url), transport: http(url, { batch: true, timeout: 0 }) }).multicall({
        contracts,
        batchSize,
        allowFailure: false,
      });
    const [whole, viemsDefault] = [0, 1024];
    for (const batchSize of [whole, viemsDefault]) {
      // One of the last three stands behind a proxy.
      for (const listed of [tokens, tokens.slice(0, -3)]) {
        const { url, waves, stop } = await c.another({ publicContracts: [MULTICALL, ...listed] });
        await c.settled(url);
        const before = await waves();
        expect('balances', await read(url, batchSize), await read(c.node, batchSize));
        const sentWaves = (await waves()) - before;
        // How many waves with code a mixed one needs depends on the EVM's speed. The bursts' traces have their number.
        if (listed === tokens) expect("the portfolio's wave and its follow-up", sentWaves, 2);
        await stop();
      }
    }
  },

  async 'portfolio-not-listed'(c) {
    const world = portfolioWorld(c);
    const { url } = await c.another({ publicContracts: 'none' });
    await c.settled(url);
    // Which of them ends first is a race here. The bursts' traces show the order, and the benchmark the times.
    await Promise.all([
      c.sameAt(url, 'eth_call', world.balances(HOLDER), 'latest'),
      c.sameAt(url, 'eth_getTransactionCount', GUESSED, 'latest'),
      c.sameAt(url, 'eth_estimateGas', { ...c.tokenCall('transfer', GUESSED, 1n), from: HOLDER }, 'latest'),
    ]);
  },

  async 'portfolio-metamask-detects'(c) {
    const world = portfolioWorld(c);
    const { url } = await c.another({ publicContracts: world.list });
    await c.settled(url);
    const data = await rpc(c.node, 'eth_call', world.balances(HOLDER), 'latest');
    const held = decodeFunctionResult({ abi: world.Checker.abi, functionName: 'balances', data });
    const right = world.tokens.filter((_, i) => held[i] > 0n);
    expect('held tokens', right.length, Math.ceil(world.tokens.length / 3));
    expect('tokens by itself', await detected(c, url, world, false), []);
    // MetaMask asks for 1,000 tokens a call, and adds each call's as they come.
    const sorted = (tokens) => tokens.toSorted((a, b) => a.localeCompare(b));
    expect('tokens', sorted(await detected(c, url, world, true)), sorted([...right, MUSD]));
  },

  async 'long-list-loads-and-spares-all-code'(c) {
    const world = portfolioWorld(c);
    const publicContracts = [world.checker, ...world.tokens];
    const endpoint = await recorded(c, publicContracts);
    // The list is read in this order, so a cache that is too small has lost the first ones.
    const sorted = world.tokens.toSorted();
    const calls = [sorted.slice(0, 200), sorted.slice(-200)].map((some) => ['eth_call', world.balances(HOLDER, some)]);
    const short = await recorded(c, [world.checker, ...sorted.slice(0, 200), ...sorted.slice(-200)]);
    for (const call of calls)
      expect('first waves', await wavesOf(c, endpoint, ...call), await wavesOf(c, short, ...call));
    const before = endpoint.inTheClear().length;
    await sent(c, await c.user(), callOf(sorted[0], world.Token, 'give', HOLDER, 1));
    await c.settled(endpoint.url);
    for (const call of calls) expect('waves at the next block', await wavesOf(c, endpoint, ...call), 0);
    expect('plain reads at the next block', endpoint.inTheClear().length, before);
  },

  async 'provider-portfolio-in-chromium'(c) {
    if (!existsSync(BROWSER)) throw new Error('needs chromium; BROWSER_PATH says where it is');
    const world = portfolioWorld(c);
    const call = world.balances(HOLDER, world.tokens.slice(0, 200));
    const script = await browserBundle("export * from './wallet/index.js';");
    const site = createServer((_, response) => response.writeHead(200, { 'content-type': 'text/html' }).end());
    const browser = await chromium.launch({ executablePath: BROWSER, args: ['--no-sandbox'] });
    c.atEnd(() => browser.close());
    const page = await browser.newPage();
    await page.goto(c.stopAtEnd(await listen(site)).url);
    await page.addScriptTag({ content: script });
    await c.settled();
    const settings = { parties: c.stack.parties, maxAgeSeconds: 0, publicContracts: world.list.slice(0, 202) };
    const { result, longest, total } = await page.evaluate(
      async ([given, asked]) => {
        const ethereum = await globalThis.library.connectProvider(given);
        const ticks = [performance.now()];
        setInterval(() => ticks.push(performance.now()), 10);
        const answer = await ethereum.request({ method: 'eth_call', params: [asked, 'latest'] });
        ticks.push(performance.now());
        const gaps = ticks.slice(1).map((tick, i) => tick - ticks[i]);
        return { result: answer, longest: Math.max(...gaps), total: ticks.at(-1) - ticks[0] };
      },
      [settings, call],
    );
    // Times depend on the machine's load, so they are shown and not judged.
    console.log(`the page waited ${Math.round(total)} ms, and was blocked for ${Math.round(longest)} ms at most`);
    expect('balances', result, await rpc(c.node, 'eth_call', call, 'latest'));
  },
};
