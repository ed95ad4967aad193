// viem, without its time limit.
import { encodeFunctionData, erc20Abi, getAddress, namehash, parseEther, webSocket } from 'viem';
import { expect } from '../lib/context.mjs';
import { accountOf, until } from '../lib/util.mjs';
import { built, HOLDING, PAYEE, TOKENS } from '../lib/world.mjs';
import { safeTransfer } from './calls.mjs';

const holders = [0, 1, 2].map((i) => accountOf(i).address);
const balances = TOKENS.flatMap((address) =>
  holders.map((holder) => ({ address, abi: erc20Abi, functionName: 'balanceOf', args: [holder] })),
);
const token = (functionName, ...args) => ({ address: TOKENS[0], abi: erc20Abi, functionName, args });

async function succeeds(c, what, hash) {
  const receipt = await c.viem().waitForTransactionReceipt({ hash, timeout: 0 });
  expect(what, receipt.status, 'success');
  expect(`the receipt of ${what}`, receipt, await c.viem(c.node).getTransactionReceipt({ hash }));
  return receipt;
}

async function same(c, read, at = c.url) {
  expect('answer', await read(c.viem(at)), await read(c.viem(c.node)));
}

function overWebSocket(c) {
  const client = c.viem(c.url, { transport: webSocket(c.ws, { timeout: 600_000, key: `${Math.random()}` }) });
  c.atEnd(async () => (await client.transport.getRpcClient()).close());
  return client;
}

export const reads = {
  async 'viem-revert-reason'(c) {
    for (const functionName of ['reason', 'custom']) {
      const call = { address: c.probe, abi: c.own.Probe.abi, functionName };
      await same(c, (client) => client.simulateContract(call).catch((error) => error.cause.data));
    }
  },
  'viem-deployless-call': (c) =>
    same(c, (client) =>
      client.readContract({
        abi: c.own.Lens.abi,
        code: c.own.Lens.bytecode,
        functionName: 'balances',
        args: [holders],
      }),
    ),
  'viem-lens-by-override'(c) {
    const address = getAddress(`0x${'69'.repeat(20)}`);
    const stateOverride = [{ address, code: c.own.Lens.runtime }];
    const call = { abi: c.own.Lens.abi, address, functionName: 'balances', args: [holders], stateOverride };
    return same(c, (client) => client.readContract(call));
  },
  async 'viem-verify-message'(c) {
    const signature = await accountOf(0).signMessage({ message: 'hello' });
    expect('valid', await c.viem().verifyMessage({ address: holders[0], message: 'hello', signature }), true);
  },
  async 'viem-name-and-safe'(c) {
    for (const call of [
      { address: c.names, abi: c.own.Names.abi, functionName: 'resolver', args: [namehash('payee.eth')] },
      { address: c.names, abi: c.own.Names.abi, functionName: 'addr', args: [namehash('payee.eth')] },
      { address: c.safe, abi: built.safe.abi, functionName: 'getOwners' },
    ]) {
      await same(c, (client) => client.readContract(call));
    }
  },
};

