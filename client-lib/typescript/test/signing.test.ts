// What either provider lets the wallet behind `fallback` sign, and what it learns from that wallet.
import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { createWalletClient, custom } from 'viem';
import { mainnet } from 'viem/chains';
import { provider } from '../src/index.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';
import { vectors } from './vectors.js';
import { slowTest } from './slow.js';

const both = new TwoParties(new FakeState(Random.printed()));
const SIGNED = vectors('wallet/story-body.json').transactions[0];
const HASH = '0x33469b22e9f636356c4160a87eb19df52b7412e8eac32a4a55ffe88ea8350788';
const from = '0x9d8a62f656a8d1615c1294fd71e9cfb3e4855a4f';
const WITH_TRANSACTION = [
  'eth_sendTransaction',
  'eth_signTransaction',
  'personal_sendTransaction',
  'wallet_sendTransaction',
];
const SIGNING = [
  ...WITH_TRANSACTION,
  'eth_sign',
  'personal_sign',
  'eth_signTypedData_v4',
  'wallet_sendCalls',
  'wallet_grantPermissions',
  'vendor_batch',
];

class FakeWallet extends EventEmitter {
  readonly got: any[] = [];
  chain: unknown = '0x1';
  transaction: unknown = null;

  async request({ method, params }: { method: string; params?: any }): Promise<unknown> {
    if (method === 'eth_chainId') {
      return this.chain instanceof Error ? Promise.reject(this.chain) : this.chain;
    }
    if (method === 'eth_accounts' || method === 'eth_getTransactionByHash') {
      return method === 'eth_accounts' ? [from] : this.transaction;
    }
    this.got.push(Array.isArray(params) ? params[0] : params);
    return HASH;
  }
}

const PROVIDERS = {
  provider: async (fallback: FakeWallet) =>
    provider(await both.connect(), { fallback, chainId: 1, forward: ['vendor_batch'] }),
  connectProvider: (fallback: FakeWallet) => both.provider({ fallback, chainId: 1, forward: ['vendor_batch'] }),
};

for (const [name, connect] of Object.entries(PROVIDERS)) {
  test(`${name} has nothing signed by a wallet that is on another chain, or fails to say`, async () => {
    const wallet = new FakeWallet();
    const ethereum = await connect(wallet);
    const viem = createWalletClient({ chain: mainnet, account: from, transport: custom(ethereum) });

    for (wallet.chain of ['0xa', 10, 'eip155:10', `0x${'f'.repeat(20)}`, null, new Error('Locked.')]) {
      await assert.rejects(viem.sendTransaction({ to: from, value: 10n ** 18n }), /nothing is s/);
      for (const method of SIGNING) {
        await assert.rejects(ethereum.request({ method, params: [{ from }] }), { code: -32000 }, method);
      }
    }
    assert.deepEqual(wallet.got, []);
  });

  test(`${name} binds a transaction to its chain, also for a signer that has no chain`, async () => {
    const wallet = new FakeWallet();
    const ethereum = await connect(wallet);

    for (wallet.chain of ['0x1', 'eip155:1', Object.assign(new Error('No such method.'), { code: 4200 })]) {
      for (const method of WITH_TRANSACTION) {
        await ethereum.request({ method, params: [Object.freeze({ from })] });
        await assert.rejects(ethereum.request({ method, params: [{ from, chainId: '0xa' }] }), { code: -32602 });
        assert.deepEqual(wallet.got.splice(0), [{ from, chainId: '0x1' }]);
      }
    }
  });

  test(`${name} forwards parameters that are given by name`, async () => {
    const wallet = new FakeWallet();
    const ethereum = await connect(wallet);

    await ethereum.request({ method: 'wallet_sendTransaction', params: { from } });
    assert.deepEqual(wallet.got, [{ from, chainId: '0x1' }]);
  });

  test(`${name} stays on its chain, and lets the wallet come back to it`, async () => {
    const wallet = Object.assign(new FakeWallet(), { chain: '0x89' });
    const ethereum = await connect(wallet);
    const switchTo = (chainId: string) =>
      ethereum.request({ method: 'wallet_switchEthereumChain', params: [{ chainId }] });

    ethereum.on('chainChanged', () => assert.fail('The chain has not changed.'));
    wallet.emit('chainChanged', '0x89');
    const announced: string[] = [];
    ethereum.on('connect', ({ chainId }) => announced.push(chainId));
    wallet.emit('connect', { chainId: '0x89' });
    assert.deepEqual([...new Set(announced), await ethereum.request({ method: 'net_version' })], ['0x1', '1']);
    await ethereum.request({ method: 'eth_requestAccounts' });
    await assert.rejects(switchTo('0xa'), /must be 0x1/);
    await switchTo('0x1');
    assert.deepEqual(wallet.got, [undefined, { chainId: '0x1' }]);
  });
}

slowTest('what the wallet has signed is pending once the wallet shows fields that fit the hash', async () => {
  const wallet = new FakeWallet();
  const ethereum = await PROVIDERS.connectProvider(wallet);
  const told: string[] = [];
  ethereum.on('droppedTransaction', ({ message }) => told.push(message));
  const listedAfter = async (transaction: unknown) => {
    wallet.transaction = transaction;
    await ethereum.request({ method: 'eth_getTransactionCount', params: [from, 'pending'] });
    return ethereum.pendingTransactions();
  };

  await ethereum.request({ method: 'eth_sendTransaction', params: [{ from }] });
  assert.deepEqual(await listedAfter({ ...SIGNED, hash: HASH, nonce: '0x0' }), []);
  assert.deepEqual(await listedAfter(SIGNED), [
    { hash: HASH, from, nonce: 9, to: SIGNED.to, value: 10n ** 18n, ageBlocks: 0 },
  ]);

  assert.throws(() => ethereum.forgetTransaction('0x12'), { code: -32602 });
  const forgotten = ethereum.forgetTransaction(HASH);
  assert.deepEqual(await listedAfter(SIGNED), []);
  assert.deepEqual(told, [forgotten?.message]);
});
