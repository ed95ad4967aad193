// MetaMask's own controllers, put together as the extension does, with all of its outside services switched off.
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { listen, require, until } from './util.mjs';

const NETWORK = 'test';

/** The controller has no setting against asking MetaMask's service which chains are rollups. */
function switchOffRollupList() {
  const folder = dirname(require.resolve('@metamask/transaction-controller'));
  const { OptimismLayer1GasFeeFlow } = require(join(folder, 'gas-flows/OptimismLayer1GasFeeFlow.cjs'));
  OptimismLayer1GasFeeFlow.fetchOptimismSupportedChains = async () => null;
}

function networkOf(messenger, url) {
  const { NetworkController } = require('@metamask/network-controller');
  const configuration = {
    chainId: '0x1',
    name: 'Test',
    nativeCurrency: 'ETH',
    blockExplorerUrls: [],
    defaultRpcEndpointIndex: 0,
    rpcEndpoints: [{ type: 'custom', networkClientId: NETWORK, url, failoverUrls: [] }],
  };
  return new NetworkController({
    messenger,
    infuraProjectId: 'none',
    getRpcServiceOptions: () => ({ fetch, btoa }),
    getBlockTrackerOptions: () => ({ pollingInterval: 500, retryTimeout: 500 }),
    state: {
      selectedNetworkClientId: NETWORK,
      networksMetadata: {},
      networkConfigurationsByChainId: { '0x1': configuration },
    },
  });
}

/** Opens a wallet with one account. `state` is what an earlier one had of its transactions. */
export async function openMetaMask(c, user, url = c.url, state) {
  const { Messenger } = require('@metamask/messenger');
  const { GasFeeController } = require('@metamask/gas-fee-controller');
  const { TransactionController } = require('@metamask/transaction-controller');
  switchOffRollupList();
  const root = new Messenger({ namespace: 'Root' });
  const messengerOf = (namespace, actions = [], events = []) => {
    const messenger = new Messenger({ namespace, parent: root });
    root.delegate({ messenger, actions, events });
    return messenger;
  };
  const network = networkOf(messengerOf('NetworkController'), url);
  await network.initializeProvider();
  const account = { id: 'one', address: user.address };
  const others = {
    'AccountsController:getSelectedAccount': () => account,
    'AccountsController:getState': () => ({ internalAccounts: { accounts: { one: account } } }),
    'RemoteFeatureFlagController:getState': () => ({ remoteFeatureFlags: {} }),
    'ApprovalController:addRequest': async () => ({ resultCallbacks: { success() {}, error() {} } }),
  };
  for (const [action, handler] of Object.entries(others)) {
    messengerOf(action.split(':')[0]).registerActionHandler(action, handler);
  }
  const ofNetwork = ['getNetworkClientById', 'findNetworkClientIdByChainId', 'getState', 'getEIP1559Compatibility'].map(
    (action) => `NetworkController:${action}`,
  );
  // Without its fee service, it takes fees from the node.
  const noService = c.stopAtEnd(await listen(createServer((_, response) => response.writeHead(404).end())));
  const fees = new GasFeeController({
    messenger: messengerOf('GasFeeController', ofNetwork, ['NetworkController:networkDidChange']),
    getProvider: () => network.getProviderAndBlockTracker().provider,
    getCurrentNetworkEIP1559Compatibility: () => network.getEIP1559Compatibility(),
    getCurrentNetworkLegacyGasAPICompatibility: () => false,
    EIP1559APIEndpoint: noService.url,
    legacyAPIEndpoint: noService.url,
  });
  const transactions = new TransactionController({
    messenger: messengerOf(
      'TransactionController',
      [...ofNetwork, ...Object.keys(others)],
      ['NetworkController:stateChange'],
    ),
    getCurrentNetworkEIP1559Compatibility: () => network.getEIP1559Compatibility(),
    getGasFeeEstimates: (options) => fees.fetchGasFeeEstimates(options),
    getNetworkClientRegistry: () => network.getNetworkClientRegistry(),
    getNetworkState: () => network.state,
    isFirstTimeInteractionEnabled: () => false,
    isSimulationEnabled: () => false,
    incomingTransactions: { isEnabled: () => false },
    disableSwaps: true,
    sign: async (transaction) => transaction.sign(Buffer.from(user.key.slice(2), 'hex')),
    hooks: {},
    state,
  });
  const close = async () => {
    transactions.destroy();
    fees.destroy();
    await network.destroy();
  };
  c.atEnd(close);
  const metaOf = (id) => transactions.state.transactions.find((one) => one.id === id);
  return {
    transactions,
    provider: network.getNetworkClientById(NETWORK).provider,
    close,
    metaOf,
    /** Returns the transaction's id once it is sent. */
    async send(fields) {
      const { result, transactionMeta } = await transactions.addTransaction(
        { from: user.address, value: '0x0', ...fields },
        { networkClientId: NETWORK, origin: 'metamask' },
      );
      await result;
      return transactionMeta.id;
    },
    /** Returns what the wallet shows in the end, and the status of the receipt. */
    async outcome(id) {
      await until('an outcome', () => metaOf(id).status !== 'submitted');
      return [metaOf(id).status, metaOf(id).txReceipt?.status];
    },
  };
}
