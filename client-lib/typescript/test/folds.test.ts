import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes, utf8ToBytes } from '@noble/hashes/utils.js';
import { deal, decode, foldsFor } from '../src/pir/folds.js';
import { Random } from './party/random.js';
import { vectors } from './vectors.js';

const VECTORS = vectors('fold-vectors.json');
const [ROW_BYTES, LENGTH, STRIPE] = [2048, 2053, 4096];

const contentOf = (row: number, bytes = ROW_BYTES): Uint8Array =>
  concatBytes(...Array.from({ length: bytes / 32 }, (_, i) => sha256(utf8ToBytes(`${row} ${i}`))));

function answersFor(folds: number, rows: number[], content: (row: number) => Uint8Array): Uint8Array {
  const answers = new Uint8Array(rows.length * LENGTH);
  rows.forEach((row, own) => {
    const bytes = content(row);
    for (let key = own % folds; key < rows.length; key += folds) {
      const rotation = Math.floor(key / folds) * Math.floor(row / STRIPE);
      bytes.forEach((byte, at) => (answers[key * LENGTH + ((at + rotation) % LENGTH)] ^= byte));
    }
  });
  return answers;
}

test('folds are those of the vectors', () => {
  for (const { lookups, rowsPerWay, rowBytes, cover, folds } of VECTORS.choices) {
    assert.equal(foldsFor(lookups, rowsPerWay, rowBytes, cover), folds);
  }
  for (const { folds, rowBytes, rows, answers } of VECTORS.answers) {
    assert.deepEqual(decode(folds, rows, new Uint8Array(Buffer.from(answers, 'base64')), rowBytes), {
      rows: concatBytes(...rows.map((row: number) => contentOf(row, rowBytes))),
      isExact: true,
    });
  }
});

test('crowded and equal rows are dealt so that all keys can be decoded, with no needless misfit', () => {
  const random = Random.printed();
  for (let run = 0; run < 20; run++) {
    const length = 4 + random.below(29);
    const folds = 1 + random.below(4);
    const wanted = Array.from(
      { length },
      () => (random.below(6) + LENGTH * random.below(2)) * STRIPE + random.below(2),
    );

    const rows = deal(wanted, folds, 2 * LENGTH * STRIPE, ROW_BYTES);

    assert.equal(new Set(rows).size, length);
    for (let stripe = 0; stripe < 6; stripe++) {
      const its = [...new Set(wanted)].filter((row) => Math.floor(row / STRIPE) % LENGTH === stripe);
      assert.equal(its.filter((row) => rows.includes(row)).length, Math.min(folds, its.length));
    }
    assert.deepEqual(decode(folds, rows, answersFor(folds, rows, contentOf), ROW_BYTES), {
      rows: concatBytes(...rows.map((row) => contentOf(row))),
      isExact: true,
    });
  }
});

test('changes that leave all rows right are noticed: in the padding of a guessed stripe, and in all places', () => {
  const rows = [7 * STRIPE, 90 * STRIPE, 3];
  const inPadding = answersFor(1, rows, (row) => concatBytes(contentOf(row), Uint8Array.of(Number(row === rows[1]))));
  const everywhere = answersFor(1, rows, contentOf).map((byte, at) => byte ^ Number(at >= 2 * LENGTH));
  for (const answers of [inPadding, everywhere]) {
    assert.deepEqual(decode(1, rows, answers, ROW_BYTES), {
      rows: concatBytes(...rows.map((row) => contentOf(row))),
      isExact: false,
    });
  }
});
