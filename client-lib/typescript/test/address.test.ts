import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAddress } from '../src/index.js';

// An example of EIP-55.
const RIGHT = '0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed';

test('an address with its checksum, or in one case, is taken', () => {
  for (const text of [RIGHT, ` ${RIGHT.slice(2)}\n`, RIGHT.toLowerCase(), RIGHT.toUpperCase()]) {
    assert.equal(parseAddress(text), RIGHT.toLowerCase());
  }
});

test('a typo is refused, and not repeated', () => {
  assert.throws(() => parseAddress(`${RIGHT.slice(0, -1)}e`), { message: /^(?!.*5aAe).*checksum/i });
  assert.throws(() => parseAddress(RIGHT.slice(0, -1)), /40 hex digits/);
});
