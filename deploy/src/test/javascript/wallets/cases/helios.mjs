// npm's Helios as our user: it reads through both parties, verifies the proofs itself, and must answer as geth does.
// Its beacon chain stays before Gloas, whichever rules geth has.
import { encodeFunctionData, multicall3Abi } from 'viem';
import { startConsensus } from '../../consensus/server.mjs';
import { expect } from '../lib/context.mjs';
import { heliosInPage, heliosInProcess } from '../lib/helios.mjs';
import { accountOf, rpc, until } from '../lib/util.mjs';
import { ABSENT, balanceSlot, MULTICALL, PAYEE, TOKENS } from '../lib/world.mjs';

/** @typedef {import('../lib/helios.mjs').Helios} Helios */

const MAX_STEPS = 6;
const PROXIES = 5;
const HOLDER = accountOf(1).address;

/** Returns a Multicall3 of the holder's balances in all 20 tokens. */
function portfolio(c) {
  const { data: callData } = c.tokenCall('balanceOf', HOLDER);
  const calls = TOKENS.map((target) => ({ target, allowFailure: false, callData }));
  return { to: MULTICALL, data: encodeFunctionData({ abi: multicall3Abi, functionName: 'aggregate3', args: [calls] }) };
}

/**
 * Requires geth's answer of Helios, and returns how many steps it took.
 *
 * @param {Helios} helios
 * @param {[method: string, ...params: unknown[]]} request
 * @param {(result: any) => unknown} [compared] picks what both must agree in
 */
async function same(c, helios, request, compared = (result) => result) {
  const { result, error, steps } = await helios.ask(...request);
  expect(`${request[0]} by Helios`, error ?? compared(result), compared(await rpc(c.node, ...request)));
  return steps;
}

/** @param {Helios} helios */
async function readsPortfolio(c, helios) {
  const steps = await same(c, helios, ['eth_call', portfolio(c), 'latest']);
  console.log(`Helios took ${steps} steps for ${TOKENS.length} tokens`);
  // The access list and the proofs are two steps at least.
  expect(`${steps} steps are 2 to ${MAX_STEPS}`, steps >= 2 && steps <= MAX_STEPS, true);
}

/** @param {Helios} helios */
async function readsState(c, helios) {
  // Helios writes some numbers in decimal.
  await same(c, helios, ['eth_getBalance', HOLDER, 'latest'], BigInt);
  await same(c, helios, ['eth_getBalance', ABSENT, 'latest'], BigInt);
  await same(c, helios, ['eth_getTransactionCount', accountOf('owner').address, 'latest'], BigInt);
  await same(c, helios, ['eth_getStorageAt', TOKENS[0], balanceSlot(HOLDER), 'latest'], BigInt);
  await same(c, helios, ['eth_getCode', c.router, 'latest']);
  const { error } = await helios.ask('eth_call', c.probeCall('reason'), 'latest');
  expect(`the reason in "${error}"`, /not for sale/.test(error), true);
}

/** @param {Helios} helios */
async function sendsAndFollows(c, helios) {
  const wallet = c.wallet(await c.user(), c.node);
  const signed = await wallet.signTransaction(
    await wallet.prepareTransactionRequest(c.tokenCall('transfer', PAYEE, 7n)),
  );
  const { result: hash, error } = await helios.ask('eth_sendRawTransaction', signed);
  expect('the error of sending', error, undefined);
  const { blockNumber } = await c.mineWith(hash);
  await until("Helios's next block", async () => (await helios.ask('eth_blockNumber')).result >= Number(blockNumber));
  // Helios may know the block before its execution client does.
  await until('the receipt', async () => (await helios.ask('eth_getTransactionReceipt', hash)).result);
  const outcome = ({ status, blockHash, gasUsed, logs }) => [status, blockHash, gasUsed, logs.map(({ data }) => data)];
  await same(c, helios, ['eth_getTransactionReceipt', hash], outcome);
  await same(c, helios, ['eth_call', c.tokenCall('balanceOf', PAYEE), 'latest']);
}

const consensusOf = async (c) => c.stopAtEnd(await startConsensus(c.node));

/**
 * Runs the manual's recipe with a call that reads no token, so that neither Helios nor the provider knows one afterwards.
 *
 * @returns {Promise<Helios>}
 */
async function followRecipe(c) {
  const call = c.probeCall('count');
  const helios = await heliosInPage(c, await consensusOf(c), call);
  expect('what the recipe prints', helios.printed, await rpc(c.node, 'eth_call', call, 'latest'));
  return helios;
}

export const alone = {
  async 'provider-helios-recipe'(c) {
    const helios = await followRecipe(c);
    await readsPortfolio(c, helios);
    await helios.end();
  },
  async 'provider-helios-reads-and-sends'(c) {
    const helios = await followRecipe(c);
    await readsState(c, helios);
    await sendsAndFollows(c, helios);
    await helios.end();
  },
  async 'gateway-helios-reads-and-sends'(c) {
    const helios = await heliosInProcess(c, await consensusOf(c), c.url);
    await readsPortfolio(c, helios);
    await readsState(c, helios);
    await sendsAndFollows(c, helios);
    await helios.end();
  },
  async 'gateway-helios-without-the-evm'(c) {
    const { url } = await c.another({ flags: ['--no-evm'] });
    await c.settled(url);
    const helios = await heliosInProcess(c, await consensusOf(c), url);
    await same(c, helios, ['eth_call', { ...c.tokenCall('balanceOf', HOLDER), to: TOKENS[3] }, 'latest']);
    await helios.end();
  },
  /** The control for the count of steps, with an empty access list. */
  async 'provider-helios-without-access-lists'(c) {
    const empty = { gasUsed: '0x0', accessList: [] };
    const { url } = await c.proxy((method, _params, result) => (method === 'eth_createAccessList' ? empty : result));
    const helios = await heliosInProcess(c, await consensusOf(c), url);
    // Three steps reach Multicall3. Each token then takes its account, its code and a slot, and so does each implementation.
    expect('steps', await same(c, helios, ['eth_call', portfolio(c), 'latest']), 3 + 3 * (TOKENS.length + PROXIES));
    await helios.end();
  },
};
