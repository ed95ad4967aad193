// Holds blocks, receipts and fees to the vectors that the gateway's are held to. The vectors explain their form.
import assert from 'node:assert/strict';
import { hexToBytes } from '@ethereumjs/util';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { BlobPrices } from '../src/wallet/blocks/blob-prices.js';
import { BlockMemory } from '../src/wallet/blocks/block-memory.js';
import { BlockReceipts } from '../src/wallet/blocks/block-receipts.js';
import { ChainBlocks } from '../src/wallet/blocks/chain-blocks.js';
import { Fees } from '../src/wallet/blocks/fees.js';
import { HeaderChain } from '../src/wallet/blocks/header-chain.js';
import { HeaderJson } from '../src/wallet/blocks/header-json.js';
import { PartyBlocks } from '../src/wallet/blocks/party-blocks.js';
import type { PartyHistory } from '../src/wallet/blocks/party-history.js';
import type { Json } from '../src/wallet/blocks/rlp-shape.js';
import type { Upstream } from '../src/wallet/blocks/upstream.js';
import { SYSTEM_CLOCK } from '../src/wallet/clock.js';
import { quantity } from '../src/wallet/rpc/parameters.js';
import { RecordedUpstream } from './recorded-upstream.js';
import { vectors } from './vectors.js';

interface Change {
  readonly path: string;
  readonly value?: unknown;
}

const VECTORS = vectors('wallet/blocks.json');

function recordingOf(fork: string, changes: readonly Change[] = []): Json {
  const recording: Json = structuredClone(VECTORS.forks[fork]);
  for (const { path, value } of changes) {
    const names = path.split('/').slice(1);
    const last = names.pop()!;
    const parent = names.reduce((at, name) => at[name], recording);
    if (value !== undefined) {
      parent[last] = value;
    } else if (Array.isArray(parent)) {
      parent.splice(Number(last), 1);
    } else {
      delete parent[last];
    }
  }
  return recording;
}

async function givenBy(node: RecordedUpstream): Promise<Json> {
  const verified = await node.verified();
  const fees = await feesOf(node.recording, [], new BlobPrices(1), node.upstream);
  return { parent: node.recording.parent, ...verified, ...fees };
}

/** @param blocks what the parties send, by number; without any, they serve none */
async function feesOf(recording: Json, blocks: Hex[], prices: BlobPrices, upstream?: Upstream): Promise<Json> {
  const chain = new HeaderChain(undefined, { hashOf: async () => undefined });
  const header = chain.add(HeaderJson.parse(recording.block))!;
  chain.add(HeaderJson.parse(recording.parent));
  const parties: PartyHistory = {
    chain: () => ({ servesBlocks: blocks.length > 0 }),
    ancestors: async () => [],
    fetchBlocks: async (headers, accepts) => headers.forEach((one) => accepts(one, hexToBytes(blocks[one.number]))),
  };
  const store = new ChainBlocks(
    chain,
    new PartyBlocks(parties, chain, prices, undefined, 256, new BlockMemory(1 << 30, () => []), SYSTEM_CLOCK),
    undefined,
  );
  const fees = new Fees(chain, store, prices, upstream);
  const blobPrice = await fees.blobPrice(header);
  return {
    eth_maxPriorityFeePerGas: quantity(await fees.tip(header)),
    eth_gasPrice: quantity(await fees.gasPrice(header)),
    eth_blobBaseFee: blobPrice === undefined ? null : quantity(blobPrice),
    eth_feeHistory: await fees.history(header, { first: 0, last: 1 }, VECTORS.percentiles),
  };
}

const answersOf = (block: BlockReceipts) => ({
  block: block.block.json(true),
  receipts: block.block.transactions.all().map((_, i) => block.receipt(i)),
});

test("a private chain's next blob fee needs its fork", () => {
  const crowded = { excessBlobGas: '0x4000000', blobGasUsed: '0x0', baseFeePerGas: '0xffffffffffff' };
  const header = HeaderJson.parse({ ...recordingOf('osaka').block, ...crowded })!;
  const blobs = { since: 0, schedule: { target: 6n, max: 9n, baseFeeUpdateFraction: 5007716n } };

  const [prague, osaka, unknown] = ['prague', 'osaka', 'unknown'].map((name) =>
    new BlobPrices(1337, () => ({ blobs, fork: { name, since: 0, until: Infinity } }), true).after(header),
  );

  assert.ok(prague! < osaka!);
  assert.equal(unknown, undefined);
});

for (const [fork, { blocks, blobSchedule }] of Object.entries<any>(VECTORS.fromParties)) {
  const recording = recordingOf(fork);
  const header = HeaderJson.parse(recording.block)!;
  const [target, max, baseFeeUpdateFraction] = blobSchedule.map(BigInt);
  const prices = new BlobPrices(
    1,
    () => ({ blobs: { since: 0, schedule: { target, max, baseFeeUpdateFraction } } }),
    true,
  );
  const right = hexToBytes(blocks[1]);

  test(`${fork}: computes from a party's blocks what geth sent`, async () => {
    const answers = answersOf(BlockReceipts.ofRlp(header, right, prices));

    assert.deepEqual(
      { parent: recording.parent, ...answers, ...(await feesOf(recording, blocks, prices)) },
      recordingOf(fork),
    );
  });

  test(`${fork}: takes nothing from a party that changes a byte`, () => {
    const verified = (rlp: Uint8Array) => {
      try {
        return BlockReceipts.ofRlp(header, rlp, prices);
      } catch {
        return undefined;
      }
    };
    const expected = answersOf(BlockReceipts.ofRlp(header, right, prices));
    let taken = 0;

    for (let at = 0; at < right.length; at += 13) {
      const block = verified(right.map((byte, i) => (i === at ? byte ^ 1 : byte)));
      if (block !== undefined) {
        assert.deepEqual(answersOf(block), expected);
        taken++;
      }
    }

    assert.ok(taken <= 3);
  });
}

for (const fork of Object.keys(VECTORS.forks)) {
  test(`${fork}: gives back what geth sent`, async () => {
    assert.deepEqual(await givenBy(new RecordedUpstream(recordingOf(fork), 1)), recordingOf(fork));
  });
}

for (const kind of ['forgeries', 'embellishments', 'blobPrices', 'fees']) {
  for (const { name, fork, chainId = 1, sent, given, refusal } of VECTORS[kind]) {
    test(`${kind}: ${name}`, async () => {
      const reading = givenBy(new RecordedUpstream(recordingOf(fork, sent), chainId));

      if (refusal === undefined) {
        assert.deepEqual(await reading, recordingOf(fork, given));
      } else {
        await assert.rejects(reading, ({ message }: Error) => message.includes(refusal));
      }
    });
  }
}

for (const { name, chainId, time, price } of VECTORS.blobTimes) {
  test(`blobTimes: ${name}`, () => {
    const header = HeaderJson.parse({ ...VECTORS.forks.osaka.block, timestamp: quantity(time) })!;

    assert.equal(new BlobPrices(chainId).of(header, []), BigInt(price));
  });
}
