// The package through which Kohaku's plugins read the chain, over EIP-1193 and over viem.
import { expect } from '../lib/context.mjs';
import { accountOf, require, rpc, until } from '../lib/util.mjs';
import { PAYEE, TOKENS } from '../lib/world.mjs';

/** @param {string} url */
function overEip1193(url) {
  const { raw } = require('@kohaku-eth/provider/raw');
  return raw({ request: ({ method, params = [] }) => rpc(url, method, ...params) });
}

export const reads = {
  async 'kohaku-open-wallet'(c) {
    const { viem } = require('@kohaku-eth/provider/viem');
    const { address } = accountOf(1);
    /** @param {import('@kohaku-eth/provider').EthereumProvider} kohaku */
    const open = (kohaku) =>
      Promise.all([
        kohaku.getChainId(),
        kohaku.getBlockNumber(),
        kohaku.getBalance(address),
        kohaku.getCode(accountOf('delegated').address),
        kohaku.call({ to: TOKENS[0], input: c.tokenCall('balanceOf', address).data }),
        kohaku.estimateGas({ from: address, to: TOKENS[0], input: c.tokenCall('transfer', PAYEE, 1n).data }),
        kohaku.getTransactionReceipt(c.oldTransaction),
        kohaku.getLogs({ address: TOKENS[0], fromBlock: 1n, toBlock: 20n }),
      ]);
    expect('over EIP-1193', await open(overEip1193(c.url)), await open(overEip1193(c.node)));
    expect('over viem', await open(viem(c.viem())), await open(viem(c.viem(c.node))));
  },
};

export const journeys = {
  async 'kohaku-send-tokens'(c) {
    const kohaku = overEip1193(c.url);
    const transfer = { ...c.tokenCall('transfer', PAYEE, 1n), gasPrice: 2n * (await kohaku.getGasPrice()) };
    const hash = await c.wallet(await c.user()).sendTransaction(transfer);
    // It gives up after 10 s, which is less than a slot of mainnet.
    await until('the receipt', () => kohaku.waitForTransaction(hash).then(() => true));
    const receipt = await kohaku.getTransactionReceipt(hash);
    expect('outcome', [receipt.status, receipt.logs.length], [1n, 1]);
    expect('receipt', receipt, await overEip1193(c.node).getTransactionReceipt(hash));
  },
};

export const alone = {
  async 'kohaku-all-logs-of-a-pool'(c) {
    const { url } = await c.another({ upstream: c.node, publicLogs: [TOKENS[0]], searchBlocks: 64 });
    const filter = { address: TOKENS[0], fromBlock: 0n, toBlock: BigInt((await c.settled(url)).number) };
    const logs = await overEip1193(url).getLogs(filter);
    expect('there are logs', logs.length > 0, true);
    expect('logs', logs, await overEip1193(c.node).getLogs(filter));
  },
};
