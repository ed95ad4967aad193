// Calls whose answers depend on what a fork allows: large contracts, and more blobs.
import { expect, expectError } from '../lib/context.mjs';
import { ask, hex, rpc } from '../lib/util.mjs';
import { addressOf } from '../lib/world.mjs';

const to = addressOf('overridden');
/** Creates a contract of 36,000 bytes, and reverts if that fails. */
const FACTORY = { [to]: { code: '0x64618ca05ff35f526005601b5ff06014575f5ffd5b' } };
const BLOB_BASE_FEE = { [to]: { code: '0x4a5f5260205ff3' } };
const GAS_PER_BLOB = 1 << 17;

export const reads = {
  async 'estimate-a-large-deployment'(c) {
    const request = [{ to, gas: hex(100e6) }, 'latest', FACTORY];

    const { result } = await c.same('eth_estimateGas', ...request);

    if (c.stack.fork === 'amsterdam') {
      expect('it needs more gas than a call has', Number(result) > 50e6, true);
      await c.same('eth_createAccessList', ...request);
      expectError('the call', await ask(c.url, 'eth_call', ...request), /capped at 50 million/, 3);
    }
  },
};

export const alone = {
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
