import assert from 'node:assert/strict';
import { test } from 'node:test';
import { word } from '../src/wallet/rpc/parameters.js';
import { changedCall } from './changed-call.js';
import { addressOf, RETURN_WORD } from './token-chain.js';

test('a cached call whose text has changed takes one run and no wave', async () => {
  // Each slot names the next, so a placeholder would lead to slot 0, which is not cached.
  const slots = Object.fromEntries(Array.from({ length: 4 }, (_, i) => [i + 1, i + 2]));
  const reserves = Array.from({ length: 24 }, (_, i) => addressOf(`reserve ${i}`));
  const sum = reserves.map((one) => `60205f5f5f73${one.slice(2)}5afa50` + '5f5101').join('');
  const to = addressOf('lens');
  const state = {
    ...Object.fromEntries(reserves.map((one) => [one, { code: `0x600154545454${RETURN_WORD}`, slots }])),
    [to]: { code: `0x5f${sum}${RETURN_WORD}` },
  };

  const { result, runs, waves } = await changedCall(state, 'eth_call', { to, data: '0x12345678' });

  assert.deepEqual({ result, runs, waves }, { result: word(24n * 5n), runs: 1, waves: 0 });
});
