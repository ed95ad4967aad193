import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { WebSocket } from 'ws';
import { consensusOn, skip } from './party/consensus.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const [HOLDER, CONTRACT] = [STATE.addressWith(0), STATE.addressWith(3)];
const { balance, nonce } = STATE.accounts.get(HOLDER)!;
const { code, slots } = STATE.accounts.get(CONTRACT)!;
const WORD = slots.get('0'.repeat(64))!;

const EXAMPLES = [...readFileSync('../../docs/provider.md', 'utf8').matchAll(/```ts\n(.*?)```/gs)].map(
  ([, text]) => text,
);
const FOLDER = 'build/readme';
/** What the examples leave to the reader. */
const GIVEN = `declare const parties: string[][];
  declare const fallback: import('viem').EIP1193Provider;
  declare const address: \`0x\${string}\`, contract: \`0x\${string}\`;
  declare const executionRpc: string, consensusRpc: string, checkpoint: string;`;

function compile(project: string): void {
  execFileSync('node_modules/.bin/tsc', ['-p', project], { stdio: 'inherit' });
}

// The examples import dist/.
compile('.');

/** Compiles an example against the package's own exports, runs it, and returns what it prints. */
async function printedBy(t: TestContext, index: number, given: object = {}): Promise<unknown[]> {
  const parties = both.parties.map(({ url }) => [url]);
  const example = EXAMPLES[index].replace(/pir\.([ab])\.example/g, (_, name) => parties['ab'.indexOf(name)][0]);
  const compilerOptions = { strict: true, module: 'nodenext', target: 'es2022', skipLibCheck: true, rootDir: '.' };
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(`${FOLDER}/given.d.ts`, GIVEN);
  writeFileSync(`${FOLDER}/${index}.ts`, example);
  writeFileSync(`${FOLDER}/tsconfig.json`, JSON.stringify({ compilerOptions, files: ['given.d.ts', `${index}.ts`] }));
  compile(FOLDER);
  const fallback = { request: async () => [] };
  Object.assign(globalThis, { WebSocket, parties, fallback, address: `0x${HOLDER}`, contract: `0x${CONTRACT}` }, given);
  const log = t.mock.method(console, 'log', () => {});
  await import(resolve(FOLDER, `${index}.js`));
  return log.mock.calls.flatMap((call) => call.arguments);
}

test('viem and ethers take the provider', async (t) => {
  assert.equal(EXAMPLES.length, 4);
  assert.deepEqual(await printedBy(t, 0), [balance, `0x${WORD.toString(16).padStart(64, '0')}`]);
});

test('the example for the demo runs as it is pasted', async () => {
  const [, example] = /```js\n(.*?)```/s.exec(readFileSync('../../docs/provider.md', 'utf8'))!;
  writeFileSync(`${FOLDER}/balance.mjs`, example);
  const urls = both.parties.map(({ url }) => url);
  const { stdout } = await promisify(execFile)(process.execPath, [`${FOLDER}/balance.mjs`, ...urls]);
  assert.equal(stdout, '0n\n');
});

for (const [i, source] of ['the light client', 'Helios'].entries()) {
  test(`${source} vouches for blocks`, { skip }, async (t) => {
    const block = await (await both.connect()).newest();
    const printed = await printedBy(t, 1 + i, await consensusOn(t, block, source !== 'Helios'));

    assert.equal(printed.at(-1), `0x${balance.toString(16)}`);
  });
}

test('the client reads without a provider', async (t) => {
  assert.deepEqual(await printedBy(t, 3), [balance, WORD, 2, 2 + code.length, nonce, true, 1]);
});
