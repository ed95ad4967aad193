// Holds blocks, receipts and fees to the vectors that the gateway's are held to. The vectors explain their form.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BlobPrices } from '../src/wallet/blocks/blob-prices.js';
import { Fees } from '../src/wallet/blocks/fees.js';
import { HeaderChain } from '../src/wallet/blocks/header-chain.js';
import { HeaderJson } from '../src/wallet/blocks/header-json.js';
import type { Json } from '../src/wallet/blocks/rlp-shape.js';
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
  const { parent } = node.recording;
  const header = await node.header();
  const chain = new HeaderChain(undefined, { hashOf: async () => undefined });
  chain.add(header);
  chain.add(HeaderJson.parse(parent));
  const fees = new Fees(chain, node.upstream);
  const blobPrice = await fees.blobPrice(header);
  return {
    parent,
    ...verified,
    eth_maxPriorityFeePerGas: quantity(await fees.tip(header)),
    eth_gasPrice: quantity(await fees.gasPrice(header)),
    eth_blobBaseFee: blobPrice === undefined ? null : quantity(blobPrice),
    eth_feeHistory: await fees.history(header, { first: 0, last: 1 }, VECTORS.percentiles),
  };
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
