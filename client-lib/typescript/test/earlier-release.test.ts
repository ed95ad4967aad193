// The provider goes on with the notes of each earlier release. The gateway's test of the same name reads the same records.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { BeaconApi } from '../src/consensus/beacon-api.js';
import { ChainConfig } from '../src/consensus/chain-config.js';
import { LightClient } from '../src/consensus/light-client.js';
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
  ['0.8.0', 'earlier-release'],
  ['0.8.0', 'earlier-public-code'],
  ['0.8.0', 'earlier-default-id'],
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

// Records what this version stores in two stories. CONTRIBUTING.md says when.
if (process.env.RECORD_RELEASE) {
  for (const kind of ['values', 'back-off']) {
    const story = vectors(`wallet/earlier-${kind}.json`);
    const notes = new Map<string, string>();
    await new Story(story, notes).playAll(story.recorded);
    writeFileSync(
      `../../proto/src/test/resources/releases/${process.env.RECORD_RELEASE}-provider-${kind}.json`,
      `${JSON.stringify(Object.fromEntries(notes), null, 1)}\n`,
    );
  }
}

function goOn(release: string, kind: string): Promise<void> {
  const story = vectors(`wallet/earlier-${kind}.json`);
  const notes = vectors(`../releases/${release}-provider-${kind}.json`);
  return new Story(story, new Map(Object.entries(notes))).playAll(story.steps);
}

for (const release of ['0.6.0', '0.7.0', '0.8.0']) {
  test(`the values that ${release} remembers need no lookup`, () => goOn(release, 'values'));
}

for (const release of ['0.8.0']) {
  test(`the back-off of ${release} goes on`, () => goOn(release, 'back-off'));

  test(`the committee that ${release} stored verifies a head without a bootstrap`, async () => {
    const { provider, signedHead } = vectors(`../releases/${release}-wallets.json`);
    const asked: string[] = [];
    const api = new BeaconApi('https://a.invalid', 600_000, async (url) => {
      asked.push(url);
      return url.endsWith('/optimistic_update') ? Response.json(signedHead.update) : { status: 404 };
    });
    const notes = { getItem: (key: string) => provider.notes[key], setItem: () => {} };
    const settings = { config: ChainConfig.of(1), checkpoint: undefined, maxAgeSeconds: 120 };
    const client = new LightClient([api], settings, notes, () => signedHead.time);

    await client.poll();

    assert.equal(client.problem, undefined);
    assert.equal(client.heads[0], signedHead.blockHash);
    assert.deepEqual(client.warnings, []);
    assert.ok(!asked.some((url) => url.includes('/bootstrap/')));
  });
}
