// Measures the EVM's processor time for a list of public contracts at a later start, which has the traces of the first. The
// baseline is the first start. Each token is OpenZeppelin's ERC-20 with code of its own, and every fourth is behind a proxy.
//
//   node bench/warm-ups.mjs [CONTRACTS [ROUNDS]]
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';

const RECORD = new URL('../../../proto/src/test/resources/releases/0.6.0-wallets.json', import.meta.url);
const SYMBOL_SELECTOR = '95d89b41';
const BATCH_SIZE = 512;

const [count = 1000, rounds = 3] = process.argv.slice(2).map(Number);
if (![count, rounds].every((number) => Number.isInteger(number) && number >= 1 && number <= 10_000)) {
  console.error('Usage: node bench/warm-ups.mjs [CONTRACTS [ROUNDS]]      each from 1 to 10000');
  process.exit(2);
}

const contents = `export { Evm } from './src/wallet/evm/evm.ts'; export * from './test/token-chain.ts';`;
const stdin = { contents, resolveDir: fileURLToPath(new URL('..', import.meta.url)) };
const { outputFiles } = await build({
  stdin,
  bundle: true,
  platform: 'node',
  format: 'iife',
  globalName: 'library',
  write: false,
});
let loads = 0;

/** Returns a library of which nothing has run before. The number keeps V8 from reusing what it has compiled. */
function loadLibrary() {
  return runInThisContext(`(require) => { ${outputFiles[0].text}; return library; } // ${loads++}`)(
    process.getBuiltinModule.bind(process),
  );
}

const { addressOf, blockOf, POINTER, PROXY, TokenChain, wordOf } = loadLibrary();
const chain = new TokenChain();
const recordedCodes = readFileSync(RECORD, 'utf8').match(/(?<=0x)6080[0-9a-f]+/g) ?? [];
const token = recordedCodes.find((code) => code.includes(SYMBOL_SELECTOR)) ?? assert.fail('The record has no token.');
const tokens = Array.from({ length: count }, (_, i) => {
  const name = `0x${Buffer.from(`Token ${i}`.padEnd(16)).toString('hex').padEnd(62, '0')}20`;
  const slots = { [wordOf('0x3')]: name, [wordOf('0x4')]: name };
  const own = chain.put(addressOf(`token ${i}`), token + i.toString(16).padStart(4, '0'), slots);
  return i % 4 === 3 ? chain.put(addressOf(`proxy ${i}`), PROXY, { ...slots, [POINTER]: wordOf(own) }) : own;
});

/** @type {(block: number, traces: Record<string, string>) => Promise<{ millis: number, asked: string[][] }>} */
async function start(block, traces) {
  const evm = new (loadLibrary().Evm)({ chainId: 1 });
  /** @type {string[][]} */
  const asked = [];
  const read = (/** @type {string[]} */ leaves) => (asked.push(leaves), chain.read(leaves));
  const before = process.cpuUsage();
  for (let first = 0; first < count; first += BATCH_SIZE) {
    await evm.warmUp(tokens.slice(first, first + BATCH_SIZE), blockOf(block), read, traces);
  }
  const { user, system } = process.cpuUsage(before);
  return { millis: Math.round((user + system) / 1000), asked };
}

console.log('| first start, ms | later start, ms | ratio | characters kept |\n|---|---|---|---|');
for (let round = 0; round < rounds; round++) {
  const traces = {};
  const first = await start(5, traces);
  const later = await start(1000, traces);
  assert.deepEqual(later.asked, first.asked);
  const ratio = (later.millis / first.millis).toFixed(2);
  console.log(`| ${first.millis} | ${later.millis} | ${ratio} | ${JSON.stringify(traces).length} |`);
}
