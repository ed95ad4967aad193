// Prints the contracts of `morphogen bench wallet` as JSON: bytecode, deployed dapps, and the results that anvil gives.
// Every run makes the same accounts, since a kept state is found by their digest.
import './lib/loopback.mjs';
import { gunzipSync } from 'node:zlib';
import { concat, pad, parseEther, toHex, zeroAddress } from 'viem';
import { aave } from './bench/aave.mjs';
import { callOf, deploy, owner, send, token, url, write } from './bench/anvil.mjs';
import { uniswapV2, uniswapV3 } from './bench/uniswap.mjs';
import { rpc } from './lib/util.mjs';
import { allocation, balanceSlot, built, compile, IMPLEMENTATION_SLOT, MULTICALL, PAYEE, word } from './lib/world.mjs';

/** @typedef {import('./bench/anvil.mjs').Call} Call */

/** @type {(first: number, length: number) => Promise<import('viem').Address[]>} */
const tokens = (first, length) => Promise.all(Array.from({ length }, (_, i) => token(first + i)));

/** @param {import('viem').Address} implementation */
async function balanceBehindBeacon(implementation) {
  const proxy = await deploy(built.beaconProxy, await deploy(built.beacon, implementation), '0x');
  await rpc(url, 'anvil_setStorageAt', proxy, balanceSlot(PAYEE), word(7));
  return callOf(proxy, built.token, 'balanceOf', PAYEE);
}

/**
 * Returns the second payment of a Safe, which its only owner sends.
 *
 * @param {import('viem').Address} asset
 */
async function safeExecution(asset) {
  const safe = await deploy(built.safeProxy, await deploy(built.safe));
  await write(
    safe,
    built.safe,
    'setup',
    [owner.address],
    1n,
    zeroAddress,
    '0x',
    zeroAddress,
    zeroAddress,
    0n,
    zeroAddress,
  );
  await write(asset, built.token, 'transfer', safe, 1000n);
  const { data } = callOf(asset, built.token, 'transfer', PAYEE, 1n);
  const noRefund = [0n, 0n, 0n, zeroAddress, zeroAddress];
  const bySender = concat([pad(owner.address), word(0), '0x01']);
  const call = callOf(safe, built.safe, 'execTransaction', asset, 0n, data, 0, ...noRefund, bySender);
  await send(call);
  return call;
}

/** @param {Call} call */
const called = async (call) => ({ call, result: await rpc(url, 'eth_call', call, 'latest') });

/**
 * The fourth word of a quote is its gas, which depends on the fork.
 *
 * @param {Call} call
 */
const quoted = async (call) => ({ ...(await called(call)), ignoredWord: 3 });

/** @param {Call} transaction */
async function estimated(transaction) {
  const call = { from: owner.address, ...transaction };
  return { call, gas: await rpc(url, 'eth_estimateGas', call) };
}

await rpc(url, 'anvil_setBlockTimestampInterval', 12);
await rpc(url, 'anvil_setBalance', owner.address, toHex(parseEther('1000')));
await rpc(url, 'anvil_setCode', MULTICALL, allocation()[MULTICALL].code);
const { BalanceChecker, DeploylessBalances, DeploylessTokens } = compile(new URL('lib/Balances.sol', import.meta.url));
const traded = await tokens(0, 4);
const market = await aave(await tokens(4, 8));
const v2 = await uniswapV2(await token(12));
const v3 = await uniswapV3(traded);
const beacon = await balanceBehindBeacon(await token(13));
const safe = await safeExecution(traded[0]);
const world = {
  code: {
    token: built.token.runtime,
    proxy: built.proxy.runtime,
    checker: BalanceChecker.runtime,
    lens: DeploylessBalances.bytecode,
    namingLens: DeploylessTokens.bytecode,
  },
  implementationSlot: IMPLEMENTATION_SLOT,
  multicall: MULTICALL,
  sender: owner.address.toLowerCase(),
  transferGas: (await estimated(callOf(traded[0], built.token, 'transfer', PAYEE, 1n))).gas,
  listed: [...v3.listed, ...v2.listed, ...market.listed],
  // The keys are the names of the constants in Journey.java.
  requests: {
    BEACON: [await called(beacon)],
    QUOTE: [await quoted(v3.quote)],
    UNLISTED_QUOTE: [await quoted(v3.unlistedQuote)],
    TWO_POOL_QUOTE: [await quoted(v3.twoPoolQuote)],
    SWAP: [await estimated(v2.swap)],
    SAFE: [await estimated(safe)],
    BORROW: [await estimated(market.borrow)],
    WITHDRAW: [await estimated(market.withdraw)],
    AAVE_PAGE: await Promise.all(market.page.map(called)),
  },
  accounts: JSON.parse(gunzipSync(Buffer.from((await rpc(url, 'anvil_dumpState')).slice(2), 'hex')).toString())
    .accounts,
};
process.stdout.write(JSON.stringify(world), () => process.exit(0));
