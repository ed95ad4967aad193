import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Joined, PAGE_BYTES, PagePool } from '../src/read/page-pool.js';
import { merge, type UnfinishedCodes } from '../src/read/unfinished-codes.js';
import { keccak } from '../src/trie/keccak.js';

const PAGE = new Uint8Array(PAGE_BYTES);
const NONE: UnfinishedCodes = new Map();

/** Returns the hash of a code of this many full pages of zeros. */
const hashOf = (pages: number): string => keccak('00'.repeat(pages * PAGE_BYTES));

/** A stranger has planted a page before the real page 2, and full ones after the code's end. */
function fetchCode(pages: number, earlier = NONE): Joined {
  const pool = new PagePool([hashOf(pages)], 1, 33, earlier);
  const under = (key: Uint8Array) => (key.at(-1) === 2 ? [PAGE.map(() => 1), PAGE] : [PAGE]);
  return pool.join(pool.keys().map((key) => ({ isIntact: true, isMisfit: false, contents: under(key) })));
}

void test('planted pages neither spoil a code nor cost a wave', () => {
  assert.ok(fetchCode(5).codes.has(hashOf(5)));
  assert.ok(fetchCode(20, fetchCode(20).unfinished).codes.has(hashOf(20)));
});

void test('the seventeenth code evicts the first', () => {
  let kept = NONE;
  for (let pages = 14; pages <= 30; pages++) {
    kept = fetchCode(pages, kept).unfinished!;
  }

  assert.deepEqual([kept.has(hashOf(14)), kept.get(hashOf(15))?.length], [false, 13]);
});

void test("overlapping waves keep each other's pages, and bring no dropped ones back", () => {
  const first = new Map([['01', [[PAGE]]]]);
  const both = merge(first, NONE, new Map([['02', [[PAGE]]]]));
  const late = merge(merge(both, first, NONE), first, new Map([['01', [[PAGE], [PAGE]]]]));

  assert.deepEqual([...both.keys()], ['01', '02']);
  assert.deepEqual([...late.keys()], ['02']);
});
