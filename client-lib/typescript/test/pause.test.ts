import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pauseAfter } from '../src/read/pause.js';

test('a question with many slots pauses longer', async () => {
  const answeredAt = performance.now();
  await pauseAfter(answeredAt, 1 + 128);
  // Timers may end a millisecond early; a busy machine only adds to the time.
  assert.ok(performance.now() - answeredAt > 8 * 50);
});
