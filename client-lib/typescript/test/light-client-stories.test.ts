// The stories that the Java light client replays too. The README beside the vectors has their format.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { BeaconApi } from '../src/consensus/beacon-api.js';
import { ChainConfig } from '../src/consensus/chain-config.js';
import { checkpointKey } from '../src/consensus/checkpoints.js';
import { LightClient } from '../src/consensus/light-client.js';
import { readGzip, TEST_CHAIN, VECTORS } from './light-client/vectors.js';
import { CONSENSUS, skip } from './party/consensus.js';
import { slowTest } from './slow.js';

const FILE = readGzip(`${VECTORS}/stories.json.gz`);
const SERVER = 'https://consensus.invalid';

for (const { name, config: overlay, servers = 1, checkpoint, maxCheckpointDays, stored, polls } of FILE.stories) {
  test(name, async () => {
    const config = ChainConfig.of(TEST_CHAIN, { ...FILE.config, ...overlay });
    const kept = new Map(stored ? [[checkpointKey(config), JSON.stringify(stored)]] : []);
    const notes = { getItem: (key: string) => kept.get(key) ?? null, setItem: kept.set.bind(kept) };
    const requests: string[] = [];
    let poll: any;
    let seconds = 0;
    const fetch = async (url: string) => {
      requests.push(url.slice(SERVER.length));
      seconds += poll.delays[requests.at(-1)!] ?? 0;
      const reply = poll.replies[requests.at(-1)!] ?? 404;
      assert.notEqual(reply, 0, `No connection to ${url}.`);
      return typeof reply === 'number' ? new Response(null, { status: reply }) : Response.json(FILE.messages[reply]);
    };
    const urls = Array.from({ length: servers }, (_, i) => (i === 0 ? SERVER : `${SERVER}/${i + 1}`));
    const apis = urls.map((url) => new BeaconApi(url, 600_000, fetch));
    const settings = { config, checkpoint, maxCheckpointDays, maxAgeSeconds: 120 };
    const start = () => new LightClient(apis, settings, notes, () => 1000 * seconds);
    let client = start();
    for (poll of polls) {
      seconds = poll.time;
      client = poll.restart ? start() : client;
      await client.poll();

      const told = [client.problem, ...client.warnings].map((one) => one?.message).join(' ');
      const seen = {
        requests: requests.splice(0),
        heads: client.heads,
        finalized: client.finalized ?? null,
        problem: client.problem?.code ?? null,
        warnings: client.warnings.map(({ code }) => code).sort(),
        fork: /since the fork (\w+) began/.exec(told)?.[1] ?? null,
        blamed: urls.map((_, i) => i + 1).filter((number) => told.includes(`Server ${number} of ${servers}: `)),
        stored: JSON.parse(notes.getItem(checkpointKey(config)) ?? 'null'),
      };
      const index = polls.indexOf(poll);
      assert.deepEqual({ index, ...seen }, { index, ...poll.expect });
      assert.doesNotMatch(told, /consensus\.invalid/);
    }
  });
}

slowTest('the stories are what their generator prints', async (t) => {
  if (skip) {
    return t.skip(skip);
  }
  const main = `${CONSENSUS}/consensus/stories/main.mjs`;
  const { stdout } = await promisify(execFile)(process.execPath, [main], { maxBuffer: 16 << 20 });
  assert.ok(stdout.trim() === JSON.stringify(FILE), 'Write stories.json.gz anew, as the README beside it says.');
});
