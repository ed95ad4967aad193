import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, concatBytes, hexToBytes } from '@noble/hashes/utils.js';
import { depthOf, keyBytes, keyPair } from '../src/pir/dpf.js';
import { expand } from './party/expansion.js';
import { vectors } from './vectors.js';

/** Encodes a key of the vectors as docs/protocol/formats.md says. */
function encoded(key: any): Uint8Array {
  const words: any[] = key.correction_words;
  const controls = new Uint8Array(Math.ceil(words.length / 4));
  words.forEach((word, level) => {
    controls[level >> 2] |= (word.control_left | (word.control_right << 1)) << (2 * (level & 3));
  });
  const block = (of: any) => hexToBytes(of.le);
  return concatBytes(
    Uint8Array.of(1, key.party, words.length),
    block(key.root_seed),
    ...words.map((word) => block(word.seed)),
    controls,
    block(key.value_correction),
  );
}

for (const vector of vectors('dpf-vectors.json').vectors) {
  test(`keys are those of the vector ${vector.id}`, () => {
    const seeds = concatBytes(...vector.keys.map((key: any) => hexToBytes(key.root_seed.le)));

    const pair = keyPair(vector.num_rows, vector.target_row, seeds);

    assert.deepEqual(pair.map(bytesToHex), vector.keys.map(encoded).map(bytesToHex));
    assert.equal(pair[0].length, keyBytes(vector.tree_depth));
  });
}

test('the expansion that tests use is that of the vectors', () => {
  for (const vector of vectors('dpf-vectors.json').vectors.filter((of: any) => of.num_rows <= 20_000)) {
    const digests = vector.keys.map((key: any) => bytesToHex(sha256(expand(encoded(key)))));

    assert.deepEqual(
      digests,
      vector.expansion.map((of: any) => of.all_leaves_sha256),
      vector.id,
    );
  }
});

test('a tree has the depth that the rows need', () => {
  const depths = [1, 128, 129, 256, 257, 2 ** 30, 2 ** 30 + 1, 2 ** 40].map(depthOf);

  assert.deepEqual(depths, [0, 0, 1, 1, 2, 23, 24, 33]);
  assert.equal(keyBytes(23), 409);
});
