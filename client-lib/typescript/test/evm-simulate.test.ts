// What is our own in eth_simulateV1. That the rest is geth's is shown by deploy/src/test/javascript/wallets.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { HeaderJson } from '../src/wallet/blocks/header-json.js';
import { Evm } from '../src/wallet/evm/evm.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { addressOf, blockOf, HOLDER, RETURN_WORD, TokenChain, Wallet, wordOf } from './token-chain.js';
import { slowTest } from './slow.js';

interface Simulated {
  readonly hash: Hex;
  readonly stateRoot: Hex;
  readonly calls: { gasUsed: Hex; returnData: Hex; logs: { topics: Hex[]; data: Hex; blockHash: Hex }[] }[];
}

const blockOverrides = { gasLimit: '0x3000000' };

async function simulate(chain: TokenChain, payload: object): Promise<{ blocks: Simulated[]; wallet: Wallet }> {
  const wallet = new Wallet(chain, { accounts: 16, slots: 32, codes: 8 });
  const blocks = await new Evm({ chainId: 1 }).answer('eth_simulateV1', [payload], blockOf(5), wallet);
  return { blocks: blocks as Simulated[], wallet };
}

test('calls see what earlier ones have written, and nothing is looked up that none of them reads', async () => {
  const chain = new TokenChain();
  const to = chain.put(addressOf('counter'), `60095460010180600955${RETURN_WORD}`, { [word(9n)]: word(40n) });
  const stateOverrides = { [addressOf('untouched')]: { balance: '0x1' } };
  const calls = [{ from: HOLDER, to }];

  const { blocks, wallet } = await simulate(chain, {
    blockStateCalls: [{ blockOverrides, stateOverrides, calls: [...calls, ...calls] }, { calls }],
  });

  assert.deepEqual(
    blocks.map((block) => block.calls.map(({ returnData }) => Number(returnData))),
    [[41, 42], [43]],
  );
  assert.deepEqual(wallet.lastRead, [HOLDER, to, `code ${to}`, to + word(9n)]);
});

test("a block's hash is that of its header with a state root of zero, and later blocks and logs have it", async () => {
  const chain = new TokenChain();
  const to = chain.put(addressOf('hash of 6'), `600640${RETURN_WORD}`);

  const { blocks } = await simulate(chain, {
    traceTransfers: true,
    blockStateCalls: [
      { blockOverrides, stateOverrides: { [HOLDER]: { balance: '0x9' } }, calls: [{ from: HOLDER, to, value: '0x2' }] },
      { blockOverrides: { number: '0x9' }, calls: [{ to }] },
    ],
  });

  const [{ hash, stateRoot, calls }] = blocks;
  assert.deepEqual([blocks.length, stateRoot, hash], [4, word(0n), HeaderJson.parse(blocks[0])?.hash]);
  assert.equal(blocks[3].calls[0].returnData, hash);
  assert.deepEqual(
    calls[0].logs.map(({ topics, data, blockHash }) => [...topics.slice(1), data, blockHash]),
    [[wordOf(HOLDER), wordOf(to), word(2n), hash]],
  );
});

slowTest('results and transient storage are bounded', async () => {
  const chain = new TokenChain();
  const of = (code: string, count: number) => {
    const calls = Array.from({ length: count }, () => ({ to: chain.put(addressOf(code), code) }));
    return simulate(chain, { blockStateCalls: [{ blockOverrides, calls }] });
  };

  await assert.rejects(of('621000005ff3', 9), { code: -38026, message: /8 MiB/ });
  await assert.rejects(of('5b5f5f5d5f56', 1), { code: -32000, message: /65536 transient/ });
});

const lowAddress = (number: number): Hex => `0x${number.toString(16).padStart(40, '0')}`;

test("an overridden precompile's address stays warm, and the target of a move is cold", async () => {
  const chain = new TokenChain();
  const calls = ['60013f', '60773f'].map((code) => ({ to: chain.put(addressOf(code), code) }));
  const stateOverrides = { [lowAddress(1)]: { movePrecompileToAddress: lowAddress(0x77) } };

  const { blocks } = await simulate(chain, { blockStateCalls: [{ stateOverrides, calls }] });

  assert.deepEqual(
    blocks[0].calls.map(({ gasUsed }) => Number(gasUsed)),
    [21_103, 23_603],
  );
});

test('of two precompiles that move to one address, the higher stays there', async () => {
  const move = { movePrecompileToAddress: lowAddress(0x77) };
  const stateOverrides = { [lowAddress(4)]: move, [lowAddress(2)]: move };
  const calls = [{ to: lowAddress(0x77), data: '0x1234' }];

  const { blocks } = await simulate(new TokenChain(), { blockStateCalls: [{ stateOverrides, calls }] });

  assert.equal(blocks[0].calls[0].returnData, '0x1234');
});

test('a wrong move is refused before any call', async () => {
  const stateOverrides = { [HOLDER]: { movePrecompileToAddress: lowAddress(0x77) } };
  for (const calls of [[], [{ from: HOLDER, value: '0x1' }]]) {
    await assert.rejects(simulate(new TokenChain(), { blockStateCalls: [{ stateOverrides, calls }] }), {
      code: -32000,
      message: /not a precompile/,
    });
  }
});

test("with validation under Osaka's rules, a call has at most the gas of a transaction, as at geth", async () => {
  const chain = new TokenChain();
  const to = chain.put(addressOf('gas left'), `5a${RETURN_WORD}`);
  const gasLeft = async (validation: boolean, gas?: Hex): Promise<number> => {
    const block = { blockOverrides: { ...blockOverrides, baseFeePerGas: '0x0' }, calls: [{ to, gas }] };
    const { blocks } = await simulate(chain, { validation, blockStateCalls: [block] });
    return Number(blocks[0].calls[0].returnData);
  };

  assert.equal(await gasLeft(true), 2 ** 24 - 21_002);
  assert.equal(await gasLeft(false, '0x1000001'), 2 ** 24 + 1 - 21_002);
  await assert.rejects(gasLeft(true, '0x1000001'), { code: -32602, message: /gas limit too high \(cap: 16777216,/ });
});

test("an override with both 'state' and 'stateDiff' is an invalid parameter, as at geth", async () => {
  const stateOverrides = { [HOLDER]: { state: {}, stateDiff: {} } };

  await assert.rejects(simulate(new TokenChain(), { blockStateCalls: [{ stateOverrides }] }), { code: -32602 });
});
