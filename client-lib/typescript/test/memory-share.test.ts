import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryBudget, MemoryShare } from '../src/wallet/evm/memory.js';

/** Returns whether a new request may hold that many leaves, of 1 KiB each. If so, it keeps them. */
function tryHold(budget: MemoryBudget, leaves: number): boolean {
  const share = new MemoryShare(budget);
  try {
    share.countLeaves(leaves);
    return true;
  } catch {
    share.close();
    return false;
  }
}

test('large calls leave room for a batch that waits, and for a small call after it', () => {
  const budget = new MemoryBudget();
  const outcomesOf = (count: number, leaves: number) =>
    new Set(Array.from({ length: count }, () => tryHold(budget, leaves)));

  assert.deepEqual(outcomesOf(1000, 400), new Set([true, false]));
  assert.deepEqual(outcomesOf(1000, 5), new Set([true]));
  assert.ok(tryHold(budget, 100));
});

test('a call alone may take half of the memory', () => {
  assert.ok(tryHold(new MemoryBudget(), 96 << 10));
  assert.ok(!tryHold(new MemoryBudget(), (96 << 10) + 1));
});
