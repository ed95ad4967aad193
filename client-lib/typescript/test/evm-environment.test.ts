// What a call sees of its block, and how much gas it may have there.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HeaderJson } from '../src/wallet/blocks/header-json.js';
import { type CallBlock, HISTORY } from '../src/wallet/evm/environment.js';
import { Evm, type EvmMethod } from '../src/wallet/evm/evm.js';
import { type Fields, quantity, word } from '../src/wallet/rpc/parameters.js';
import { slowTest } from './slow.js';
import { addressOf, blockOf, RETURN_WORD, TokenChain, Wallet } from './token-chain.js';

const to = addressOf('contract');
const BEACON_ROOTS = '0x000f3df6d732807ef1319fb7b8bb8522d0beac02';
const FRACTION = 20_000_000;
/** A full block under Amsterdam. With that fraction, its blob base fee is e^5. */
const header = HeaderJson.parse({
  ...blockOf(9).header.fields,
  gasLimit: quantity(200e6),
  gasUsed: quantity(200e6),
  baseFeePerGas: quantity(800),
  excessBlobGas: quantity(5 * FRACTION),
  blockAccessListHash: word(0n),
  slotNumber: quantity(100),
})!;
const LATER_SCHEDULE = { target: quantity(32), max: quantity(48), baseFeeUpdateFraction: quantity(FRACTION) };
const BLOB_BASE_FEE = `4a${RETURN_WORD}`;
/** Creates a contract of 36,000 bytes, and reverts if that fails. */
const FACTORY = '64618ca05ff35f52' + '6005601b5ff0' + '6014575f5ffd5b';
/** Creates 40 contracts of 800 bytes, and reverts if one fails. */
const BATCH = '646103205ff35f52' + '60285b' + '6005601b5ff0' + '6017575f5ffd5b' + '6001900380600a57';
/** Loses most of its gas to an invalid opcode, calls itself without gas, and reverts. */
const BURNS_ITS_GAS = '60fe5f5360015f5ff0' + '5f5f5f5f305ffa' + '5f5ffd';

function ask(code: string, method: EvmMethod, parameters: unknown[], blobs?: CallBlock['blobs']): Promise<any> {
  const chain = new TokenChain();
  chain.put(to, code);
  chain.put(HISTORY, `5f3554${RETURN_WORD}`);
  chain.put(BEACON_ROOTS, `611fff420654${RETURN_WORD}`);
  const wallet = new Wallet(chain, { accounts: 8, slots: 8, codes: 8 });
  return new Evm({ chainId: 1 }).answer(method, parameters, { header, ancestors: [], blobs }, wallet);
}

async function simulated(code: string, blobs?: CallBlock['blobs']) {
  const [{ calls }] = await ask(code, 'eth_simulateV1', [{ blockStateCalls: [{ calls: [{ to }] }] }], blobs);
  return calls[0];
}

function pending(code: string, blockOverrides?: Fields, gasPrice = 900) {
  const [call, funds] = [{ from: to, to, gasPrice: quantity(gasPrice) }, { [to]: { balance: quantity(10n ** 18n) } }];
  return ask(code + RETURN_WORD, 'eth_call', [call, 'pending', funds, blockOverrides]);
}

for (const [name, code, value] of [
  ['number', '43', 10],
  ['time', '42', header.timestamp + 12],
  ['slot', '4b', 101],
  ['base fee', '48', 900],
  ["parent's hash", '600940', header.hash],
  ["grandparent's hash", '600840', header.parentHash],
] as const) {
  test(`a pending call sees the next block's ${name}`, async () => {
    assert.equal(await pending(code), word(BigInt(value)));
  });
}

test('the history contract has the hash of latest at pending', async () => {
  assert.equal(await ask('', 'eth_call', [{ to: HISTORY, data: word(9n) }, 'pending']), header.hash);
});

test("the beacon roots contract has the next block's time at pending", async () => {
  assert.equal(await ask('', 'eth_call', [{ to: BEACON_ROOTS }, 'pending']), word(BigInt(header.timestamp + 12)));
});

test('a gas price that suits latest is enough at pending', async () => {
  assert.equal(await pending('48', undefined, 810), word(810n));
  await assert.rejects(pending('48', undefined, 799), /less than block base fee/);
});

test('block overrides apply to the pending block', async () => {
  assert.equal(await pending('43', { number: '0x63' }), word(99n));
});

test('the blob base fee follows the stated schedule', async () => {
  assert.equal(await ask(BLOB_BASE_FEE, 'eth_call', [{ to }], LATER_SCHEDULE), word(148n));
  // The excess falls by the target of 32 blobs.
  assert.equal(await ask(BLOB_BASE_FEE, 'eth_call', [{ to }, 'pending'], LATER_SCHEDULE), word(120n));
  assert.equal((await simulated(BLOB_BASE_FEE, LATER_SCHEDULE)).returnData, word(120n));
});

test('without a known schedule, only calls that need the blob base fee are refused', async () => {
  const withBlob = { to, blobVersionedHashes: [`0x01${'00'.repeat(31)}`], maxFeePerBlobGas: '0x9' };
  const overridden = [{ to }, 'latest', {}, { blobBaseFee: '0x5' }];

  await assert.rejects(ask(BLOB_BASE_FEE, 'eth_call', [{ to }], 'unknown'), /blob base fee/);
  await assert.rejects(simulated(BLOB_BASE_FEE, 'unknown'), /blob base fee/);
  await assert.rejects(ask('00', 'eth_estimateGas', [withBlob], 'unknown'), /blob base fee/);
  assert.equal(await ask(BLOB_BASE_FEE, 'eth_call', overridden, 'unknown'), word(5n));
  assert.equal(await ask('00', 'eth_call', [{ to }, 'pending'], 'unknown'), '0x');
});

test('state gas may take an estimate and an access list beyond 50 million', async () => {
  const gas = Number(await ask(FACTORY, 'eth_estimateGas', [{ to }]));
  const { gasUsed, error } = await ask(FACTORY, 'eth_createAccessList', [{ to, gas: quantity(gas) }]);

  assert.equal(error, undefined);
  assert.ok(55e6 < Number(gasUsed) && Number(gasUsed) <= gas && gas < 57e6, `${gas}`);
});

slowTest('so may many small frames, of which the last runs out', async () => {
  const gas = Number(await ask(BATCH, 'eth_estimateGas', [{ to }]));

  assert.ok(55e6 < gas && gas < 60e6, `${gas}`);
});

slowTest('a batch that needs that much gas to reach its revert gives the reason', async () => {
  await assert.rejects(ask(`${BATCH}60015ffd`, 'eth_estimateGas', [{ to }]), { data: '0x00' });
});

test('a revert names the gas cap if a call has used that up', async () => {
  const capped = /^execution reverted .*50 million/;

  await assert.rejects(ask(FACTORY, 'eth_call', [{ to }]), { code: 3, message: capped });
  assert.match((await ask(FACTORY, 'eth_createAccessList', [{ to }])).error, capped);
  assert.match((await simulated(FACTORY)).error.message, capped);
  await assert.rejects(ask(FACTORY, 'eth_call', [{ to, gas: quantity(49e6) }]), { message: 'execution reverted' });
  await assert.rejects(ask(BURNS_ITS_GAS, 'eth_call', [{ to }]), { message: 'execution reverted' });
});
