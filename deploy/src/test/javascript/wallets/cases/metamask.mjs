import { dirname, join } from 'node:path';
import { encodeFunctionData, erc20Abi, parseEther } from 'viem';
import { expect } from '../lib/context.mjs';
import { openMetaMask } from '../lib/metamask.mjs';
import { accountOf, require, until } from '../lib/util.mjs';
import { built, HOLDING, PAYEE, TOKENS } from '../lib/world.mjs';

const CONFIRMED = ['confirmed', '0x1'];

export const reads = {
  async 'metamask-open-wallet'(c) {
    const { Web3Provider } = require('@ethersproject/providers');
    const assets = dirname(require.resolve('@metamask/assets-controllers/package.json'));
    const { getTokenBalancesForMultipleAddresses } = require(join(assets, 'dist/multicall.cjs'));
    const holders = [0, 1, 2].map((i) => accountOf(i).address);
    const groups = holders.map((accountAddress) => ({ accountAddress, tokenAddresses: TOKENS }));
    const { provider } = await openMetaMask(c, accountOf(0));
    const { tokenBalances } = await getTokenBalancesForMultipleAddresses(
      groups,
      '0x1',
      new Web3Provider(provider),
      true,
      false,
    );
    for (const address of TOKENS) {
      for (const holder of holders) {
        const right = await c
          .viem(c.node)
          .readContract({ address, abi: erc20Abi, functionName: 'balanceOf', args: [holder] });
        expect('balance', tokenBalances[address][holder].toString(), `${right}`);
      }
    }
  },
};

export const journeys = {
  async 'metamask-send-ether'(c) {
    const wallet = await openMetaMask(c, await c.user());
    expect('outcome', await wallet.outcome(await wallet.send({ to: PAYEE, value: '0x1' })), CONFIRMED);
  },
  async 'metamask-send-all-tokens'(c) {
    const wallet = await openMetaMask(c, await c.user());
    expect('outcome', await wallet.outcome(await wallet.send(c.tokenCall('transfer', PAYEE, HOLDING))), CONFIRMED);
  },
  async 'metamask-approve-then-swap'(c) {
    await c.takePool();
    const user = await c.user();
    const wallet = await openMetaMask(c, user);
    expect(
      'approve',
      await wallet.outcome(await wallet.send(c.tokenCall('approve', c.router, parseEther('100')))),
      CONFIRMED,
    );
    const args = [parseEther('100'), 0n, [TOKENS[0], c.weth], user.address, 2n ** 40n];
    const data = encodeFunctionData({ abi: built.router.abi, functionName: 'swapExactTokensForETH', args });
    expect('swap', await wallet.outcome(await wallet.send({ to: c.router, data })), CONFIRMED);
  },
  async 'metamask-warns-of-a-revert'(c) {
    const user = await c.user();
    const call = { from: user.address, ...c.tokenCall('transfer', PAYEE, HOLDING * 2n) };
    const warning = async (url) => {
      const { transactions } = await openMetaMask(c, user, url);
      return (await transactions.estimateGas(call, 'test')).simulationFails.reason;
    };
    expect('warning', await warning(c.url), await warning(c.node));
  },
};

export const alone = {
  async 'metamask-two-in-a-row-and-speed-up'(c) {
    const wallet = await openMetaMask(c, await c.user());
    const [first, slow] = [
      await wallet.send({ to: PAYEE, value: '0x1' }),
      await wallet.send({ to: PAYEE, value: '0x2' }),
    ];
    await wallet.transactions.speedUpTransaction(slow, {
      maxFeePerGas: '0x2540be400',
      maxPriorityFeePerGas: '0x12a05f200',
    });
    const fast = wallet.transactions.state.transactions.find(({ type }) => type === 'retry').id;
    c.atEnd(c.chain.tick(1000));
    expect('outcomes', [await wallet.outcome(first), await wallet.outcome(fast)], [CONFIRMED, CONFIRMED]);
    expect('the replaced one', (await wallet.outcome(slow))[0], 'dropped');
  },
  async 'metamask-comes-back-later'(c) {
    const user = await c.user();
    const { url } = await c.another({ searchBlocks: 64 });
    const before = await openMetaMask(c, user, url);
    const id = await before.send({ to: PAYEE, value: '0x1' });
    const state = structuredClone(before.transactions.state);
    await before.close();
    await c.chain.mineWith(before.metaOf(id).hash);
    await c.mine(300, url);
    const wallet = await openMetaMask(c, user, url, state);
    c.atEnd(c.chain.tick(1000));
    await until('the transaction', () => wallet.metaOf(id));
    expect('outcome', await wallet.outcome(id), CONFIRMED);
  },
};
