// Calls whose answers depend on what a fork allows: large contracts, and more blobs.
import { keccak256 } from 'viem';
import { expect, expectError } from '../lib/context.mjs';
import { ask, rpc } from '../lib/util.mjs';
import { addressOf } from '../lib/world.mjs';

const to = addressOf('overridden');
/** Creates a contract of 36,000 bytes, and reverts if that fails. */
const FACTORY = { data: '0x64618ca05ff35f526005601b5ff06014575f5ffd5b' };
const BLOB_BASE_FEE = { [to]: { code: '0x4a5f5260205ff3' } };
const GAS_PER_BLOB = 1 << 17;

export const alone = {
  // The tests' geth caps estimates at 50 million gas, so the chain has to judge this one.
  async 'estimate-a-large-deployment'(c) {
    if (c.stack.fork !== 'amsterdam') {
      await c.same('eth_estimateGas', FACTORY);
      return;
    }
    const user = await c.user();
    const gas = BigInt(await rpc(c.url, 'eth_estimateGas', { from: user.address, ...FACTORY }));
    const signed = await user.signTransaction({ ...FACTORY, gas, chainId: 1, nonce: 0, maxFeePerGas: 10n ** 10n });
    await c.chain.mine(1, { transactions: [signed] });

    const { status, gasUsed } = await rpc(c.node, 'eth_getTransactionReceipt', keccak256(signed));
    expect('the status', status, '0x1');
    expect(`${gas} gas is within 2% of what was used`, Number(gas) < 1.02 * Number(gasUsed), true);
    expectError('the call', await ask(c.url, 'eth_call', FACTORY), /capped at 50 million/, 3);
  },

  async 'calls-under-a-later-blob-schedule'(c) {
    const later = { target: 1, max: 6, baseFeeUpdateFraction: 20_000_000n };
    const { options } = await c.parties({ view: (view) => Object.assign(view.blobSchedule, later) });
    const [trusting, checking] = [await c.another(options), await c.another({ ...options, headers: c.node })];
    const calls = [{ to, blobVersionedHashes: Array(later.max).fill(`0x01${'00'.repeat(31)}`) }];

    const [full, next] = await rpc(trusting.url, 'eth_simulateV1', { blockStateCalls: [{ calls }, {}] });
    const refusal = await ask(checking.url, 'eth_call', { to }, 'latest', BLOB_BASE_FEE);

    expect('the added excess', next.excessBlobGas - full.excessBlobGas, (later.max - later.target) * GAS_PER_BLOB);
    expectError('with a source of headers', refusal, /needs the blob base fee/);
    await c.sameAt(checking.url, 'eth_call', c.probeCall('sender'), 'latest');
  },
};
