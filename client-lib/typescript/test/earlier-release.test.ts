// The provider goes on with the notes of each earlier release. The gateway's test of the same name reads the same records.
import { test } from 'node:test';
import { Story } from './story/story.js';
import { vectors } from './vectors.js';

for (const release of ['0.4.0']) {
  test(`the notes of ${release} tell what was read and sent`, () => {
    const { provider: record } = vectors(`../releases/${release}-wallets.json`);
    const text = JSON.stringify(vectors('wallet/earlier-release.json')).replace(/"\$([\w/]+)"/g, (_, path: string) =>
      JSON.stringify(path.split('/').reduce((value, name) => value[name], record)),
    );
    const story = JSON.parse(text);
    return new Story(story, new Map(Object.entries(record.notes))).playAll(story.steps);
  });
}
