// web3.js with its defaults.
import { parseEther } from 'viem';
import { expect } from '../lib/context.mjs';
import { accountOf, require, until } from '../lib/util.mjs';
import { built, HOLDING, PAYEE, TOKENS } from '../lib/world.mjs';

/** Returns the library with a new user's key, and that user's address. */
async function connect(c, url = c.url) {
  const { Web3 } = require('web3');
  const web3 = new Web3(url);
  // It gives up after 50 blocks, which come fast here.
  web3.eth.transactionBlockTimeout = 10_000;
  c.atEnd(() => url.startsWith('ws') && web3.currentProvider.disconnect());
  const [{ address: from }] = web3.eth.accounts.wallet.add((await c.user()).key);
  return { eth: web3.eth, from, token: new web3.eth.Contract(built.token.abi, TOKENS[0]).methods };
}

export const reads = {
  async 'web3-open-wallet'(c) {
    const open = async ({ eth }) => {
      const { address } = accountOf(1);
      const tokens = TOKENS.slice(0, 4).map((token) =>
        new eth.Contract(built.token.abi, token).methods.balanceOf(address).call(),
      );
      return Promise.all([eth.getChainId(), eth.getBalance(address), ...tokens]);
    };
    expect('balances', await open(await connect(c)), await open(await connect(c, c.node)));
  },
  async 'web3-revert-reason'(c) {
    const why = async ({ eth }) =>
      new eth.Contract(c.own.Probe.abi, c.probe).methods
        .reason()
        .call()
        .catch(({ cause }) => cause.message);
    expect('reason', await why(await connect(c)), 'execution reverted: not for sale');
  },
};

export const journeys = {
  async 'web3-send-ether'(c) {
    const { eth, from } = await connect(c);
    // web3.js first tries a transfer with 21,000 gas, which from Amsterdam on cannot create an account.
    const { address: to } = await c.user();
    expect('status', (await eth.sendTransaction({ from, to, value: 1n })).status, 1n);
  },
  async 'web3-send-all-tokens'(c) {
    const { token, from } = await connect(c);
    expect('value', (await token.transfer(PAYEE, HOLDING).send({ from })).events.Transfer.returnValues.value, HOLDING);
    expect('balance', await token.balanceOf(from).call(), 0n);
  },
  async 'web3-approve-then-swap'(c) {
    await c.takePool();
    const { eth, token, from } = await connect(c);
    await token.approve(c.router, parseEther('100')).send({ from });
    const { methods } = new eth.Contract(built.router.abi, c.router);
    const swap = methods.swapExactTokensForETH(parseEther('100'), 0n, [TOKENS[0], c.weth], from, 2n ** 40n);
    expect('status', (await swap.send({ from })).status, 1n);
  },
  async 'web3-events-ws'(c) {
    const { eth, token, from } = await connect(c, c.ws);
    const seen = [];
    const events = new eth.Contract(built.token.abi, TOKENS[0]).events.Transfer({ filter: { from } });
    events.on('data', (event) => seen.push(event.transactionHash));
    await until('the subscription', () => events.id);
    const { transactionHash } = await token.transfer(PAYEE, 1n).send({ from });
    await until('the event', () => seen.includes(transactionHash));
  },
};
