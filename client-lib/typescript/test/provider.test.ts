import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrowserProvider } from 'ethers';
import { createPublicClient, custom, type Hex } from 'viem';
import { mainnet } from 'viem/chains';
import { provider, ProviderError } from '../src/index.js';
import { keccak } from '../src/trie/keccak.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const ADDRESS = STATE.addressWith(3);
const ACCOUNT = STATE.accounts.get(ADDRESS)!;
const [SLOT, WORD] = [...ACCOUNT.slots][0];
const address: Hex = `0x${ADDRESS}`;

test('viem takes the provider', async () => {
  const transport = custom(provider(await both.connect()));
  const client = createPublicClient({ chain: mainnet, transport });

  assert.equal(await client.getBalance({ address }), ACCOUNT.balance);
  assert.equal(await client.getTransactionCount({ address }), ACCOUNT.nonce);
  assert.equal(await client.getCode({ address }), `0x${ACCOUNT.code}`);
  assert.equal(BigInt((await client.getStorageAt({ address, slot: `0x${SLOT}` }))!), WORD);
  assert.equal(await client.getBlockNumber(), 20_000_003n);
  assert.equal(await client.getChainId(), 1);
  const proof = await client.getProof({ address, storageKeys: [`0x${SLOT}`], blockNumber: 20_000_002n });
  assert.equal(proof.storageProof[0].value, WORD);
  assert.equal(keccak(proof.accountProof[0].slice(2)), STATE.block.stateRoot);
});

test('ethers takes the provider', async () => {
  const ethers = new BrowserProvider(provider(await both.connect()), 1);

  assert.equal(await ethers.getBalance(address), ACCOUNT.balance);
  assert.equal(await ethers.getTransactionCount(address), ACCOUNT.nonce);
  assert.equal(BigInt(await ethers.getStorage(address, BigInt(`0x${SLOT}`))), WORD);
  ethers.destroy();
});

test('viem does not ask again when a party lies', async () => {
  let questions = 0;
  const from = provider(await both.connect());
  const transport = custom({ request: (args) => (questions++, from.request(args)) });
  both.parties[0].behaviour.lie = (_table, _way, rows) => rows.fill(1);

  await assert.rejects(createPublicClient({ transport }).getBalance({ address }));
  assert.equal(questions, 1);
});

test('other methods go where the application says', async () => {
  const asked: string[] = [];
  const answering = (name: string) => ({
    request: async ({ method }: { method: string }) => (asked.push(`${name} ${method}`), '0x2a'),
    on: (event: string) => asked.push(`${name} on ${event}`),
  });
  const client = await both.connect();
  const settings = { chainId: 5, contracts: answering('helios'), fallback: answering('wallet') };
  const full = provider(client, settings);
  const bare = provider(client);

  assert.equal(await full.request({ method: 'eth_chainId' }), '0x5');
  assert.equal(await full.request({ method: 'eth_call', params: [{ to: address }, 'latest'] }), '0x2a');
  assert.equal(await full.request({ method: 'eth_gasPrice' }), '0x2a');
  full.on('accountsChanged', () => {});
  assert.deepEqual(asked, ['helios eth_call', 'wallet eth_gasPrice', 'wallet on accountsChanged']);
  for (const method of ['eth_call', 'eth_createAccessList', 'eth_gasPrice', 'constructor']) {
    await assert.rejects(bare.request({ method }), (error) => error instanceof ProviderError && error.code === 4200);
  }
});

test('wrong parameters are refused', async () => {
  const from = provider(await both.connect());
  const wrong: [string, unknown[]][] = [
    ['eth_getBalance', ['0x12']],
    ['eth_getBalance', [address, 'finalized']],
    ['eth_getBalance', []],
    ['eth_getStorageAt', [address, 'x']],
    ['eth_getProof', [address, ['x']]],
  ];
  for (const [method, params] of wrong) {
    const isRefused = (error: unknown) => error instanceof ProviderError && error.code === -32602;
    await assert.rejects(from.request({ method, params }), isRefused, `${method} ${params}`);
  }
});

test('an off-chain lookup is withheld also where a viem client has it in the cause of its error', async () => {
  const error = Object.assign(new Error('reverted', { cause: { cause: { data: '0x556f183000' } } }), { code: 3 });
  const ethereum = provider(await both.connect(), { contracts: { request: () => Promise.reject(error) } });

  await assert.rejects(ethereum.request({ method: 'eth_call', params: [{}, 'latest'] }), { message: /'ccipRead'/ });
});

test("a contract's request for an off-chain lookup is passed on only with ccipRead", async () => {
  const client = await both.connect();
  const call = { method: 'eth_call', params: [{}, 'latest'] };
  for (const error of [new Error('execution reverted: 556f183000'), { code: -32603, data: { data: '0x556f183000' } }]) {
    const contracts = { request: () => Promise.reject(error) };

    await assert.rejects(provider(client, { contracts }).request(call), { data: undefined, message: /'ccipRead'/ });
    await assert.rejects(provider(client, { contracts, ccipRead: true }).request(call), ({ data }: any) =>
      JSON.stringify(data).includes('0x556f183000'),
    );
  }
});
