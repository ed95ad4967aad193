// Deploys a market of Aave V3 from the bytecode in Aave's packages. Its price feeds return constants.
import { maxUint256, parseEther, parseUnits, zeroAddress } from 'viem';
import { require } from '../lib/util.mjs';
import { addressOf, built, PAYEE } from '../lib/world.mjs';
import { callOf, deploy, owner, read, write } from './anvil.mjs';

/** @typedef {import('viem').Address} Address */
/** @typedef {import('./anvil.mjs').Artifact & { linkReferences: object }} Artifact */

/** @type {(path: string, from?: string) => Artifact} */
const load = (path, from = 'core') =>
  require(`@aave/${from}-v3/artifacts/contracts/${path}.sol/${path.split('/').at(-1)}.json`);

const PROVIDER = load('protocol/configuration/PoolAddressesProvider');
const ACL = load('protocol/configuration/ACLManager');
const POOL = load('protocol/pool/Pool');
const CONFIGURATOR = load('protocol/pool/PoolConfigurator');
const PAGE = load('misc/UiPoolDataProviderV3', 'periphery');
const BALANCES = load('misc/WalletBalanceProvider', 'periphery');
const DOLLAR = 10n ** 8n;
const VARIABLE_RATE = 2n;
const RATE_CURVE = ['0.8', '0', '0.04', '0.75', '0.005', '0.75', '0.01', '0.08', '0.2'].map((rate) =>
  parseUnits(rate, 27),
);

/** @type {Map<string, Address>} */
const libraries = new Map();

/**
 * Deploys the libraries that a contract needs, and returns it with their addresses.
 *
 * @param {Artifact} contract
 * @returns {Promise<Artifact>}
 */
async function linked(contract) {
  let { bytecode } = contract;
  for (const [name, [{ start }]] of Object.values(contract.linkReferences).flatMap(Object.entries)) {
    if (!libraries.has(name)) libraries.set(name, await deploy(await linked(load(`protocol/libraries/logic/${name}`))));
    const placeholder = bytecode.slice(2 + 2 * start, 42 + 2 * start);
    bytecode = bytecode.replaceAll(placeholder, libraries.get(name).slice(2));
  }
  return { ...contract, bytecode };
}

/** @param {Address[]} assets */
async function createMarket(assets) {
  const provider = await deploy(PROVIDER, 'Market', owner.address);
  const set = (name, address) => write(provider, PROVIDER, `set${name}`, address);
  await set('ACLAdmin', owner.address);
  const acl = await deploy(ACL, provider);
  await set('ACLManager', acl);
  await write(acl, ACL, 'addPoolAdmin', owner.address);
  await set('PoolImpl', await deploy(await linked(POOL), provider));
  await set('PoolConfiguratorImpl', await deploy(await linked(CONFIGURATOR)));
  await set('PoolDataProvider', await deploy(load('misc/AaveProtocolDataProvider'), provider));
  const feeds = [];
  for (const i of assets.keys()) {
    feeds.push(await deploy(load('mocks/oracle/CLAggregators/MockAggregator'), BigInt(1 + i) * DOLLAR));
  }
  await set(
    'PriceOracle',
    await deploy(load('misc/AaveOracle'), provider, assets, feeds, zeroAddress, zeroAddress, DOLLAR),
  );
  return { provider, pool: await read(provider, PROVIDER, 'getPool'), feed: feeds[0] };
}

/**
 * @param {Address} provider
 * @param {Address} pool
 * @param {Address[]} assets
 */
async function addReserves(provider, pool, assets) {
  const configurator = await read(provider, PROVIDER, 'getPoolConfigurator');
  const common = {
    aTokenImpl: await deploy(load('protocol/tokenization/AToken'), pool),
    stableDebtTokenImpl: await deploy(load('protocol/tokenization/StableDebtToken'), pool),
    variableDebtTokenImpl: await deploy(load('protocol/tokenization/VariableDebtToken'), pool),
    interestRateStrategyAddress: await deploy(
      load('protocol/pool/DefaultReserveInterestRateStrategy'),
      provider,
      ...RATE_CURVE,
    ),
    incentivesController: await deploy(load('rewards/RewardsController', 'periphery'), owner.address),
    underlyingAssetDecimals: 18,
    treasury: addressOf('treasury'),
    aTokenName: 'Supplied',
    aTokenSymbol: 'A',
    variableDebtTokenName: 'Variable debt',
    variableDebtTokenSymbol: 'V',
    stableDebtTokenName: 'Stable debt',
    stableDebtTokenSymbol: 'S',
    params: '0x',
  };
  for (const asset of assets) {
    await write(configurator, CONFIGURATOR, 'initReserves', [{ ...common, underlyingAsset: asset }]);
    await write(configurator, CONFIGURATOR, 'configureReserveAsCollateral', asset, 7500n, 8000n, 10_500n);
    await write(configurator, CONFIGURATOR, 'setReserveBorrowing', asset, true);
    await write(asset, built.token, 'approve', pool, maxUint256);
    await write(pool, POOL, 'supply', asset, parseEther('100000'), PAYEE, 0);
  }
}

/**
 * Returns the calls of a user who has supplied two assets and borrowed a third. Two thirds of the assets are listed, and
 * none of Aave's contracts.
 *
 * @param {Address[]} assets
 */
export async function aave(assets) {
  const user = owner.address;
  const { provider, pool, feed } = await createMarket(assets);
  await addReserves(provider, pool, assets);
  for (const asset of assets.slice(0, 2)) await write(pool, POOL, 'supply', asset, parseEther('10000'), user, 0);
  await write(pool, POOL, 'borrow', assets[2], parseEther('1000'), VARIABLE_RATE, 0, user);
  const page = await deploy(PAGE, feed, feed);
  return {
    listed: assets.slice(0, Math.round((2 * assets.length) / 3)),
    borrow: callOf(pool, POOL, 'borrow', assets[2], parseEther('100'), VARIABLE_RATE, 0, user),
    withdraw: callOf(pool, POOL, 'withdraw', assets[0], parseEther('100'), user),
    page: [
      callOf(page, PAGE, 'getReservesData', provider),
      callOf(page, PAGE, 'getUserReservesData', provider, user),
      callOf(await deploy(BALANCES), BALANCES, 'getUserWalletBalances', provider, user),
    ],
  };
}
