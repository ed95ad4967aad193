// Payments as dapps make them: filled in by the endpoint, in two steps, or in one request.
import { getLogsRetryHelper } from '@ponder/utils';
import { createWalletClient, fallback, getContractAddress, http, keccak256, publicActions, toHex } from 'viem';
import { expect } from '../lib/context.mjs';
import { accountOf, ask, hex, rpc, until } from '../lib/util.mjs';
import { chainAt, PAYEE, word } from '../lib/world.mjs';

const HISTORY = '0x0000f90827f1c53a10cb7a02335b175320002935';
const FEES = { chainId: 1, gas: 500_000n, maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 10n ** 8n };

/** Reads 30 accounts, each of which the balance of the one before names. `latest` stands still meanwhile. */
const longCall = (seed) => ({
  data: `0x601e7f${keccak256(toHex(seed)).slice(2)}5b8031015f5260205f2090600190039081602357`,
});

/** Stores its data under the block's number, as a token with checkpoints does. */
const CHECKPOINTS = { data: '0x635f3543555f526004601cf3' };

/** Mines a user's first transaction without the wallet. */
async function prepare(c, user, call) {
  await c.chain.mine(1, { transactions: [await user.signTransaction({ ...call, ...FEES, nonce: 0 })] });
}

const firstContractOf = ({ address }) => getContractAddress({ from: address, nonce: 0n });

async function checkpoints(c) {
  const owner = await c.user();
  await prepare(c, owner, CHECKPOINTS);
  return firstContractOf(owner);
}

/** Each returns two steps, of which the first makes the second possible or dearer. */
const PAIRS = {
  approval: async (c, { address }) => [
    c.tokenCall('approve', address, 7n),
    c.tokenCall('transferFrom', address, PAYEE, 7n),
  ],
  async reset(c, user) {
    await prepare(c, user, c.tokenCall('approve', PAYEE, 5n));
    return [0n, 7n].map((amount) => c.tokenCall('approve', PAYEE, amount));
  },
  deployment: async (_, user) => [CHECKPOINTS, { to: firstContractOf(user), data: word(7) }],
  async delegation(c, user) {
    const authorization = await user.signAuthorization({ address: await checkpoints(c), chainId: 1, nonce: 1 });
    return [
      { to: PAYEE, authorizationList: [authorization] },
      { to: user.address, data: word(7) },
    ];
  },
  async checkpoint(c) {
    const to = await checkpoints(c);
    return [5, 7].map((value) => ({ to, data: word(value) }));
  },
};

/** Starts a wallet whose parties list no block after `held.number`. */
async function walletThatLags(c) {
  const held = { number: Infinity };
  const { options } = await c.parties({
    view({ serving }) {
      if (!serving) return;
      const isShown = (_, i) => serving.window[i].blockNumber <= held.number;
      Object.assign(serving, {
        changeLists: serving.changeLists.filter(isShown),
        window: serving.window.filter(isShown),
        head: serving.window.findLast(isShown),
      });
    },
  });
  return { held, url: (await c.another(options)).url };
}

/** Returns the gas and nonce of a call, on which all ways of asking must agree. */
async function filled(url, call) {
  const { gas, nonce } = (await rpc(url, 'eth_fillTransaction', call)).tx;
  expect('the estimate', await rpc(url, 'eth_estimateGas', call), gas);
  expect('the estimate at pending', await rpc(url, 'eth_estimateGas', call, 'pending'), gas);
  expect('the pending nonce', await rpc(url, 'eth_getTransactionCount', call.from, 'pending'), nonce);
  return { gas: BigInt(gas), nonce: Number(nonce) };
}

async function requireSecondStepSucceeds(c, { url, held }, name) {
  const user = await c.user();
  const [first, second] = await PAIRS[name](c, user);
  const call = { from: user.address, ...second };
  held.number = Infinity;
  held.number = await c.mine(1, url);
  const nonce = Number(await rpc(url, 'eth_getTransactionCount', user.address, 'pending'));
  const signed = await user.signTransaction({ ...first, ...FEES, nonce });
  await rpc(url, 'eth_sendRawTransaction', signed);

  const whilePending = await filled(url, call);
  await c.chain.mine(1, { transactions: [signed] });
  const onceMined = await filled(url, call);

  expect(`${name}: latest`, Number(await rpc(url, 'eth_blockNumber')), held.number);
  expect(`${name}: while the first step was pending`, whilePending, onceMined);
  expect(`${name}: the gas`, hex(onceMined.gas), await rpc(c.node, 'eth_estimateGas', call, 'pending'));
  const last = await user.signTransaction({ ...second, ...FEES, ...onceMined });
  await c.chain.mine(1, { transactions: [last] });
  expect(`${name}: the status`, (await rpc(c.node, 'eth_getTransactionReceipt', keccak256(last))).status, '0x1');
}

export const reads = {
  async 'fill-transaction'(c) {
    const from = accountOf(0).address;
    const tip = { maxPriorityFeePerGas: '0x5' };
    const { r, s, yParity } = await accountOf(0).signAuthorization({ address: c.batcher, chainId: 1, nonce: 1 });
    const authorizationList = [
      { chainId: '0x1', address: c.batcher, nonce: '0x1', yParity: hex(yParity), r: hex(r), s: hex(s) },
    ];
    for (const fields of [
      { to: PAYEE, value: '0x1', ...tip },
      { ...c.tokenCall('transfer', PAYEE, 1n), ...tip, nonce: '0x7' },
      { data: '0x5f5ff3', maxFeePerGas: hex(10 ** 10), ...tip },
      { to: PAYEE, gasPrice: hex(10 ** 10) },
      { to: PAYEE, gasPrice: hex(10 ** 10), gas: '0x1', accessList: [{ address: PAYEE, storageKeys: [word(1)] }] },
      { to: from, authorizationList, ...tip },
      { to: PAYEE, blobVersionedHashes: [`0x01${'00'.repeat(31)}`], maxFeePerBlobGas: '0x9', ...tip },
      { ...c.probeCall('reason'), ...tip },
      { to: PAYEE, value: hex(10n ** 30n), ...tip },
      { to: PAYEE, chainId: '0x5', ...tip },
      { to: PAYEE, gasPrice: '0x1', ...tip },
      tip,
    ]) {
      await c.same('eth_fillTransaction', { from, ...fields });
    }
  },
};

