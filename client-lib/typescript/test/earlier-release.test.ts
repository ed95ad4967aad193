// The provider goes on with the notes of each earlier release. The gateway's test of the same name reads the same records.
import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { BeaconApi } from '../src/consensus/beacon-api.js';
import { ChainConfig } from '../src/consensus/chain-config.js';
import { LightClient } from '../src/consensus/light-client.js';
import { hostsKey } from '../src/view/agreed-hosts.js';
import { openHosts } from '../src/wallet/state/stored-hosts.js';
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

test('the hosts that this version and each recorded release have stored are recalled', async () => {
  const folder = '../../proto/src/test/resources/releases';
  const [key, hosts] = [hostsKey(['wss://pir.a.example'], ['wss://pir.b.example']), ['pir2.a.example:443']];
  const open = (notes: Record<string, string>) =>
    openHosts({ getItem: (name) => notes[name] ?? null, setItem: (name, value) => (notes[name] = value) }, {});
  const own = {};
  (await open(own))!.keep(key, hosts);
  if (process.env.RECORD_RELEASE) {
    writeFileSync(`${folder}/${process.env.RECORD_RELEASE}-provider-hosts.json`, `${JSON.stringify(own)}\n`);
  }
  const records = readdirSync(folder).filter((name) => name.endsWith('-provider-hosts.json'));
  for (const notes of [own, ...records.map((name) => vectors(`../releases/${name}`))]) {
    assert.deepEqual((await open(notes))!.recall(key), hosts);
  }
});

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
