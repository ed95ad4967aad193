import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesToHex, hexToBytes, utf8ToBytes } from '@noble/hashes/utils.js';
import { targetOf } from '../src/pir/addressing.js';
import { contentsIn, isSealed } from '../src/pir/rows.js';
import { seedOf, sipHash } from '../src/pir/siphash.js';
import { vectors } from './vectors.js';

const ROWS = vectors('trie-vectors.json').rows;
const SEEDS = { ways: ROWS.seeds.ways.map(seedOf), tag: seedOf(ROWS.seeds.tag) };
const BINS = { isBins: true, rowBytes: 512 };

test('SipHash gives the values of its paper', () => {
  const seed = seedOf('000102030405060708090a0b0c0d0e0f');
  const data = Uint8Array.from({ length: 15 }, (_, i) => i);

  assert.equal(sipHash(seed, data), 0xa129ca6149be45e5n);
  assert.equal(sipHash(seed, data.subarray(0, 0)), 0x726fdb47dd0e0e31n);
  assert.equal(sipHash(seed, data.subarray(0, 8)), 0x93f5f5799a932462n);
});

test('items are in the rows of their keys, with the right seals', () => {
  const lengths = new Map<string, Set<number>>();
  for (const [key, length] of ROWS.blocks.flatMap((block: any) => block.edits)) {
    lengths.set(key, (lengths.get(key) ?? new Set()).add(length));
  }
  ROWS.firstRows.forEach((hex: string, way: number) => {
    const row = hexToBytes(hex);
    const found = [...lengths.keys()].flatMap((key) => {
      const target = targetOf(SEEDS, 128, utf8ToBytes(key));
      return contentsIn(BINS, row, target.tag).map((content) => ({ key, content, row: target.rows[way] }));
    });

    assert.ok(found.length > 1);
    assert.equal(
      found.reduce((bytes, { content }) => bytes + 10 + content.length, 0),
      bytesToHex(row.subarray(0, -8)).replace(/(00)+$/, '').length / 2,
      'all items have a key',
    );
    for (const item of found) {
      assert.equal(item.row, 0, item.key);
      assert.ok(lengths.get(item.key)!.has(item.content.length), item.key);
    }
    assert.ok(isSealed(way, 0, row));
    assert.ok(!isSealed(way, 1, row));
    assert.ok(!isSealed((way + 1) % 3, 0, row));
  });
});

test('a garbled row has no items', () => {
  const row = hexToBytes(ROWS.firstRows[0]);
  const tag = new DataView(row.buffer).getBigUint64(0, true);
  const changes: [string, (row: Uint8Array) => void][] = [
    ['an item reaches into the seal', (of) => of.fill(0xff, 8, 10)],
    ['something stands after the items', (of) => (of[503] ^= 1)],
    ['items are out of order', (of) => of.fill(0xff, 0, 8)],
  ];

  assert.equal(contentsIn(BINS, row, tag).length, 1);
  for (const [what, change] of changes) {
    const garbled = row.slice();
    change(garbled);
    const tagNow = new DataView(garbled.buffer).getBigUint64(0, true);
    assert.deepEqual(contentsIn(BINS, garbled, tagNow), [], what);
  }
});

test('a row with one value is read as it is written', () => {
  const row = new Uint8Array(32);
  row.set([1, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 3, 7, 8, 9]);
  const schema = { isBins: false, rowBytes: 32 };
  const found = () => contentsIn(schema, row, 0x201n).map(bytesToHex);

  assert.deepEqual(found(), ['070809']);
  assert.deepEqual(contentsIn(schema, row, 0x202n), []);
  row[15] = 1;
  assert.deepEqual(found(), [], 'padding must be zero');
  row[11] = 13;
  assert.deepEqual(found(), [], 'a value ends before the seal');
});
