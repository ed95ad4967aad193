import { Contract, JsonRpcProvider, Network, parseEther, Wallet, WebSocketProvider } from 'ethers';
import { expect } from '../lib/context.mjs';
import { accountOf, until } from '../lib/util.mjs';
import { built, HOLDING, PAYEE, TOKENS } from '../lib/world.mjs';

function connect(c, url = c.url) {
  // A network without plugins, so that ethers knows no outside service; and no cache, whose effect depends on time.
  const Provider = url.startsWith('ws') ? WebSocketProvider : JsonRpcProvider;
  const provider = new Provider(url, new Network('test', 1n), { cacheTimeout: -1, pollingInterval: 300 });
  c.atEnd(() => provider.destroy());
  return provider;
}
const signer = async (c, url) => new Wallet((await c.user()).key, connect(c, url));
const token = (runner) => new Contract(TOKENS[0], built.token.abi, runner);

export const reads = {
  async 'ethers-refuses-to-send-a-revert'(c) {
    const outcome = await token(await signer(c))
      .transfer(PAYEE, HOLDING * 2n)
      .catch((error) => error.reason);
    expect('outcome', outcome, 'ERC20: transfer amount exceeds balance');
  },
  async 'ethers-kinds-of-errors'(c) {
    const wallet = await signer(c);
    const tooMuch = { to: PAYEE, value: parseEther('11') };
    const codes = [
      wallet.sendTransaction(tooMuch),
      wallet.sendTransaction({ ...tooMuch, gasLimit: 300_000n }),
      new Wallet(accountOf('owner').key, wallet.provider).sendTransaction({ to: PAYEE, nonce: 0, gasLimit: 300_000n }),
    ].map((sending) => sending.catch((error) => error.code));
    expect('codes', await Promise.all(codes), ['INSUFFICIENT_FUNDS', 'INSUFFICIENT_FUNDS', 'NONCE_EXPIRED']);
  },
};

export const journeys = {
  async 'ethers-send-and-wait'(c) {
    const wallet = await signer(c);
    expect('status', (await (await wallet.sendTransaction({ to: PAYEE, value: 1n })).wait()).status, 1);
    expect('balance', await wallet.provider.getBalance(wallet), await connect(c, c.node).getBalance(wallet));
  },
  async 'ethers-buy-tokens'(c) {
    await c.takePool();
    const wallet = await signer(c);
    const router = new Contract(c.router, built.router.abi, wallet);
    const sent = await router.swapExactETHForTokens(0n, [c.weth, TOKENS[0]], wallet, 2n ** 40n, {
      value: parseEther('1'),
    });
    expect('status', (await sent.wait()).status, 1);
  },
  async 'ethers-contract-on'(c) {
    const wallet = await signer(c, c.node);
    const seen = [];
    const watched = token(connect(c));
    await watched.on(watched.filters.Transfer(wallet.address), ({ args }) => seen.push([...args]));
    await until('an event', async () => (await (await token(wallet).transfer(PAYEE, 1n)).wait()) && seen.length > 0);
    expect('the event', seen[0], [wallet.address, PAYEE, 1n]);
  },
  async 'ethers-wait-ws'(c) {
    const sent = await (await signer(c, c.ws)).sendTransaction({ to: PAYEE, value: 1n });
    expect('status', (await sent.wait()).status, 1);
  },
};

export const alone = {
  async 'ethers-two-in-a-row-and-speed-up'(c) {
    const wallet = await signer(c);
    const first = await wallet.sendTransaction({ to: PAYEE, value: 1n });
    const second = await wallet.sendTransaction({ to: PAYEE, value: 2n });
    expect('nonces', [first.nonce, second.nonce], [0, 1]);
    const fees = { maxFeePerGas: 2n * second.maxFeePerGas, maxPriorityFeePerGas: 2n * second.maxPriorityFeePerGas };
    await c.mineWith((await wallet.sendTransaction({ to: PAYEE, value: 2n, nonce: 1, ...fees })).hash);
    expect('status', (await first.wait()).status, 1);
    expect('reason', await second.wait().catch((error) => error.reason), 'repriced');
  },
};
