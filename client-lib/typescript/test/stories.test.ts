// Holds the provider to the stories that the gateway is held to.
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { Story } from './story/story.js';
import { vectors } from './vectors.js';

for (const file of readdirSync('../../proto/src/test/resources/vectors/wallet/stories')) {
  for (const given of vectors(`wallet/stories/${file}`)) {
    for (const value of given.each ?? ['']) {
      const text = JSON.stringify(value);
      const story = JSON.parse(JSON.stringify(given).replaceAll('"$x"', text));
      test(`${story.name} ${text.slice(0, 24)}`, (t) => {
        t.mock.method(console, 'warn', () => {});
        return new Story(story).playAll(story.steps);
      });
    }
  }
}
