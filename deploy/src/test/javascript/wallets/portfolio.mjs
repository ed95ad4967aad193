// Prints the contracts of `morphogen bench wallet` as JSON: bytecode, a Uniswap V3 pool, and the results that anvil gives.
// Every run makes the same accounts, since a kept state is found by their digest.
import './lib/loopback.mjs';
import { spawn } from 'node:child_process';
import { createServer } from 'node:http';
import { gunzipSync } from 'node:zlib';
import {
  concat,
  createWalletClient,
  decodeFunctionResult,
  encodeFunctionData,
  http,
  maxUint256,
  parseEther,
  publicActions,
  toHex,
  zeroAddress,
} from 'viem';
import { accountOf, foundry, listen, rpc, until } from './lib/util.mjs';
import {
  addressOf,
  allocation,
  artifact,
  balanceSlot,
  built,
  chainAt,
  compile,
  IMPLEMENTATION_SLOT,
  MULTICALL,
  PAYEE,
  word,
} from './lib/world.mjs';

const PERIPHERY = '@uniswap/v3-periphery/artifacts/contracts';
const FACTORY = artifact('@uniswap/v3-core/artifacts/contracts/UniswapV3Factory.sol/UniswapV3Factory.json');
const POSITIONS = artifact(`${PERIPHERY}/NonfungiblePositionManager.sol/NonfungiblePositionManager.json`);
const QUOTER = artifact(`${PERIPHERY}/lens/QuoterV2.sol/QuoterV2.json`);
const FEE = 3000;
const TICKS = 5;

const owner = accountOf('owner');

const free = await listen(createServer());
await free.stop();
const { url } = free;
const anvil = spawn(
  foundry('anvil'),
  [
    '--host=127.0.0.1',
    `--port=${new URL(url).port}`,
    '--chain-id=1',
    '--accounts=0',
    '--hardfork=shanghai',
    '--timestamp=1700000000',
  ],
  { stdio: 'ignore' },
);
process.on('exit', () => anvil.kill());
await until('anvil', () => rpc(url, 'eth_chainId'));
const node = createWalletClient({
  account: owner,
  chain: chainAt(url),
  transport: http(url),
  pollingInterval: 20,
  ccipRead: false,
}).extend(publicActions);

/** Returns a token with code of its own, which the owner and the payee hold. */
async function token(i) {
  const address = addressOf(`quoted token ${i}`);
  await rpc(url, 'anvil_setCode', address, concat([built.token.runtime, toHex(i, { size: 1 })]));
  for (const holder of [owner.address, PAYEE]) {
    await rpc(url, 'anvil_setStorageAt', address, balanceSlot(holder), word(10n ** 27n));
  }
  return address;
}

async function mined(sending) {
  const receipt = await node.waitForTransactionReceipt({ hash: await sending });
  if (receipt.status !== 'success') throw new Error('a transaction of the set-up failed');
  return receipt.contractAddress;
}

const deploy = ({ abi, bytecode }, ...args) => mined(node.deployContract({ abi, bytecode, args }));
const write = (address, { abi }, functionName, ...args) =>
  mined(node.writeContract({ address, abi, functionName, args, gas: 8_000_000n }));
const callOf = (to, abi, functionName, ...args) => ({ to, data: encodeFunctionData({ abi, functionName, args }) });
const answered = async (call) => ({ call, result: await rpc(url, 'eth_call', call, 'latest') });

/** Returns a quote in a new pool with positions around its price, that crosses five of their ends. */
async function quote(pair) {
  const [token0, token1] = pair.toSorted((one, other) => one.localeCompare(other));
  const factory = await deploy(FACTORY);
  const positions = await deploy(POSITIONS, factory, zeroAddress, zeroAddress);
  await write(positions, POSITIONS, 'createAndInitializePoolIfNecessary', token0, token1, FEE, 2n ** 96n);
  for (const address of pair) await write(address, built.token, 'approve', positions, maxUint256);
  for (let i = 1; i <= 2 * TICKS; i++) {
    const amounts = {
      amount0Desired: parseEther('100'),
      amount1Desired: parseEther('100'),
      amount0Min: 0n,
      amount1Min: 0n,
    };
    const range = { token0, token1, fee: FEE, tickLower: -600 * i, tickUpper: 600 * i };
    await write(positions, POSITIONS, 'mint', {
      ...range,
      ...amounts,
      recipient: owner.address,
      deadline: maxUint256,
    });
  }
  const pool = await node.readContract({
    address: factory,
    abi: FACTORY.abi,
    functionName: 'getPool',
    args: [token0, token1, FEE],
  });
  const quoter = await deploy(QUOTER, factory, zeroAddress);
  for (let amountIn = parseEther('500'); amountIn < parseEther('2000'); amountIn += parseEther('20')) {
    const swap = { tokenIn: token0, tokenOut: token1, amountIn, fee: FEE, sqrtPriceLimitX96: 0n };
    const { call, result } = await answered(callOf(quoter, QUOTER.abi, 'quoteExactInputSingle', swap));
    const [, , crossed] = decodeFunctionResult({
      abi: QUOTER.abi,
      functionName: 'quoteExactInputSingle',
      data: result,
    });
    // Its last word is the gas, which depends on the fork.
    if (crossed === TICKS) return { call, result: result.slice(0, -64), contracts: [quoter, pool, ...pair] };
  }
  throw new Error('no quote crosses five ticks');
}

await rpc(url, 'anvil_setBlockTimestampInterval', 12);
await rpc(url, 'anvil_setBalance', owner.address, toHex(parseEther('1000')));
await rpc(url, 'anvil_setCode', MULTICALL, allocation()[MULTICALL].code);
const { BalanceChecker, DeploylessBalances, DeploylessTokens } = compile(new URL('lib/Balances.sol', import.meta.url));
const pair = [await token(0), await token(1)];
const transfer = { from: owner.address, ...callOf(pair[0], built.token.abi, 'transfer', PAYEE, 1n) };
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
  transferGas: await rpc(url, 'eth_estimateGas', transfer),
  quote: await quote(pair),
  accounts: JSON.parse(gunzipSync(Buffer.from((await rpc(url, 'anvil_dumpState')).slice(2), 'hex')).toString())
    .accounts,
};
process.stdout.write(JSON.stringify(world), () => process.exit(0));
