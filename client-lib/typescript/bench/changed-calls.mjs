// Counts the EVM's runs and the waves of Aave's calls, when each is repeated one block later with one more byte. The
// baseline is the provider of another checkout. Needs the npm packages of deploy/src/test/javascript.
//
//   node bench/changed-calls.mjs OTHER_CHECKOUT
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';

const OWN = fileURLToPath(new URL('../../..', import.meta.url));
const PACKAGE = 'client-lib/typescript';

const [other] = process.argv.slice(2);
if (other === undefined || !existsSync(join(other, PACKAGE, 'test/story'))) {
  console.error('Usage: node bench/changed-calls.mjs OTHER_CHECKOUT      the root of a checkout of 0.7.0 or later');
  process.exit(2);
}

/** @type {(checkout: string) => Promise<typeof import('../test/changed-call.js').changedCall>} */
async function load(checkout) {
  const { outputFiles } = await build({
    stdin: {
      contents: readFileSync(join(OWN, PACKAGE, 'test/changed-call.ts'), 'utf8'),
      loader: 'ts',
      resolveDir: resolve(checkout, PACKAGE, 'test'),
    },
    nodePaths: [join(OWN, PACKAGE, 'node_modules')],
    bundle: true,
    platform: 'node',
    format: 'iife',
    globalName: 'library',
    write: false,
  });
  const run = runInThisContext(`(require) => { ${outputFiles[0].text}; return library.changedCall; }`);
  return run(process.getBuiltinModule.bind(process));
}

const [baseline, current] = [await load(other), await load(OWN)];
const { accounts, requests } = JSON.parse(
  execFileSync(process.execPath, [join(OWN, 'deploy/src/test/javascript/wallets/portfolio.mjs')], {
    encoding: 'utf8',
    maxBuffer: 64 << 20,
  }),
);
const state = Object.fromEntries(
  Object.entries(accounts).map(([address, { nonce, balance, code, storage }]) => {
    const slots = Object.fromEntries(Object.entries(storage).map(([slot, value]) => [`${BigInt(slot)}`, value]));
    return [address, { nonce, balance, code, slots }];
  }),
);

console.log('| call | baseline: runs; waves | runs; waves | ratio of processor time |\n|---|---|---|---|');
for (const [name, method, { call }] of [
  ["Aave's 8 reserves", 'eth_call', requests.AAVE_PAGE[0]],
  ['the estimate of a borrow', 'eth_estimateGas', requests.BORROW[0]],
]) {
  const [before, now] = [await baseline(state, method, call), await current(state, method, call)];
  assert.equal(now.result, before.result);
  const ratio = (now.cpuMillis / before.cpuMillis).toFixed(2);
  console.log(`| ${name} | ${before.runs}; ${before.waves} | ${now.runs}; ${now.waves} | ${ratio} |`);
}
