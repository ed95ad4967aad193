// The gateway's dashboard at real parties: its balances are geth's, and its traffic does not follow from them.
import { decodeFunctionResult, formatEther } from 'viem';
import { expect } from '../lib/context.mjs';
import { HOLDER, portfolioWorld } from '../lib/portfolio-world.mjs';
import { rpc, until } from '../lib/util.mjs';
import { addressOf } from '../lib/world.mjs';

export const alone = {
  async 'gateway-dashboard'(c) {
    const { Checker, tokens, list, balances } = portfolioWorld(c);
    const gateway = await c.another({ publicContracts: list });
    await c.settled(gateway.url);
    const [, url] = /Dashboard, for you alone: (\S+)/.exec(gateway.printed());
    /** @param {string} address */
    const lookUp = async (address) => {
      const before = await gateway.waves();
      const form = { method: 'POST', headers: { origin: gateway.url }, body: new URLSearchParams({ address }) };
      const page = (await (await fetch(url, form)).text()).replaceAll(',', '');
      // A cached address is answered before its burst begins.
      await until('the burst', async () => (await gateway.waves()) > before);
      return { page, waves: (await gateway.waves()) - before };
    };

    // The first lookup also reads the tokens' symbols.
    await lookUp(addressOf('first stranger'));
    const { page, waves } = await lookUp(HOLDER);
    expect('waves for an empty address', (await lookUp(addressOf('second stranger'))).waves, waves);
    expect('waves for a cached address', (await lookUp(HOLDER)).waves, waves);

    const data = await rpc(c.node, 'eth_call', balances(HOLDER), 'latest');
    const held = decodeFunctionResult({ abi: Checker.abi, functionName: 'balances', data });
    const rows = [...page.matchAll(/<span>([\d.]+)<\/span><code>(\w+)/g)];
    const shown = new Map(rows.map(([, amount, token]) => [token, amount]));
    expect(
      'tokens',
      tokens.map((token) => shown.get(token.toLowerCase()) ?? '0'),
      held.map((units) => formatEther(units)),
    );
    const wei = BigInt(await rpc(c.node, 'eth_getBalance', HOLDER, 'latest'));
    expect('ether', /"amount">(\S+) ETH/.exec(page)?.[1], formatEther(wei));
    expect('parties and data', /Party 0<.*127\.0\.0\.1.*Party 1<.*\d MB down/s.test(page), true);
  },
};
