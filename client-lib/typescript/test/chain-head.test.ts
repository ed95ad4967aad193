// Stories about what only the provider has: a function as its source of headers, and a poll that requests wait for.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HeaderChain } from '../src/wallet/blocks/header-chain.js';
import { ChainHead } from '../src/wallet/head/chain-head.js';
import { HeaderTrust } from '../src/wallet/head/header-trust.js';
import { StoryChain } from './story/chain.js';
import { StoryParties } from './story/parties.js';
import { Story } from './story/story.js';

const balance = (block: string) => ['eth_getBalance', '@a1', block];
const PLAN = { state: { '@a1': { balance: 1 } }, settings: { headers: 'function' } };

test('a block that a function no longer has does not stay the latest', () =>
  new Story(PLAN).playAll([
    { mine: 1, writes: { '@a1': { balance: 1000 } } },
    { parties: { window: ['2'] } },
    { call: balance('latest'), result: '0x3e8' },
    { mine: '2b', on: '1' },
    { call: balance('latest'), error: [-32000, 'does not have'] },
    { call: balance('0x2'), error: [-32000, 'does not have'] },
  ]));

test('while a function fails, the latest block stays where it was', () =>
  new Story(PLAN).playAll([{ source: 'away' }, { mine: 1 }, { call: ['eth_blockNumber'], result: '0x1' }]));

test('parties that stall a poll cannot keep the latest block behind the source', async () => {
  let millis = 0;
  const blocks = new StoryChain({}, 23);
  const parties = new StoryParties(
    blocks,
    () => 0,
    async () => {},
  );
  const trust = new HeaderTrust({ request: async ({ method, params }) => blocks.answer(blocks.tip, method, params) });
  const clock = { now: () => millis, wallTime: () => 0, after: () => () => {} };
  const head = new ChainHead(
    parties,
    trust,
    new HeaderChain(undefined, trust),
    { maxAgeSeconds: 0, timeoutMillis: 0 },
    clock,
  );
  await head.poll();
  head.hold();

  parties.headers = () => new Promise(() => {});
  Array.from({ length: 9 }).forEach(() => blocks.mine({}));
  millis += 9 * 12_000;
  void head.poll();
  await head.checkSource();

  await assert.rejects(head.latest(), /9 blocks behind/);
});
