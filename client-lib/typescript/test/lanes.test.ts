import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keysOf, LANE_TABLE, lanesFor, match, MISFIT } from '../src/pir/lanes.js';
import { seedOf } from '../src/pir/siphash.js';
import { Random } from './party/random.js';
import { vectors } from './vectors.js';

const VECTORS = vectors('lane-vectors.json');
const SEED = seedOf(VECTORS.seed);

test('lanes are those of the vectors', () => {
  assert.deepEqual(LANE_TABLE, VECTORS.table);
  for (const { lookups, rowsPerWay, rowBytes, lanes } of VECTORS.choices) {
    assert.equal(lanesFor(lookups, rowsPerWay, rowBytes)?.lanes ?? 0, lanes);
  }
  for (const one of VECTORS.keys) {
    assert.deepEqual(keysOf(one, SEED, one.rowBytes, one.row), one.keys);
  }
});

test('every line gives each row a key of its own that scans it', () => {
  const random = Random.printed();
  for (const [lookups, stripes, lanes, keysPerLane] of LANE_TABLE) {
    const rows = Array.from({ length: lookups }, (_, i) => 2048 * random.below(stripes) + i);
    const scanning = (row: number) => keysOf({ lanes, keysPerLane }, SEED, 4096, row);

    const keys = match(rows, scanning);

    assert.equal(new Set(keys).size, lookups);
    assert.ok(rows.every((row, i) => scanning(row).includes(keys[i])));
  }
});

test('equal rows share a key, and a row too many is a misfit', () => {
  const [one, same, other] = match([5, 5, 6], () => [3]);

  assert.equal(one, same);
  assert.deepEqual(new Set([one, other]), new Set([3, MISFIT]));
});
