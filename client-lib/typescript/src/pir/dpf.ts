// The library's `unsafe` object has the same functions, but brings CMAC and decryption into a bundle.
import { _encryptBlock as encryptBlock, _expandKeyLE as expandKey } from '@noble/ciphers/aes.js';
import { concatBytes, hexToBytes } from '@noble/hashes/utils.js';

const BLOCK = 16;
const ROWS_PER_LEAF = 128;
const HEAD = 3;
const VERSION = 1;

const LEFT = expandKey(hexToBytes('fda2b6a5d0085f93e53da0f6cc37e05b'));
const RIGHT = expandKey(hexToBytes('0b4d6ff6e01feae26c02bbdeaeb694ef'));
const VALUE = expandKey(hexToBytes('981c1db20111a346e323548c58d1a505'));

/** Words of a block of 16 bytes, little endian. */
const WORDS = 4;

const block = new Uint8Array(BLOCK);
const blockWords = new DataView(block.buffer);

/** Returns the depth of a key's tree over so many rows. */
export function depthOf(rows: number): number {
  let depth = 0;
  while (ROWS_PER_LEAF * 2 ** depth < rows) {
    depth++;
  }
  return depth;
}

/** Returns how many bytes a key takes whose tree has this depth. */
export function keyBytes(depth: number): number {
  return HEAD + BLOCK + BLOCK * depth + Math.ceil(depth / 4) + BLOCK;
}

/**
 * Returns a new pair of DPF keys, encoded, that selects one row: party 0's and party 1's. The keys of one pair reveal
 * the row to whoever has both, and nothing to whoever has one (docs/protocol/formats.md, section 1).
 *
 * @param rows rows of the way, up to 2^40
 * @param wanted the row; without one, the pair selects nothing, and looks like any other
 * @param seeds 32 random bytes, never used before
 */
export function keyPair(rows: number, wanted: number | undefined, seeds: Uint8Array): [Uint8Array, Uint8Array] {
  const row = wanted ?? 0;
  const depth = depthOf(rows);
  const leaf = Math.floor(row / ROWS_PER_LEAF);
  const halves = new Uint32Array(2 * WORDS);
  const roots = new DataView(seeds.buffer, seeds.byteOffset);
  halves.forEach((_, word) => (halves[word] = roots.getUint32(4 * word, true)));
  const controls = Uint8Array.of(0, 1);
  // Both keys have the same bytes after the root seed.
  const common = new Uint8Array(keyBytes(depth) - HEAD - BLOCK);
  const fields = new DataView(common.buffer);
  const correction = new Uint32Array(WORDS);
  for (let level = 0; level < depth; level++) {
    const bit = Math.floor(leaf / 2 ** (depth - 1 - level)) & 1;
    common[BLOCK * depth + (level >> 2)] |= descend(halves, controls, bit, correction) << (2 * (level & 3));
    write(correction, fields, BLOCK * level);
  }
  const values = new Uint32Array(2 * WORDS);
  hash(VALUE, halves, 0, values, 0);
  hash(VALUE, halves, WORDS, values, WORDS);
  for (let word = 0; word < WORDS; word++) {
    correction[word] = values[word] ^ values[WORDS + word];
  }
  correction[(row % ROWS_PER_LEAF) >> 5] ^= Number(wanted !== undefined) << (row & 31);
  write(correction, fields, common.length - BLOCK);
  return [
    concatBytes(Uint8Array.of(VERSION, 0, depth), seeds.subarray(0, BLOCK), common),
    concatBytes(Uint8Array.of(VERSION, 1, depth), seeds.subarray(BLOCK, 2 * BLOCK), common),
  ];
}

/** Both children of both halves: party 0's left and right one, then party 1's. */
const children = new Uint32Array(4 * WORDS);

/**
 * Takes the seeds of both halves one level down, to the left for bit 0. Writes the seed correction, and returns both
 * control corrections, left in bit 0. Does the same work for both directions. Makes no objects, since this runs a thousand
 * times for a question, before the browser has compiled it.
 */
function descend(halves: Uint32Array, controls: Uint8Array, bit: number, correction: Uint32Array): number {
  for (let party = 0; party < 2; party++) {
    hash(LEFT, halves, party * WORDS, children, 2 * party * WORDS);
    hash(RIGHT, halves, party * WORDS, children, (2 * party + 1) * WORDS);
  }
  const left = (children[0] ^ children[2 * WORDS] ^ bit ^ 1) & 1;
  const right = (children[WORDS] ^ children[3 * WORDS] ^ bit) & 1;
  const kept = bit * WORDS;
  const lost = WORDS - kept;
  for (let word = 0; word < WORDS; word++) {
    correction[word] = children[lost + word] ^ children[2 * WORDS + lost + word];
  }
  correction[0] &= ~1;
  const keptCorrection = (left & (bit ^ 1)) | (right & bit);
  for (let party = 0; party < 2; party++) {
    const from = 2 * party * WORDS + kept;
    const control = controls[party];
    controls[party] = (children[from] & 1) ^ (control & keptCorrection);
    children[from] &= ~1;
    for (let word = 0; word < WORDS; word++) {
      halves[party * WORDS + word] = children[from + word] ^ (correction[word] & -control);
    }
  }
  return left | (right << 1);
}

/** Writes AES(sigma(block)) ^ sigma(block), for the block that begins at `from`. */
function hash(key: Uint32Array, blocks: Uint32Array, from: number, into: Uint32Array, at: number): void {
  const w0 = blocks[from + 2];
  const w1 = blocks[from + 3];
  const w2 = w0 ^ blocks[from];
  const w3 = w1 ^ blocks[from + 1];
  blockWords.setUint32(0, w0, true);
  blockWords.setUint32(4, w1, true);
  blockWords.setUint32(8, w2, true);
  blockWords.setUint32(12, w3, true);
  encryptBlock(key, block);
  into[at] = blockWords.getUint32(0, true) ^ w0;
  into[at + 1] = blockWords.getUint32(4, true) ^ w1;
  into[at + 2] = blockWords.getUint32(8, true) ^ w2;
  into[at + 3] = blockWords.getUint32(12, true) ^ w3;
}

function write(block: Uint32Array, into: DataView, at: number): void {
  for (let word = 0; word < WORDS; word++) {
    into.setUint32(at + 4 * word, block[word], true);
  }
}
