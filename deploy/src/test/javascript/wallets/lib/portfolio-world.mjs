// Deploys many tokens, a balance checker and a spy, once for all cases that need them.
import { encodeFunctionData } from 'viem';
import { accountOf, rpc } from './util.mjs';
import { compile } from './world.mjs';

export const HOLDER = accountOf(0).address;
/** The address that the spy reads. */
export const GUESSED = accountOf(2).address;
const AT_ONCE = 14;
const FEES = { chainId: 1, gas: 16_000_000n, maxFeePerGas: 10n ** 11n, maxPriorityFeePerGas: 10n ** 8n };

let deployed;

/** Has a user's transaction in the next block, and returns its receipt. */
export async function sent(c, user, fields) {
  const nonce = Number(await rpc(c.node, 'eth_getTransactionCount', user.address, 'latest'));
  const block = await c.chain.mine(1, { transactions: [await user.signTransaction({ ...FEES, ...fields, nonce })] });
  const [receipt] = await rpc(c.node, 'eth_getBlockReceipts', block);
  if (receipt.status !== '0x1') throw new Error('a transaction of the set-up failed');
  return receipt;
}

export const callOf = (to, { abi }, functionName, ...args) => ({
  to,
  data: encodeFunctionData({ abi, functionName, args }),
});

async function deploy(c, count) {
  const own = compile(new URL('Portfolio.sol', import.meta.url));
  const user = await c.user();
  const create = async (data) => (await sent(c, user, { data })).contractAddress;
  const [factory, checker] = [await create(own.Factory.bytecode), await create(own.Checker.bytecode)];
  const spy = await create(own.Spy.bytecode + GUESSED.slice(2).padStart(64, '0'));
  const tokens = [];
  while (tokens.length < count) {
    const more = Math.min(AT_ONCE, count - tokens.length);
    const { logs } = await sent(c, user, callOf(factory, own.Factory, 'make', tokens.length, more, HOLDER));
    tokens.push(...logs.map(({ data }) => `0x${data.slice(-40)}`));
  }
  return {
    ...own,
    user,
    checker,
    spy,
    tokens,
    list: [checker, spy, ...tokens],
    balances: (holder, some = tokens) => callOf(checker, own.Checker, 'balances', [holder], some),
  };
}

/** Returns the contracts: 1,000 tokens, or 70 in the short form. */
export function portfolioWorld(c) {
  return (deployed ??= deploy(c, c.stack.isShort ? 70 : 1000));
}
