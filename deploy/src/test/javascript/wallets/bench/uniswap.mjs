// Deploys pools of Uniswap V2 and V3.
import { encodePacked, maxUint256, parseEther, toHex, zeroAddress } from 'viem';
import { artifact, built } from '../lib/world.mjs';
import { callOf, deploy, owner, read, send, write } from './anvil.mjs';

/** @typedef {import('viem').Address} Address */

const PERIPHERY = '@uniswap/v3-periphery/artifacts/contracts';
const FACTORY = artifact('@uniswap/v3-core/artifacts/contracts/UniswapV3Factory.sol/UniswapV3Factory.json');
const POSITIONS = artifact(`${PERIPHERY}/NonfungiblePositionManager.sol/NonfungiblePositionManager.json`);
const QUOTER = artifact(`${PERIPHERY}/lens/QuoterV2.sol/QuoterV2.json`);
const FEE = 3000;
const TICKS = 5;

/**
 * Creates a pool with positions around its price.
 *
 * @param {Address} positions
 * @param {Address[]} pair
 */
async function createPool(positions, pair) {
  const [token0, token1] = pair;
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
}

/**
 * Returns a quote that crosses five ends of positions.
 *
 * @param {Address} quoter
 * @param {Address[]} pair
 */
async function quoteIn(quoter, [tokenIn, tokenOut]) {
  for (let amountIn = parseEther('500'); amountIn < parseEther('2000'); amountIn += parseEther('20')) {
    const swap = { tokenIn, tokenOut, amountIn, fee: FEE, sqrtPriceLimitX96: 0n };
    const [, , crossed] = await read(quoter, QUOTER, 'quoteExactInputSingle', swap);
    if (crossed === TICKS) return callOf(quoter, QUOTER, 'quoteExactInputSingle', swap);
  }
  throw new Error('no quote crosses five ticks');
}

/**
 * Returns quotes in three equal pools between four tokens. Only the first pool is listed.
 *
 * @param {Address[]} tokens
 */
export async function uniswapV3(tokens) {
  const [a, b, c, d] = tokens.toSorted((one, other) => one.localeCompare(other));
  const factory = await deploy(FACTORY);
  const positions = await deploy(POSITIONS, factory, zeroAddress, zeroAddress);
  await createPool(positions, [a, b]);
  await createPool(positions, [b, c]);
  await createPool(positions, [c, d]);
  const quoter = await deploy(QUOTER, factory, zeroAddress);
  const path = encodePacked(['address', 'uint24', 'address', 'uint24', 'address'], [b, FEE, c, FEE, d]);
  return {
    listed: [quoter, await read(factory, FACTORY, 'getPool', a, b, FEE), ...tokens],
    quote: await quoteIn(quoter, [a, b]),
    unlistedQuote: await quoteIn(quoter, [b, c]),
    twoPoolQuote: callOf(quoter, QUOTER, 'quoteExactInput', path, parseEther('100')),
  };
}

/**
 * Returns a swap of ether for a token. Neither the token nor the pair is listed.
 *
 * @param {Address} token
 */
export async function uniswapV2(token) {
  const weth = await deploy(built.weth);
  const router = await deploy(built.router, await deploy(built.factory, owner.address), weth);
  const liquidity = parseEther('100');
  await write(token, built.token, 'approve', router, liquidity);
  await send(
    callOf(router, built.router, 'addLiquidityETH', token, liquidity, 0n, 0n, owner.address, maxUint256),
    liquidity,
  );
  const swap = callOf(
    router,
    built.router,
    'swapExactETHForTokens',
    parseEther('0.9'),
    [weth, token],
    owner.address,
    maxUint256,
  );
  return { listed: [router, weth], swap: { ...swap, value: toHex(parseEther('1')) } };
}
