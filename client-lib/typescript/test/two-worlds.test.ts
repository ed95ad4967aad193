// Plays stories with equal public inputs and different secrets, and compares all that an observer gets.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Story } from './story/story.js';
import { Worlds } from './story/worlds.js';
import { vectors } from './vectors.js';

const SEED = Number(process.env.SEED ?? 1);
const TIMES = Number(process.env.TIMES ?? 1);
const { parts, templates } = vectors('wallet/two-worlds.json');

async function observe(world: any): Promise<Record<'parties' | 'transactions' | 'caller', string[]>> {
  const story = new Story(world);
  await story.playAll([world.setup, world.steps].flat(Infinity));
  const isExcused = world.unlessWarned && story.suspects.length > 0;
  return {
    parties: isExcused ? ['warned'] : story.parties.transcript,
    transactions: story.transactionFields,
    caller: story.seenByOther,
  };
}

for (const { name, pairs, compares, story } of templates) {
  test(name, async (t) => {
    t.mock.method(console, 'warn', () => {});
    const worlds = new Worlds(parts, SEED);
    for (let pair = 0; pair < pairs * TIMES; pair++) {
      const [one, other] = worlds.draw(story);
      const [first, second] = [await observe(one), await observe(other)];
      for (const what of compares as (keyof typeof first)[]) {
        const at = [...first[what], undefined].findIndex((line, i) => line !== second[what][i]);
        const difference = `SEED=${SEED}, pair ${pair}: "${first[what][at]}" against "${second[what][at]}"`;
        assert.ok(first[what].length > 0, `nothing of ${what} was observed`);
        assert.equal(at, -1, [difference, JSON.stringify(one), JSON.stringify(other)].join('\n'));
      }
    }
  });
}
