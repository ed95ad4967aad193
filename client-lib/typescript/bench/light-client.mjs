// Measures the processor time of the light client's polls on mainnet under Gloas, with 512 distinct keys. The baseline is one
// bare BLS verification by the same library. It replays the polls of `morphogen bench light-client`, without a network.
//
//   node bench/light-client.mjs [ROUNDS]
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { gunzipSync } from 'node:zlib';
import { build } from 'esbuild';

const POLLS = new URL('../../../bench/src/main/resources/org/morphogen/bench/consensus/polls.json.gz', import.meta.url);

const rounds = Number(process.argv[2] ?? 7);
if (!Number.isInteger(rounds) || rounds < 1) {
  console.error('Usage: node bench/light-client.mjs [ROUNDS]');
  process.exit(2);
}

/** @typedef {{ name: string, time: number, hash: string, replies: Record<string, string> }} Poll */

/** Returns the library as a page would get it. None of it has run before. */
async function loadLibrary() {
  const contents = `export { BeaconApi } from './beacon-api.ts'; export { ChainConfig } from './chain-config.ts';
    export { LightClient } from './light-client.ts'; export { prepareBls } from './committee.ts';
    export { bls12_381 } from '@noble/curves/bls12-381.js';`;
  const resolveDir = fileURLToPath(new URL('../src/consensus', import.meta.url));
  const options = { bundle: true, minify: true, globalName: 'library', write: false };
  const { outputFiles } = await build({ stdin: { contents, resolveDir }, ...options });
  return runInThisContext(`${outputFiles[0].text}; library`);
}

/** @param {() => unknown} task */
async function cpuMillis(task) {
  const before = process.cpuUsage();
  await task();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/**
 * Returns the processor time of each poll of a new light client.
 *
 * @param {{ checkpoint: string, polls: Poll[] }} life
 */
async function measure({ checkpoint, polls }) {
  const config = ChainConfig.of(1);
  let poll;
  const api = new BeaconApi('http://consensus.invalid', 600_000, async (url) => {
    const body = poll.replies[new URL(url).pathname.split('/').at(-1)];
    return new Response(body, { status: body ? 200 : 404 });
  });
  const notes = { getItem: () => null, setItem: () => {} };
  const client = new LightClient([api], { config, checkpoint, maxAgeSeconds: 120 }, notes, () => 1000 * poll.time);
  const millis = [];
  for (poll of polls) {
    millis.push(await cpuMillis(() => client.poll()));
    if (client.problem || client.heads[0] !== poll.hash)
      throw new Error(`${poll.name}: ${client.problem ?? 'no head'}`);
  }
  return millis;
}

/** @param {number} round */
function measureBaseline(round) {
  const { longSignatures: scheme } = bls12_381;
  const [secret, message] = [7, round].map((byte) => new Uint8Array(32).fill(byte));
  const key = scheme.getPublicKey(secret).toBytes();
  const signature = scheme.sign(scheme.hash(message), secret).toBytes();
  return cpuMillis(() => {
    if (!scheme.verify(signature, scheme.hash(message), key)) throw new Error('The baseline does not verify.');
  });
}

/** @param {number[]} values */
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

const lives = JSON.parse(gunzipSync(readFileSync(POLLS)).toString()).map((life) => ({ ...life, samples: [] }));
const { BeaconApi, ChainConfig, LightClient, prepareBls, bls12_381 } = await loadLibrary();
// Node.js loads its HTTP classes at their first use, which is not the light client's work.
await new Response('').text();
const preparing = await cpuMillis(prepareBls);
const [cold] = await measure(lives[0]);
const baselines = [];
for (let round = 0; round < rounds; round++) {
  for (const one of lives) one.samples.push(await measure(one));
  baselines.push(await measureBaseline(round));
}
const baseline = median(baselines);
const rows = [
  ['one bare BLS verification', 1, baseline],
  ["the library's constants, once at the start", '', preparing],
  ['first poll, before any compilation', lives[0].signers, cold],
  ...lives.flatMap(({ signers, polls, samples }) =>
    polls.map(({ name }, i) => [name, signers, median(samples.map((millis) => millis[i]))]),
  ),
];
console.log(`Node.js ${process.version}; processor time of all threads, median of ${rounds} rounds\n`);
console.log('| poll | signers | ms | baselines |\n|---|---|---|---|');
for (const [name, signers, millis] of rows) {
  console.log(`| ${name} | ${signers} | ${millis.toFixed(0)} | ${(millis / baseline).toFixed(1)} |`);
}
