// Nothing that depends on an unknown fork or chain is answered.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { ClusterViewSchema } from '../src/generated/morphogen/v1/cluster_view_pb.js';
import { readHeader } from '../src/view/block-header.js';
import { statedBy, statedByBoth } from '../src/view/stated-chain.js';
import { Evm, type EvmMethod } from '../src/wallet/evm/evm.js';
import { type Fork, forkOf } from '../src/wallet/evm/forks.js';
import { ChainId } from '../src/wallet/head/chain-id.js';
import { onStatedChain } from '../src/wallet/methods/evm-calls.js';
import { quantity, word } from '../src/wallet/rpc/parameters.js';
import { NO_ACCOUNTS } from './empty-chain.js';
import { headerOf } from './party/state.js';

type View = MessageInitShape<typeof ClusterViewSchema>;

const TIME = 1_800_000_000;
const OSAKA = readHeader(`0x${headerOf('00'.repeat(32), '00'.repeat(32), 5, TIME)}`)!;
const AMSTERDAM = { ...OSAKA, fieldCount: 23 };
const PRIVATE = 1337;
const NAMES_OPTION = /--fork.*'fork'/;
/** Returns CLZ of 0, an instruction that Osaka adds (EIP-7939). */
const COUNTS_ZEROS = { data: '0x5f1e5f5260205ff3' };
const BLOB_BASE_FEE = { data: '0x4a5f5260205ff3' };

const on = (name: string, since = 0, until = 0): View => ({
  fork: { name, since: BigInt(since), until: BigInt(until) },
});
const chainOf = (one: View, other = one) =>
  statedByBoth(statedBy(create(ClusterViewSchema, one)), statedBy(create(ClusterViewSchema, other)));
const stated = (one: View, other = one) => chainOf(one, other).fork;

function walletOn(ids: (number | undefined)[], view: View, fork?: Fork) {
  const chainId = new ChainId(undefined, { chainIds: () => ids, chain: () => chainOf(view) } as any);
  const evm = onStatedChain(new Evm({ chainId: chainId.value, fork, now: () => 0 }), chainId);
  return (first: object, method: EvmMethod = 'eth_call'): Promise<any> =>
    evm.answer(method, [first], { header: OSAKA, ancestors: [] }, NO_ACCOUNTS);
}

test("a private chain's calls follow the fork that both parties state, or the user's", async () => {
  const ids = [PRIVATE, PRIVATE];

  assert.equal(await walletOn(ids, on('osaka'))(COUNTS_ZEROS), word(256n));
  await assert.rejects(walletOn(ids, on('prague'))(COUNTS_ZEROS), /invalid opcode/);
  await assert.rejects(walletOn(ids, {})(COUNTS_ZEROS), NAMES_OPTION);
  assert.equal(await walletOn(ids, on('prague'), 'osaka')(COUNTS_ZEROS), word(256n));
});

test('no call is answered while the chain id is unknown', async () => {
  await assert.rejects(walletOn([1, undefined], on('osaka'))(COUNTS_ZEROS), /Set 'chainId'/);
});

test('a statement counts only if both parties make it for the block', () => {
  for (const other of [{}, on('prague'), on('osaka', TIME + 1), on('osaka', 0, TIME)]) {
    assert.throws(() => forkOf(OSAKA, PRIVATE, undefined, stated(on('osaka'), other)), NAMES_OPTION);
    assert.throws(() => forkOf(OSAKA, PRIVATE, undefined, stated(other, on('osaka'))), NAMES_OPTION);
  }
  assert.equal(forkOf(OSAKA, PRIVATE, undefined, stated(on('osaka', TIME), on('osaka', 0, TIME + 1))), 'osaka');
  assert.throws(() => forkOf(OSAKA, PRIVATE, undefined, stated(on('amsterdam'))), NAMES_OPTION);
});

test('a header that fits one fork alone needs no statement', () => {
  assert.equal(forkOf({ ...OSAKA, fieldCount: 20 }, PRIVATE), 'cancun');
  assert.equal(forkOf(AMSTERDAM, PRIVATE), 'amsterdam');
  assert.equal(forkOf(AMSTERDAM, PRIVATE, undefined, stated(on('osaka'))), 'amsterdam');
});

test("a public chain's schedule needs no statement, and the parties cannot overrule it", () => {
  for (const other of [{}, on('osaka'), on('prague'), { pastAmsterdam: true }]) {
    assert.equal(forkOf(OSAKA, 1, undefined, stated(on('osaka'), other)), 'bpo2');
  }
  assert.throws(() => forkOf(OSAKA, 1, undefined, stated(on('prague'))), NAMES_OPTION);
});

test('one party that states a fork after Amsterdam stops calls, unless the user names the rules', () => {
  for (const other of [{ pastAmsterdam: true }, on('amsterdam', 0, TIME)]) {
    const fork = stated(on('amsterdam'), other);

    assert.throws(() => forkOf(AMSTERDAM, 1, undefined, fork), NAMES_OPTION);
    assert.equal(forkOf(AMSTERDAM, 1, 'amsterdam', fork), 'amsterdam');
  }
  assert.equal(forkOf(AMSTERDAM, 1, undefined, stated(on('amsterdam', 0, TIME + 1))), 'amsterdam');
});

test("a private chain's blob schedule is not guessed", async () => {
  const [guessing, told] = [undefined, 'osaka' as const].map((fork) => walletOn([PRIVATE, PRIVATE], on('osaka'), fork));
  const excessAt = async (ask: typeof told) =>
    (await ask({ blockStateCalls: [{}] }, 'eth_simulateV1'))[0].excessBlobGas;

  await assert.rejects(guessing(BLOB_BASE_FEE), /blob base fee.*--fork/);
  assert.equal(await told(BLOB_BASE_FEE), word(1n));
  assert.deepEqual([await excessAt(guessing), await excessAt(told)], [undefined, '0x0']);
});

test('a simulation does not cross into the next fork', async () => {
  const ask = walletOn([1, 1], on('osaka', 0, TIME + 100));
  const simulateAt = (time: number) =>
    ask({ blockStateCalls: [{ blockOverrides: { time: quantity(time) } }] }, 'eth_simulateV1');

  assert.equal((await simulateAt(TIME + 99)).length, 1);
  await assert.rejects(simulateAt(TIME + 100), /next fork/);
});
