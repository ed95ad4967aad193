// The dashboard and morphogen_getHoldings at real parties: balances are geth's, and the traffic does not follow from them.
import { decodeFunctionResult, erc20Abi, formatEther } from 'viem';
import { expect } from '../lib/context.mjs';
import { HOLDER, portfolioWorld } from '../lib/portfolio-world.mjs';
import { hex, rpc, until } from '../lib/util.mjs';
import { addressOf, TOKENS } from '../lib/world.mjs';

export const alone = {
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
    const [, url] = /Dashboard \(keep this URL secret\): (\S+)/.exec(gateway.printed());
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
