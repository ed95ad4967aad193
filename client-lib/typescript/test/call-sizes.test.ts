// Holds the sizes of requests to the vectors that the gateway's are held to.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { profileOfCalls } from '../src/wallet/state/call-profile.js';
import { vectors } from './vectors.js';

const word = (digits: string): string => digits.padStart(64, '0');
const number = (value: number): string => word(value.toString(16));
const address = (kind: string, i = 0): string => kind.repeat(18) + (0x1100 + i).toString(16);
const words = (kind: string, count = 0): string =>
  Array.from({ length: count }, (_, i) => word(address(kind, i))).join('');

function dataOf({ selector = '70a08231', listed, other, bytes = 0, inner, shared }: any): string {
  if (inner === undefined) {
    return selector + words('11', listed) + words('22', other) + 'ff'.repeat(bytes);
  }
  const calls: any[] = inner.flatMap((one: any) => Array(one.times ?? 1).fill(one));
  let [offsets, tuples] = ['', ''];
  for (const call of calls) {
    offsets += number(32 * calls.length + (shared ? 0 : tuples.length / 2));
    const data = dataOf(call);
    const tuple = word(address(call.to)) + number(1) + number(96) + number(data.length / 2) + data;
    tuples += shared && tuples ? '' : tuple.padEnd(64 * Math.ceil(tuple.length / 64), '0');
  }
  return `82ad56cb${number(32)}${number(calls.length)}${offsets}${tuples}`;
}

for (const { name, estimate, call, targets, listed, warmedUp = 0 } of vectors('wallet/call-sizes.json').cases) {
  test(name, () => {
    const request = { to: call.to && `0x${address(call.to)}`, data: `0x${dataOf(call)}` };
    const method = estimate ? 'eth_estimateGas' : 'eth_call';
    const { size, isListed } = profileOfCalls(method, [request], { has: (one) => one.startsWith('0x11') });
    assert.deepEqual(size, { selector: request.data.slice(2, 10), targets, listed, warmedUp });
    if (estimate) assert.equal(isListed ? 'without code' : 'with code', estimate);
  });
}
