// Transactions that are dropped, replaced and cancelled.
import { BrowserProvider, Wallet } from 'ethers';
import { custom } from 'viem';
import { expect } from '../lib/context.mjs';
import { SendingSequence } from '../lib/sending-sequence.mjs';
import { ask, rpc, until } from '../lib/util.mjs';
import { PAYEE } from '../lib/world.mjs';
import { Random } from './random.mjs';

const STEPS = [
  'send',
  'send',
  'send',
  'replace',
  'replaceElsewhere',
  'drop',
  'mine',
  'reorg',
  'restart',
  'oversized',
  'refused',
];
const PAYMENT = { to: PAYEE, value: 1n };
const GAS = 300_000n;
const feesOf = (gwei) => ({ maxFeePerGas: gwei * 10n ** 9n, maxPriorityFeePerGas: gwei * 10n ** 8n });

/** Returns an EIP-1193 provider for a URL, which lists the methods that it has answered. */
function providerAt(url) {
  const answered = [];
  const request = async ({ method, params = [] }) => {
    const { result, error } = await ask(url, method, ...params);
    answered.push(method);
    if (error) throw Object.assign(new Error(error.message), error);
    return result;
  };
  return { request, answered };
}

/** Returns a wallet that signs for the user, and has geth as its node. */
function walletOf(c, user) {
  return {
    async request({ method, params }) {
      if (method === 'eth_accounts') return [user.address];
      if (method !== 'eth_sendTransaction') return providerAt(c.node).request({ method, params });
      const [{ to, value }] = params;
      return c.wallet(user, c.node).sendTransaction({ to, value: BigInt(value), gas: GAS, ...feesOf(2n) });
    },
  };
}

/** Each sends the payment. Once the library waits for it, it returns the promise of what the library reports. */
const LIBRARIES = {
  async viem(c, url, account) {
    const hash = await c.wallet(account, url).sendTransaction({ ...PAYMENT, gas: GAS, ...feesOf(2n) });
    const ethereum = providerAt(url);
    let reason;
    const reported = c
      .viem(url, { transport: custom(ethereum) })
      .waitForTransactionReceipt({ hash, onReplaced: (replacement) => (reason = replacement.reason) })
      .then(({ transactionHash }) => [reason, transactionHash]);
    // viem ignores a block that comes before it has finished with the last one.
    await until('viem', () => ethereum.answered.includes('eth_getBlockByNumber'));
    return { reported };
  },
  async ethers(c, url, account) {
    const ethereum = providerAt(url);
    const provider = new BrowserProvider(ethereum, 1, { pollingInterval: 100, cacheTimeout: -1 });
    c.atEnd(() => provider.destroy());
    const signer = account.key ? new Wallet(account.key, provider) : await provider.getSigner(account);
    const sent = await signer.sendTransaction({ ...PAYMENT, gasLimit: GAS, ...feesOf(2n) });
    const reported = sent.wait().catch((error) => [error.reason ?? error.message, error.receipt?.hash]);
    // ethers takes the first block number that it polls for old, so wait for a later poll.
    await until('ethers', () => provider.listenerCount('block'));
    ethereum.answered.length = 0;
    await until('ethers', () => ethereum.answered.filter((method) => method === 'eth_blockNumber').length > 2);
    return { reported };
  },
};

/** Replaces a payment behind the endpoint's back, as a wallet's buttons do. `account` is a key or an address. */
async function requireReplacementsReported(c, url, user, account) {
  const replacements = {
    repriced: PAYMENT,
    ...(!c.stack.isShort && { cancelled: { to: user.address, value: 0n }, replaced: { ...PAYMENT, value: 2n } }),
  };
  for (const [library, send] of Object.entries(LIBRARIES)) {
    for (const [reason, fields] of Object.entries(replacements)) {
      const nonce = Number(await rpc(c.node, 'eth_getTransactionCount', user.address, 'latest'));
      const { reported } = await send(c, url, account);
      const raw = await user.signTransaction({ ...fields, ...feesOf(4n), gas: GAS, chainId: 1, nonce });
      const hash = await rpc(c.node, 'eth_sendRawTransaction', raw);
      await c.chain.mine(1, { transactions: [raw] });
      expect(library, await reported, [reason, hash]);
    }
  }
}

export const alone = {
  /** The short form has each step once, and the long form mixes several of each. */
  async 'sending-at-random'(c) {
    c.atEnd(() => rpc(c.node, 'debug_clearTxpool'));
    const random = new Random(`sending ${c.kind}`);
    const endpoint = await c.another();
    await c.settled(endpoint.url);
    const sequence = new SendingSequence(c, endpoint, await c.user(), random);
    const left = Array.from({ length: c.stack.isShort ? 1 : 6 }, () => STEPS).flat();
    const steps = Array.from({ length: left.length }, () => left.splice(random.below(left.length), 1)[0]);
    for (const [index, step] of [...steps, 'finish'].entries()) {
      try {
        await sequence[step]();
        await sequence.compare();
      } catch (cause) {
        throw new Error(`${random.name}, ${step} after ${steps.slice(0, index).join()}: ${cause.message}`, { cause });
      }
    }
  },
  async 'sending-replaced-and-cancelled'(c) {
    const user = await c.user();
    for (const url of [c.url, c.node]) await requireReplacementsReported(c, url, user, user);
  },
  async 'provider-sending-through-a-wallet'(c) {
    const user = await c.user();
    const { url } = await c.another({ wallet: walletOf(c, user) });
    await c.settled(url);
    await requireReplacementsReported(c, url, user, user.address);
  },
};
