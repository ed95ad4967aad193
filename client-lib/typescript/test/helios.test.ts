import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createHeliosProvider, type HeliosProvider } from '@a16z/helios';
import { provider, urlOf } from '../src/index.js';
import { consensusOn, skip } from './party/consensus.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);

test('Helios runs a contract, reads privately, and vouches for headers', { skip }, async (t) => {
  let helios: HeliosProvider;
  const client = await both.connect({ headers: { request: (args) => helios.request(args as any) } });
  const { consensusRpc, checkpoint } = await consensusOn(t, await (await both.connect()).newest());
  helios = await createHeliosProvider(
    { executionRpc: urlOf(provider(client)), consensusRpc, checkpoint, network: 'mainnet', dbType: 'config' },
    'ethereum',
  );
  t.after(() => helios.shutdown());
  await helios.waitSynced();
  const ethereum = provider(client, { contracts: helios as any });
  const contract = STATE.addressWith(200);

  const word = await ethereum.request({
    method: 'eth_call',
    params: [{ to: `0x${contract}`, data: '0x' }, 'latest'],
  });

  assert.equal(BigInt(word), STATE.accounts.get(contract)!.slots.get('0'.repeat(64)));
});