export const journeys = {
  async 'viem-sends-and-waits-in-one-request'(c) {
    const [relay, other] = [await c.proxy(), await c.proxy()];
    const { url } = await c.another({ relay: relay.url });
    const transport = fallback(
      [url, other.url].map((one) => http(one, { timeout: 600_000 })),
      { retryCount: 0 },
    );
    const wallet = createWalletClient({ account: await c.user(), chain: chainAt(url), transport }).extend(
      publicActions,
    );

    const receipt = await wallet.sendTransactionSync({ to: PAYEE, value: 1n, timeout: 600_000 });

    expect('the receipt', receipt, await c.viem(c.node).getTransactionReceipt({ hash: receipt.transactionHash }));
    expect('what the next RPC of the fallback transport was asked', other.asked, []);
    const asked = new Set(relay.asked.map((request) => JSON.parse(request)[0]));
    expect('what the relay was asked', asked, new Set(['eth_chainId', 'eth_sendRawTransaction']));
  },
};

export const alone = {
  async 'second-steps-succeed'(c) {
    const wallet = await walletThatLags(c);
    for (const name of c.stack.isShort ? ['delegation'] : Object.keys(PAIRS)) {
      await requireSecondStepSucceeds(c, wallet, name);
    }
  },

  async 'pending-is-the-next-block'(c) {
    const [to, user] = [await checkpoints(c), await c.user()];
    await prepare(c, user, { to, data: word(5) });
    const { number } = await c.settled();
    const from = user.address;
    const gasAt = async (block) => Number((await c.same('eth_estimateGas', { from, to, data: word(7) }, block)).result);

    expect('a new checkpoint is dearer', (await gasAt('pending')) > (await gasAt('latest')), true);
    await c.same('eth_createAccessList', { from, to, data: word(7) }, 'pending');
    await c.same('eth_call', { to: HISTORY, data: word(number) }, 'pending');
    // NUMBER, BASEFEE, BLOBBASEFEE, SLOTNUM, and the last two blocks' hashes.
    for (const code of ['43', '48', '4a', '4b', '6001430340', '6002430340']) {
      const call = { from, to, gas: hex(FEES.gas), gasPrice: hex(FEES.maxFeePerGas) };
      await c.same('eth_call', call, 'pending', { [to]: { code: `0x${code}5f5260205ff3` } });
    }
  },

  async 'estimate-after-approval'(c) {
    const user = await c.user();
    const from = user.address;
    for (let nonce = 0; nonce < (c.stack.isShort ? 1 : 20); nonce++) {
      const amount = BigInt(nonce + 1);
      const spending = { from, ...c.tokenCall('transferFrom', from, PAYEE, amount) };
      const approval = await user.signTransaction({ ...c.tokenCall('approve', from, amount), ...FEES, nonce });
      const busy = rpc(c.url, 'eth_call', longCall(`${from} ${nonce}`), 'latest');
      await rpc(c.url, 'eth_sendRawTransaction', approval);
      const whilePending = await rpc(c.url, 'eth_estimateGas', spending, 'pending');
      await c.chain.mine(1, { transactions: [approval] });

      const { result } = await c.same('eth_estimateGas', spending);

      expect(`round ${nonce}, while the approval was pending`, whilePending, result ?? 'gas');
      await busy;
    }
  },

  async 'logs-in-the-ranges-of-ponder'(c) {
    const { url } = await c.another({ searchBlocks: 16, upstream: c.node });
    const { number } = await c.settled(url);
    const params = [{ fromBlock: hex(number - 39), toBlock: hex(number) }];

    const { error } = await ask(url, 'eth_getLogs', ...params);
    const { ranges } = getLogsRetryHelper({ params, error });

    expect('ranges', ranges?.length, 3);
    for (const range of ranges) await c.sameAt(url, 'eth_getLogs', range);
  },

  async 'pending-loses-its-nonce-to-an-authorization'(c) {
    c.atEnd(() => rpc(c.node, 'debug_clearTxpool'));
    const [user, sponsor] = [await c.user(), await c.user()];
    await c.same('eth_getTransactionCount', user.address, 'pending');
    const hash = await rpc(
      c.url,
      'eth_sendRawTransaction',
      await user.signTransaction({ to: PAYEE, ...FEES, nonce: 0 }),
    );
    const authorizationList = [await user.signAuthorization({ address: c.batcher, chainId: 1, nonce: 0 })];
    const sponsored = await sponsor.signTransaction({ to: PAYEE, authorizationList, ...FEES, nonce: 0 });
    await c.chain.mine(1, { transactions: [sponsored] });
    await c.settled();

    // geth's pool and the wallet's cache both follow the new block in the background.
    for (const at of [c.node, c.url]) {
      await until('null', async () => (await rpc(at, 'eth_getTransactionByHash', hash)) === null);
    }
    await c.same('eth_getTransactionCount', user.address, 'pending');
  },
};
