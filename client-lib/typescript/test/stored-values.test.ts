import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requireValid } from '../src/wallet/settings.js';
import { Story } from './story/story.js';

const KEY = 'morphogen-values-1';
const PLAN = { settings: { rememberValues: true } };
const read = (...bursts: string[]): object => ({ call: ['eth_getBalance', '@a1'], result: '0x0', bursts });

test('values are stored without close(), and a damaged one is looked up again', async () => {
  const notes = new Map<string, string>();
  const story = new Story(PLAN, notes);
  for (const step of [{ wait: 1 }, read('1 x 8,8,0 at 1'), { wait: 13 }]) {
    await story.play(step);
  }
  await new Story(PLAN, new Map(notes)).playAll([read()]);

  for (const damaged of [notes.get(KEY)!.replace(' 0x0 0x0 ', ' 0x0 0x8 '), 'null', '{"lines":[]}']) {
    await new Story(PLAN, new Map(notes).set(KEY, damaged)).playAll([read('1 x 8,8,0 at 1')]);
  }
});

test('rememberValues is refused with Tor, with cover traffic, and without remembering', () => {
  for (const other of [{ tor: true }, { coverSeconds: 6 }, { remember: false }]) {
    assert.throws(
      () => requireValid({ parties: [], rememberValues: true, ...other }),
      /rememberValues: .*Leave one of them out/,
    );
  }
});
