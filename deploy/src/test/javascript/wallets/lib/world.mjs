// What a wallet meets on mainnet: tokens, Multicall3, Uniswap V2, a Safe, a delegated account.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  concat,
  createPublicClient,
  createWalletClient,
  encodeAbiParameters,
  encodeFunctionData,
  http,
  keccak256,
  namehash,
  pad,
  parseEther,
  toHex,
  zeroAddress,
} from 'viem';
import { accountOf, hex, require } from './util.mjs';

export const MULTICALL = '0xca11bde05977b3631167028862be2a173976ca11';
export const USERS = 300;
export const HOLDING = parseEther('1000');
export const PAYEE = accountOf('payee').address;
export const ABSENT = `0x${'ab'.repeat(20)}`;
export const chainAt = (url) => ({
  id: 1,
  name: 'Test',
  nativeCurrency: { name: 'Ether', symbol: 'ETH', decimals: 18 },
  rpcUrls: { default: { http: [url] } },
  contracts: { multicall3: { address: MULTICALL } },
});

export function artifact(name) {
  const { abi, bytecode, deployedBytecode } = require(name);
  return { abi, bytecode: bytecode.startsWith('0x') ? bytecode : `0x${bytecode}`, runtime: deployedBytecode };
}

const SAFE = '@safe-global/safe-contracts/build/artifacts/contracts';
export const built = {
  token: artifact('@openzeppelin/contracts/build/contracts/ERC20PresetFixedSupply.json'),
  proxy: artifact('@openzeppelin/contracts/build/contracts/ERC1967Proxy.json'),
  beaconProxy: artifact('@openzeppelin/contracts/build/contracts/BeaconProxy.json'),
  beacon: artifact('@openzeppelin/contracts/build/contracts/UpgradeableBeacon.json'),
  factory: artifact('@uniswap/v2-core/build/UniswapV2Factory.json'),
  router: artifact('@uniswap/v2-periphery/build/UniswapV2Router02.json'),
  weth: artifact('@uniswap/v2-periphery/build/WETH9.json'),
  safe: artifact(`${SAFE}/Safe.sol/Safe.json`),
  safeProxy: artifact(`${SAFE}/proxies/SafeProxy.sol/SafeProxy.json`),
};

export const word = (value) => pad(toHex(value));
export const addressOf = (name) => `0x${keccak256(toHex(name)).slice(-40)}`;
export const IMPLEMENTATION_SLOT = word(BigInt(keccak256(toHex('eip1967.proxy.implementation'))) - 1n);

export const TOKENS = Array.from({ length: 20 }, (_, i) => addressOf(`token ${i}`));
export const balanceSlot = (holder) =>
  keccak256(encodeAbiParameters([{ type: 'address' }, { type: 'uint256' }], [holder, 0n]));

export const BEHIND_BEACON = addressOf('token behind a beacon');

export function allocation() {
  const owner = accountOf('owner').address;
  const users = Array.from({ length: USERS }, (_, i) => accountOf(i).address);
  const { multicall3Bytecode } = require(join(dirname(require.resolve('viem')), 'constants/contracts.js'));
  const contract = (code, storage = {}) => ({ balance: '0x0', nonce: '0x1', code, storage });
  const alloc = {
    [owner]: { balance: hex(parseEther('100000')) },
    [accountOf('delegated').address]: { balance: hex(parseEther('10')) },
    // Its code follows the last instruction of its constructor.
    [MULTICALL]: contract(`0x${multicall3Bytecode.slice(multicall3Bytecode.indexOf('f3fe') + 4)}`),
    ...Object.fromEntries(users.map((user) => [user, { balance: hex(parseEther('10')) }])),
  };
  TOKENS.forEach((token, i) => {
    const symbol = concat([pad(toHex(`T${i}`), { dir: 'right', size: 31 }), toHex(2 * `T${i}`.length, { size: 1 })]);
    const storage = { [balanceSlot(owner)]: word(10n ** 27n), [word(2)]: word(10n ** 28n), [word(4)]: symbol };
    users.forEach((user, j) => {
      if (i === 0 || (j < 3 && (i + j) % 3)) {
        storage[balanceSlot(user)] = word(i === 0 ? HOLDING : 1000 * i + j + 1);
      }
    });
    // Real tokens differ in their code, and some stand behind a proxy: here every fourth.
    const code = concat([built.token.runtime, toHex(i, { size: 1 })]);
    const behind = addressOf(`implementation ${i}`);
    alloc[token] = contract(code, storage);
    if (i % 4 === 3) {
      alloc[token] = contract(built.proxy.runtime, { ...storage, [IMPLEMENTATION_SLOT]: pad(behind) });
      alloc[behind] = contract(code);
    }
  });
  const [beacon, ofBeacon] = [addressOf('beacon'), addressOf('implementation of the beacon')];
  const beaconSlot = word(BigInt(keccak256(toHex('eip1967.proxy.beacon'))) - 1n);
  alloc[BEHIND_BEACON] = contract(built.beaconProxy.runtime, {
    [beaconSlot]: pad(beacon),
    [balanceSlot(users[0])]: word(7),
  });
  alloc[beacon] = contract(built.beacon.runtime, { [word(1)]: pad(ofBeacon) });
  alloc[ofBeacon] = contract(concat([built.token.runtime, '0xbe']));
  return alloc;
}

