// The long tier's real transactions. MORPHOGEN_TEST_DATA names the folder with the public test sets.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { type CallState, Evm, type EvmMethod } from '../src/wallet/evm/evm.js';
import type { Leaf } from '../src/wallet/evm/leaves.js';
import { quantity } from '../src/wallet/rpc/parameters.js';
import { ProviderError } from '../src/wallet/rpc/rpc-error.js';
import { callBlockOf, readerOf, readRecord, type RecordedBlock, skip } from './mainnet-calls.js';

const BLOCK_WITH_RECEIPTS = 22244135;
/** The SHA-256 of all estimates and errors, as a JSON list, from an EVM that forces no jumps. */
const RECORDED_OUTCOMES = 'dc78c8116dadb30a4146afb76295c5626d3ff300b9f9f146498b0b98cd377253';

interface Receipt {
  readonly status: Hex;
  readonly gasUsed: Hex;
  readonly logs: readonly { address: Hex; topics: Hex[]; data: Hex }[];
}

function answer(
  method: EvmMethod,
  request: object,
  fields: RecordedBlock['fields'],
  state: CallState,
): Promise<unknown> {
  return new Evm({ chainId: 1, now: () => 0 }).answer(method, [request], callBlockOf(fields), state);
}

function described(error: unknown): object {
  assert.ok(error instanceof ProviderError, error as Error);
  return { code: error.code, message: error.message, data: error.data };
}

function outcomeOf({ status, gasUsed, logs }: Receipt): Receipt {
  return { status, gasUsed, logs: logs.map(({ address, topics, data }) => ({ address, topics, data })) };
}

test('every estimate is the same after forced jumps, with all state known, and as recorded', { skip }, async (t) => {
  const outcomes: unknown[] = [];
  for (const { fields, state, calls } of readRecord<RecordedBlock[]>('calls')) {
    for (const { index, call, own } of calls) {
      const read = readerOf(state, own);
      const leaves: (readonly Leaf[])[] = [];
      const done = (all: readonly Leaf[]): void => void leaves.push(all);
      const name = `transaction ${index} of block ${Number(fields.number)}`;

      const guessed = await answer('eth_estimateGas', call, fields, { first: {}, read, done }).catch(described);
      const knowing = { first: await read(leaves[0]), read: () => assert.fail(`${name} lacks a leaf`), done };
      const known = await answer('eth_estimateGas', call, fields, knowing).catch(described);

      assert.deepEqual([guessed, leaves[0]], [known, leaves[1]], name);
      outcomes.push(known);
    }
  }
  const estimates = outcomes.filter((outcome) => typeof outcome === 'string').length;
  t.diagnostic(`${estimates} estimates and ${outcomes.length - estimates} errors`);
  assert.ok(estimates > outcomes.length / 2);
  assert.equal(createHash('sha256').update(JSON.stringify(outcomes)).digest('hex'), RECORDED_OUTCOMES);
});

test("a block's transactions have the status, gas and logs of their receipts", { skip }, async (t) => {
  const blocks = readRecord<RecordedBlock[]>('calls');
  const { fields, state, calls } = blocks.find((block) => Number(block.fields.number) === BLOCK_WITH_RECEIPTS)!;
  const { transactions } = readRecord<{ result: { transactions: Record<string, unknown>[] } }>(
    `${BLOCK_WITH_RECEIPTS}.block`,
  ).result;
  const receipts = readRecord<{ result: Receipt[] }>(`${BLOCK_WITH_RECEIPTS}.receipts`).result;
  // A simulation builds on a parent, of which the record has only the hash.
  const number = quantity(BLOCK_WITH_RECEIPTS - 1);
  const parent = { ...fields, hash: fields.parentHash!, number, timestamp: quantity(Number(fields.timestamp) - 12) };
  const { timestamp: time, miner: feeRecipient, mixHash: prevRandao, baseFeePerGas } = fields;
  const blockOverrides = { time, feeRecipient, prevRandao, baseFeePerGas };

  for (const { index, call, own } of calls) {
    await t.test(`transaction ${index}`, async () => {
      const { gas, gasPrice, accessList } = transactions[index];
      const request = { blockStateCalls: [{ blockOverrides, calls: [{ ...call, gas, gasPrice, accessList }] }] };
      const wallet = { first: {}, read: readerOf(state, own), done: () => {} };

      const [block] = (await answer('eth_simulateV1', request, parent, wallet)) as { calls: Receipt[] }[];

      assert.deepEqual(outcomeOf(block.calls[0]), outcomeOf(receipts[index]));
    });
  }
});
