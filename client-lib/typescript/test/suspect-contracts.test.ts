import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { profileOf } from '../src/wallet/state/call-profile.js';
import { SuspectContracts } from '../src/wallet/state/suspect-contracts.js';

test("signals that are spread over a multicall's tokens count against it", () => {
  const called = Array.from({ length: 7 }, (_, i): Hex => `0x${`${i}`.padStart(40, '0')}`);
  const multicall = { ...profileOf([], new Set()), called };
  const named: Hex[] = [];
  const suspects = new SuspectContracts(({ contract }) => named.push(contract));
  for (const token of called.slice(1)) {
    assert.equal(named.length, 0);
    suspects.note(multicall, [called[0]], [`${token}0x${'0'.repeat(64)}`]);
  }
  assert.deepEqual(named, [called[0]]);
});

test('state that a contract has read before counts again once the cache is gone', () => {
  const token: Hex = `0x${'01'.repeat(20)}`;
  const profile = { ...profileOf([], new Set()), called: [token] };
  const slots = [1, 2, 3].map((i) => `${token}0x${`${i}`.repeat(64)}`);
  const named: Hex[] = [];
  const suspects = new SuspectContracts(({ contract }) => named.push(contract));
  suspects.note(profile, [token, ...slots], [token]);
  slots.forEach((slot) => suspects.note(profile, [token], [token, slot]));
  assert.deepEqual(named, []);

  suspects.forgetCache();
  slots.forEach((slot) => suspects.note(profile, [token], [token, slot]));

  assert.deepEqual(named, [token]);
});