export function compile(file, evmVersion = 'cancun') {
  const sources = { own: { content: readFileSync(file, 'utf8') } };
  const outputSelection = { '*': { '*': ['abi', 'evm.bytecode.object', 'evm.deployedBytecode.object'] } };
  const settings = { optimizer: { enabled: true }, evmVersion, metadata: { appendCBOR: false }, outputSelection };
  const input = JSON.stringify({ language: 'Solidity', sources, settings });
  // solc would end the process at any library's unhandled rejection.
  const listeners = process.listeners('unhandledRejection');
  const solc = require('solc');
  process.removeAllListeners('unhandledRejection');
  listeners.forEach((listener) => process.on('unhandledRejection', listener));
  const { contracts, errors } = JSON.parse(solc.compile(input));
  if (!contracts) throw new Error(errors[0].formattedMessage);
  return Object.fromEntries(
    Object.entries(contracts.own).map(([name, { abi, evm }]) => [
      name,
      { abi, bytecode: `0x${evm.bytecode.object}`, runtime: `0x${evm.deployedBytecode.object}` },
    ]),
  );
}

/** Deploys what has a constructor, and leaves a transaction that lies before the parties' window. */
export async function fill(chain) {
  // geth has made a block at its start, with today's time. The chain is to stay days behind.
  await chain.rewind(0);
  const own = compile(new URL('Contracts.sol', import.meta.url));
  const owner = accountOf('owner');
  const options = { chain: chainAt(chain.url), transport: http(chain.url) };
  const wallet = createWalletClient({ ...options, account: owner });
  const mined = async (sending) => {
    const hash = await sending;
    await chain.mineWith(hash);
    const receipt = await createPublicClient(options).getTransactionReceipt({ hash });
    if (receipt.status !== 'success') throw new Error('a transaction of the set-up failed');
    return receipt;
  };
  const deploy = async ({ abi, bytecode }, ...args) =>
    (await mined(wallet.deployContract({ abi, bytecode, args }))).contractAddress;
  const write = (address, { abi }, functionName, args, value) =>
    mined(wallet.writeContract({ address, abi, functionName, args, value }));

  const weth = await deploy(built.weth);
  const router = await deploy(built.router, await deploy(built.factory, owner.address), weth);
  const liquidity = parseEther('1000000');
  await write(TOKENS[0], built.token, 'approve', [router, liquidity]);
  await write(
    router,
    built.router,
    'addLiquidityETH',
    [TOKENS[0], liquidity, 0n, 0n, owner.address, 2n ** 40n],
    parseEther('1000'),
  );

  const safe = await deploy(built.safeProxy, await deploy(built.safe));
  await write(safe, built.safe, 'setup', [
    [owner.address],
    1n,
    zeroAddress,
    '0x',
    zeroAddress,
    zeroAddress,
    0n,
    zeroAddress,
  ]);
  await write(TOKENS[0], built.token, 'transfer', [safe, HOLDING]);

  const [probe, batcher, names] = [await deploy(own.Probe), await deploy(own.Batcher), await deploy(own.Names)];
  await write(names, own.Names, 'set', [namehash('payee.eth'), accountOf(1).address]);
  const delegated = accountOf('delegated');
  const authorizationList = [await delegated.signAuthorization({ address: batcher, chainId: 1, nonce: 0 })];
  const data = encodeFunctionData({ abi: own.Batcher.abi, functionName: 'version' });
  await mined(wallet.sendTransaction({ to: delegated.address, authorizationList, data }));

  const old = await write(TOKENS[1], built.token, 'transfer', [accountOf(0).address, 5n]);
  await chain.mine(70);
  return { own, weth, router, safe, probe, batcher, names, oldTransaction: old.transactionHash };
}
