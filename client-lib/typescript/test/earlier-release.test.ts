// The provider goes on with the notes of each earlier release. The gateway's test of the same name reads the same records.
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { Story } from './story/story.js';
import { vectors } from './vectors.js';

for (const [release, name] of [
  ['0.4.0', 'earlier-release'],
  ['0.5.0', 'earlier-release'],
  ['0.5.0', 'earlier-public-code'],
  ['0.5.0', 'earlier-default-id'],
  ['0.6.0', 'earlier-release'],
  ['0.6.0', 'earlier-public-code'],
  ['0.6.0', 'earlier-default-id'],
  ['0.7.0', 'earlier-release'],
  ['0.7.0', 'earlier-public-code'],
  ['0.7.0', 'earlier-default-id'],
]) {
  test(`the notes of ${release} tell what was read and sent: ${name}`, () => {
    const { provider: record } = vectors(`../releases/${release}-wallets.json`);
    const text = JSON.stringify(vectors(`wallet/${name}.json`)).replace(/"\$([\w/]+)"/g, (_, path: string) =>
      JSON.stringify(path.split('/').reduce((value, member) => value[member], record)),
    );
    const story = JSON.parse(text);
    return new Story(story, new Map(Object.entries(record.notes))).playAll(story.steps);
  });
}

const valuesStory = vectors('wallet/earlier-values.json');

// Records the values that this version remembers. CONTRIBUTING.md says when.
if (process.env.RECORD_RELEASE) {
  const notes = new Map<string, string>();
  await new Story(valuesStory, notes).playAll(valuesStory.recorded);
  writeFileSync(
    `../../proto/src/test/resources/releases/${process.env.RECORD_RELEASE}-provider-values.json`,
    `${JSON.stringify(Object.fromEntries(notes), null, 1)}\n`,
  );
}

for (const release of ['0.6.0', '0.7.0']) {
  test(`the values that ${release} remembers need no lookup`, () => {
    const notes = vectors(`../releases/${release}-provider-values.json`);
    return new Story(valuesStory, new Map(Object.entries(notes))).playAll(valuesStory.steps);
  });
}