export const journeys = {
  async 'viem-send-ether'(c) {
    const user = await c.user();
    await succeeds(c, 'the transfer', await c.wallet(user).sendTransaction({ to: PAYEE, value: 1n }));
    await same(c, (client) => client.getBalance(user));
  },
  async 'viem-send-legacy'(c) {
    const sending = c.wallet(await c.user()).sendTransaction({ to: PAYEE, value: 1n, gasPrice: 2n * 10n ** 9n });
    await succeeds(c, 'the transfer', await sending);
  },
  async 'viem-send-all-tokens'(c) {
    const user = await c.user();
    await succeeds(c, 'the transfer', await c.wallet(user).writeContract(token('transfer', PAYEE, HOLDING)));
    expect('balanceOf after the receipt', await c.viem().readContract(token('balanceOf', user.address)), 0n);
  },
  async 'viem-approve-then-swap'(c) {
    await c.takePool();
    const user = await c.user();
    await succeeds(c, 'approve', await c.wallet(user).writeContract(token('approve', c.router, parseEther('100'))));
    const args = [parseEther('100'), 0n, [TOKENS[0], c.weth], user.address, 2n ** 40n];
    const swap = {
      address: c.router,
      abi: built.router.abi,
      functionName: 'swapExactTokensForETH',
      args,
      account: user,
    };
    const { request } = await c.viem().simulateContract(swap);
    await succeeds(c, 'the swap', await c.wallet(user).writeContract(request));
  },
  async 'viem-safe'(c) {
    const { to, data } = safeTransfer(c, PAYEE);
    await succeeds(c, "the Safe's transfer", await c.wallet(accountOf('owner')).sendTransaction({ to, data }));
  },
  async 'viem-upgrade-account'(c) {
    const user = await c.user();
    const wallet = c.wallet(user);
    const authorizationList = [await wallet.signAuthorization({ contractAddress: c.batcher, executor: 'self' })];
    const args = [[{ to: PAYEE, value: 1n, data: '0x' }]];
    const data = encodeFunctionData({ abi: c.own.Batcher.abi, functionName: 'execute', args });
    await succeeds(c, 'the upgrade', await wallet.sendTransaction({ to: user.address, data, authorizationList }));
    await same(c, (client) => client.getCode(user));
  },
  async 'viem-watch-event'(c) {
    const user = await c.user();
    const seen = [];
    const event = { address: TOKENS[0], abi: erc20Abi, eventName: 'Transfer', args: { from: user.address } };
    c.atEnd(c.viem().watchContractEvent({ ...event, onLogs: (logs) => seen.push(...logs) }));
    // It does not say when its filter is there, so events come until it sees one.
    await until('an event', async () => {
      await succeeds(c, 'a transfer', await c.wallet(user, c.node).writeContract(token('transfer', PAYEE, 1n)));
      return seen.length > 0;
    });
    expect('the event', seen[0].args, { from: user.address, to: PAYEE, value: 1n });
  },
  async 'viem-over-websocket'(c) {
    const client = overWebSocket(c);
    const block = await new Promise((onBlock, onError) => c.atEnd(client.watchBlocks({ onBlock, onError })));
    expect('block', block, await c.viem(c.node).getBlock({ blockNumber: block.number }));
    const hash = await c.wallet(await c.user()).sendTransaction({ to: PAYEE, value: 1n });
    expect('status', (await client.waitForTransactionReceipt({ hash, timeout: 0 })).status, 'success');
  },
};

export const alone = {
  async 'viem-open-wallet'(c) {
    const { url } = await c.another();
    const open = (client) => client.multicall({ contracts: balances, allowFailure: false });
    const everyTokenMoves = async () => {
      const wallet = c.wallet(accountOf('owner'), c.node);
      let hash;
      for (const address of TOKENS) {
        const nonce = hash && (await c.viem(c.node).getTransaction({ hash })).nonce + 1;
        hash = await wallet.writeContract({ ...token('transfer', holders[0], 1n), address, nonce, gas: 300_000n });
      }
      await c.mineWith(hash, url);
    };
    await same(c, open, url);
    await everyTokenMoves();
    await same(c, (client) => client.multicall({ contracts: balances, allowFailure: false, batchSize: 0 }), url);
    await everyTokenMoves();
    await same(c, (client) => Promise.all(balances.map((call) => client.readContract(call))), url);
  },
  async 'viem-two-in-a-row'(c) {
    const wallet = c.wallet(await c.user());
    const hashes = [
      await wallet.sendTransaction({ to: PAYEE, value: 1n }),
      await wallet.sendTransaction({ to: PAYEE, value: 2n }),
    ];
    await c.mineWith(hashes[1]);
    for (const hash of hashes) await succeeds(c, 'a transfer', hash);
  },
  async 'viem-speed-up'(c) {
    const wallet = c.wallet(await c.user());
    const transfer = { to: PAYEE, value: 1n, nonce: 0, gas: 300_000n };
    const hash = await wallet.sendTransaction({
      ...transfer,
      maxFeePerGas: 2n * 10n ** 9n,
      maxPriorityFeePerGas: 10n ** 9n,
    });
    let [reason, hasSeen] = [undefined, false];
    const client = c
      .viem()
      .extend((plain) => ({ getTransaction: (args) => plain.getTransaction(args).finally(() => (hasSeen = true)) }));
    const { waitForTransactionReceipt } = await import('viem/actions');
    const waiting = waitForTransactionReceipt(client, {
      hash,
      timeout: 0,
      onReplaced: (replaced) => (reason = replaced.reason),
    });
    await until('viem knows the transaction', () => hasSeen);
    await c.mineWith(
      await wallet.sendTransaction({ ...transfer, maxFeePerGas: 4n * 10n ** 9n, maxPriorityFeePerGas: 2n * 10n ** 9n }),
    );
    await waiting;
    expect('reason', reason, 'repriced');
  },
};
