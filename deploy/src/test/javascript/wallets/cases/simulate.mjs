// eth_simulateV1, compared with geth in all but the fields that need a whole state.
import { maxUint256, pad, parseEther } from 'viem';
import { comparable, essence, expect, expectError } from '../lib/context.mjs';
import { accountOf, ask, hex, rpc, show } from '../lib/util.mjs';
import { ABSENT, built, PAYEE, TOKENS } from '../lib/world.mjs';
import { contractCall, decorated, program, Random, SEED } from './random.mjs';

const FEE_RECIPIENT = pad('0xfee1', { size: 20 });
const [SELF, OTHER] = ['0xc0de', '0xb0b'].map((address) => pad(address, { size: 20 }));
const HISTORY = '0x0000f90827f1c53a10cb7a02335b175320002935';
const BEACON_ROOTS = '0x000f3df6d732807ef1319fb7b8bb8522d0beac02';
const FEES = { maxFeePerGas: hex(2e9), maxPriorityFeePerGas: hex(1e9) };

/** Leaves out what follows from the state root. The first block's parent is a real one. */
function withoutStandIns(blocks) {
  const placeless = (one) => (typeof one === 'string' ? one : { ...one, blockHash: undefined });
  return blocks.map((block, i) => ({
    ...block,
    stateRoot: undefined,
    hash: undefined,
    blockAccessListHash: undefined,
    ...(i > 0 && { parentHash: undefined }),
    transactions: block.transactions.map(placeless),
    calls: block.calls.map((call) => ({
      ...call,
      logs: call.logs.map(placeless),
      error: call.error && { ...call.error, message: essence(call.error.message.replace(/ \(gas limit was.*/, '')) },
    })),
  }));
}

async function same(c, payload) {
  const [came, right] = await Promise.all([c.url, c.node].map((at) => ask(at, 'eth_simulateV1', payload, 'latest')));
  const essential = (reply) => (reply.error ? comparable(reply) : withoutStandIns(reply.result));
  try {
    expect('eth_simulateV1', essential(came), essential(right));
  } catch (error) {
    throw new Error(`${error.message} for ${show(payload)}`, { cause: error });
  }
  return came;
}

/** Returns a call that returns what these instructions leave on the stack. */
const reading = (code) => ({ data: `0x${code}5f5260205ffd` });

async function compareMany(c, count, make) {
  const problems = [];
  let results = 0;
  for (let done = 0; done < count; done += 5) {
    const payloads = [];
    for (let i = 0; i < 5; i++) payloads.push(await make());
    const compared = (payload) => same(c, payload).then(({ result }) => (results += result ? 1 : 0));
    await Promise.all(payloads.map((payload) => compared(payload).catch(({ message }) => problems.push(message))));
  }
  problems.forEach((problem) => console.log(problem));
  expect(`simulations that differ with seed ${SEED}`, problems.length, 0);
  expect('some simulations have a result', results > 0, true);
}

async function sequence(random, makeCall, stateOverrides) {
  const validation = random.below(4) === 0;
  const blockStateCalls = [];
  for (let blocks = 1 + random.below(3); blocks > 0; blocks--) {
    const calls = [];
    for (let count = random.below(5); count > 0; count--) {
      const call = await makeCall();
      const needsFees = validation && !call.gasPrice && !call.maxFeePerGas;
      calls.push({ gas: hex(3_000_000), ...call, ...(needsFees && FEES) });
    }
    const blockOverrides = random.oneOf(
      {},
      {},
      { feeRecipient: PAYEE },
      { baseFeePerGas: hex(7), prevRandao: pad('0x5') },
    );
    blockStateCalls.push({ calls, blockOverrides, stateOverrides: stateOverrides(blockStateCalls.length) });
  }
  return {
    blockStateCalls,
    validation,
    traceTransfers: random.below(2) === 0,
    returnFullTransactions: random.below(2) === 0,
  };
}

export const reads = {
  async 'simulate-future-block'(c) {
    const request = ['eth_simulateV1', { blockStateCalls: [{}] }, hex((await c.chain.head()) + 1000)];
    for (const url of [c.node, c.url]) expectError('a future block', await ask(url, ...request), /header not found/);
  },
  async 'simulate-approval-and-swap'(c) {
    const account = accountOf(1).address;
    const swap = [parseEther('10'), 1n, [TOKENS[0], c.weth], account, 2n ** 40n];
    const calls = [
      { to: TOKENS[0], abi: built.token.abi, functionName: 'approve', args: [c.router, maxUint256] },
      { to: c.router, abi: built.router.abi, functionName: 'swapExactTokensForETH', args: swap },
    ];
    const simulated = async (at, some) => {
      const { results } = await c.viem(at).simulateCalls({ account, calls: some, traceTransfers: true });
      return results.map(({ status, result, gasUsed, logs, error }) => ({
        status,
        result,
        gasUsed,
        error: error?.shortMessage,
        logs: logs?.map((log) => ({ ...log, blockHash: undefined })),
      }));
    };
    for (const [some, statuses] of [
      [calls, ['success', 'success']],
      [calls.slice(1), ['failure']],
    ]) {
      const came = await simulated(c.url, some);
      expect('results and logs', came, await simulated(c.node, some));
      expect(
        'statuses',
        came.map(({ status }) => status),
        statuses,
      );
    }
  },

  async 'simulate-blocks'(c) {
    const { number, timestamp } = await rpc(c.node, 'eth_getBlockByNumber', 'latest', false);
    const [next, later] = [Number(number) + 4, Number(timestamp) + 1000];
    const from = accountOf(0).address;
    // The block's own values, the balances that fees and withdrawals change, and a real block's hash.
    const seen = [
      '41',
      '42',
      '43',
      '44',
      '45',
      '48',
      '4a',
      '3a',
      '4131',
      `73${ABSENT.slice(2)}31`,
      `63${Number(number).toString(16).padStart(8, '0')}40`,
    ];
    const withdrawals = [{ index: '0x1', validatorIndex: '0x2', address: ABSENT, amount: '0x3' }];
    const blobs = { blobVersionedHashes: [pad('0x01', { dir: 'right' })], maxFeePerBlobGas: hex(1e9) };
    const { result } = await same(c, {
      returnFullTransactions: true,
      blockStateCalls: [
        { calls: seen.map(reading) },
        {
          blockOverrides: {
            number: hex(next),
            time: hex(later),
            gasLimit: hex(9e6),
            feeRecipient: FEE_RECIPIENT,
            withdrawals,
            prevRandao: pad('0x7'),
            baseFeePerGas: '0x9',
            blobBaseFee: '0xb',
            beaconRoot: pad('0xd'),
          },
          stateOverrides: { [pad('0x4', { size: 20 })]: { code: '0x00', movePrecompileToAddress: SELF } },
          calls: [
            { from, to: PAYEE, ...FEES, ...blobs },
            { from, to: PAYEE, gasPrice: hex(1e9), accessList: [], nonce: '0x77' },
            { to: SELF, data: '0x1234' },
            { to: BEACON_ROOTS, data: pad(hex(later)) },
            { to: HISTORY, data: pad(number) },
            ...seen.map(reading),
          ],
        },
        { calls: [{ to: SELF, data: '0x1234' }, ...seen.map(reading)] },
      ],
    });
    expect('blocks, with those of the gap', result.length, 5);
    expect(
      'parents',
      result.slice(1).map(({ parentHash }) => parentHash),
      result.slice(0, -1).map(({ hash }) => hash),
    );
  },

  async 'simulate-refusals'(c) {
    const from = accountOf('owner').address;
    const one = (call, more = {}, block = {}) => ({
      blockStateCalls: [{ calls: [{ to: PAYEE, ...call }], ...block }],
      ...more,
    });
    const validation = { validation: true };
    const last = { stateOverrides: { [from]: { nonce: hex(2n ** 64n - 1n) } } };
    for (const payload of [
      {},
      { blockStateCalls: Array.from({ length: 257 }, () => ({})) },
      { blockStateCalls: [{ calls: Array.from({ length: 5001 }, () => ({})) }] },
      ...[{ number: '0x1' }, { number: hex(1e6) }, { time: '0x1' }, { difficulty: '0x1' }, { timestamp: '0x1' }].map(
        (blockOverrides) => ({ blockStateCalls: [{ blockOverrides }] }),
      ),
      one({}, {}, { stateOverrides: { [PAYEE]: { storage: {} } } }),
      one({ gas: hex(1e9) }),
      one({ gas: '0x1' }),
      one({ from: ABSENT, value: '0x1' }),
      one({ from, maxFeePerGas: '0x1', maxPriorityFeePerGas: '0x2' }),
      one({ to: undefined, data: `0x${'00'.repeat(140_000)}` }),
      one({ from }, {}, last),
      one({ from, ...FEES }, validation, last),
      one({ from }, validation),
      one({ from, ...FEES, nonce: '0x0' }, validation),
      one({ from, ...FEES, nonce: hex(1e6) }, validation),
    ]) {
      expect(`a refusal of ${show(payload).slice(0, 200)}`, 'error' in (await same(c, payload)), true);
    }
  },

  async 'simulate-random-calls'(c) {
    const random = new Random('simulated calls');
    const call = () => {
      const sender = accountOf(random.below(2));
      return decorated(c, random, contractCall(c, random, sender.address), sender);
    };
    const rich = { [accountOf(0).address]: { balance: hex(parseEther('100')) } };
    await compareMany(c, c.stack.isShort ? 5 : 100, () => sequence(random, call, () => random.oneOf(undefined, rich)));
  },

  async 'simulate-random-programs'(c) {
    const random = new Random('simulated programs');
    const call = () =>
      decorated(c, random, { to: random.oneOf(SELF, SELF, OTHER), value: random.oneOf('0x0', '0x2') }, accountOf(0));
    const programs = () => ({
      [SELF]: {
        code: program(c, random, OTHER),
        balance: '0x9',
        [random.oneOf('state', 'stateDiff')]: { [pad('0x1')]: pad('0x1') },
      },
      [OTHER]: { code: program(c, random, ABSENT, 1), balance: '0x9' },
    });
    await compareMany(c, 100, () =>
      sequence(random, call, (block) => (block === 0 || random.below(3) === 0 ? programs() : undefined)),
    );
  },
};
