// Measures the memory that the provider's cache takes for 136 blocks, half an hour of mainnet, and the time to verify one.
// The baseline is another checkout, with its npm packages installed. Each FILE is the gzipped result of eth_getBlockByHash
// with whole transactions, named N.block.json.gz, beside N.receipts.json.gz. The files take turns.
//
//   node --expose-gc bench/blocks.mjs CHECKOUT FILE...
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { gunzipSync } from 'node:zlib';
import { RLP } from '@ethereumjs/rlp';
import { build } from 'esbuild';

const BLOCKS = 136;

const [checkout = '', ...files] = process.argv.slice(2);
const baseline = resolve(checkout, 'client-lib/typescript');
const receiptsOf = (/** @type {string} */ file) => file.replace(/block\.json\.gz$|$/, 'receipts.json.gz');
const missing = [baseline, ...files, ...files.map(receiptsOf)].find((path) => !existsSync(path));
if (files.length === 0 || missing || !globalThis.gc) {
  const cause = files.length > 0 && missing ? `${missing} does not exist. ` : '';
  console.error(`${cause}Usage: node --expose-gc bench/blocks.mjs CHECKOUT N.block.json.gz...`);
  process.exit(2);
}

/** @type {(resolveDir: string) => Promise<any>} */
async function load(resolveDir) {
  const contents = ['blob-prices', 'block-receipts', 'header-json', 'transaction']
    .map((name) => `export * from './src/wallet/blocks/${name}.ts';`)
    .join('');
  const stdin = { contents, resolveDir };
  const { outputFiles } = await build({ stdin, bundle: true, format: 'iife', globalName: 'library', write: false });
  return runInThisContext(`(() => { ${outputFiles[0].text}; return library; })()`);
}

const own = await load(fileURLToPath(new URL('..', import.meta.url)));

/** Returns a block's header, and the block with its receipts as a party sends it. */
function read(/** @type {string} */ file) {
  /** @type {any[]} */
  const [block, receipts] = [file, receiptsOf(file)].map((path) =>
    JSON.parse(gunzipSync(readFileSync(path)).toString()),
  );
  const header = own.HeaderJson.parse(block);
  /** @type {any[]} */
  const transactions = block.transactions.map(own.Transaction.of);
  const withdrawals = block.withdrawals.map((/** @type {any} */ { index, validatorIndex, address, amount }) => [
    BigInt(index),
    BigInt(validatorIndex),
    address,
    BigInt(amount),
  ]);
  const typed = transactions.map(({ type }, i) => {
    const { status, cumulativeGasUsed, logsBloom, logs } = receipts[i];
    const listed = logs.map((/** @type {any} */ { address, topics, data }) => [address, topics, data]);
    return own.Transaction.typed(type, RLP.encode([BigInt(status), BigInt(cumulativeGasUsed), logsBloom, listed]));
  });
  const body = transactions.map((one) => RLP.decode(one.blockBodyEncoding()));
  return { header, rlp: RLP.encode([[RLP.decode(header.rlp), body, [], withdrawals], typed]) };
}

function liveBytes() {
  // The first collection only schedules the release of array buffers.
  globalThis.gc?.();
  globalThis.gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const blocks = files.map(read);

/** Returns the cache's megabytes, and the processor's milliseconds for a block. */
function measure(/** @type {any} */ { BlobPrices, BlockReceipts }) {
  const [bytes, usage] = [liveBytes(), process.cpuUsage()];
  const cached = Array.from({ length: BLOCKS }, (_, i) => {
    const { header, rlp } = blocks[i % blocks.length];
    return BlockReceipts.ofRlp(header, rlp.slice(), new BlobPrices(1));
  });
  const { user, system } = process.cpuUsage(usage);
  return [(liveBytes() - bytes) / 1e6, (user + system) / 1000 / cached.length];
}

const [now, before] = [own, await load(baseline)].map(measure);
console.log('| | baseline | this checkout | ratio |\n|---|---|---|---|');
[`memory for ${BLOCKS} blocks, MB`, 'processor time for a block, ms'].forEach((name, i) =>
  console.log(`| ${name} | ${before[i].toFixed(1)} | ${now[i].toFixed(1)} | ${(now[i] / before[i]).toFixed(2)} |`),
);
