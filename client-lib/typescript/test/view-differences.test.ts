import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PartyView, readView } from '../src/view/view.js';
import { vectors } from './vectors.js';

const read = (message: string, previous?: PartyView): PartyView =>
  readView(1, Buffer.from(message, 'base64'), previous);

test('differences give the whole views, and keep only what was sent', () => {
  const { stream, invalid } = vectors('view-differences.json');
  let view: PartyView | undefined;
  for (const { name, whole, message } of stream) {
    view = read(message, view);
    assert.deepEqual(view, read(whole), name);
  }
  for (const { name, message } of invalid) {
    assert.throws(() => read(message, view), { reason: 'PARTY_MISBEHAVES', message: /that were not sent/ }, name);
  }
});
