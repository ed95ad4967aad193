// Valid blocks full of logs that do not compress. With --large-blocks there are 300 of 12 MB, and all limits are the defaults.
import { execFile } from 'node:child_process';
import { readlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { keccak256 } from 'viem';
import { expect, expectError } from '../lib/context.mjs';
import { ask, hex, rpc, until } from '../lib/util.mjs';
import { TOKENS } from '../lib/world.mjs';
import { payment } from './history.mjs';

/** Fills 32 KiB of memory with hashes, and logs them 62 times. Repeats that far apart are beyond deflate's window. */
const EMITTER = `5f5b8080526020812081526020018061800011600157${'6180005fa0'.repeat(62)}00`;
const CREATION = `0x61${(EMITTER.length / 2).toString(16).padStart(4, '0')}80600a5f395ff3${EMITTER}`;
const CALL = { chainId: 1, gas: 16_700_000n, maxFeePerGas: 2n * 10n ** 9n, maxPriorityFeePerGas: 1000n };
/** The largest cache of blocks is a coordinator's, with 192 MiB. */
const MAX_GROWTH_MIB = 256;
const MAX_LATE_GROWTH_MIB = 32;
/** A search downloads some 40 blocks before it gives up. */
const SEARCH_MILLIS = 900_000;

/** Returns the MiB that are live after a collection: of a JVM, or without an id of this process, which runs the provider. */
async function liveMemory(pid) {
  if (pid === undefined) {
    setFlagsFromString('--expose-gc');
    runInNewContext('gc(); gc()');
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return Math.round((heapUsed + arrayBuffers) / 2 ** 20);
  }
  const jcmd = join(dirname(readlinkSync(`/proc/${pid}/exe`)), 'jcmd');
  const { stdout } = await promisify(execFile)(jcmd, [`${pid}`, 'GC.class_histogram'], { maxBuffer: 1 << 24 });
  return Math.round(Number(/^Total +\d+ +(\d+)/m.exec(stdout)[1]) / 2 ** 20);
}

function requireLevelling(memory, kinds) {
  for (const [name, sizes] of Object.entries(memory)) {
    const what = `${name}, live MiB: ${sizes.join(', ')}`;

    expect(what, Math.max(...sizes) - sizes[0] <= MAX_GROWTH_MIB, true);
    // A coordinator's cache fills only once a wallet turns to it, which may be late.
    if (kinds.includes(name)) expect(what, sizes.at(-1) - sizes[1] <= MAX_LATE_GROWTH_MIB, true);
  }
}

export const closing = {
  async 'large-blocks'(c) {
    const { hasLargeBlocks, kinds, servers } = c.stack;
    const [count, calls, settings] = hasLargeBlocks ? [300, 6, {}] : [4, 1, { blockMemory: 3 }];
    const spammer = await c.user();
    const creation = await c.wallet(spammer, c.node).sendTransaction({ data: CREATION });
    const { contractAddress: to } = await c.chain.mineWith(creation);
    const wallets = [];
    for (const kind of kinds) wallets.push({ kind, user: await c.user(), ...(await c.another(settings, kind)) });
    const each = (step) => Promise.all(wallets.map(step));
    const processes = [...wallets.map(({ kind, pid }) => [kind, pid]), ...Object.entries(servers)];
    const memory = Object.fromEntries(processes.map(([name]) => [name, []]));
    const first = await c.chain.head();

    for (let block = 0; block <= count; block++) {
      const nonces = Array.from({ length: block === 0 ? 0 : calls }, (_, i) => 1 + (block - 1) * calls + i);
      const transactions = await Promise.all(nonces.map((nonce) => spammer.signTransaction({ ...CALL, to, nonce })));
      for (const wallet of block === count / 2 ? wallets : []) {
        wallet.paid = await payment(c, wallet.user);
        await rpc(wallet.url, 'eth_sendRawTransaction', wallet.paid);
        transactions.push(wallet.paid);
      }
      await c.chain.mine(1, { transactions });
      await each(async ({ url }) => {
        await c.settled(url);
        // A busy machine can miss a download's deadline, and the wallet then retries by itself.
        await until('the block', () => rpc(url, 'eth_getBlockByNumber', 'latest', false));
        const { result } = await c.sameAt(url, 'eth_getBlockByNumber', 'latest', false);
        expect('calls that have logged', Math.floor(Number(result.gasUsed) / 16_250_000), nonces.length);
        await c.sameAt(url, 'eth_getBalance', spammer.address, 'latest');
      });
      for (const [name, pid] of hasLargeBlocks && block % 100 === 0 ? processes : []) {
        memory[name].push(await liveMemory(pid));
      }
    }

    if (hasLargeBlocks) console.log(`Live MiB, every 100 blocks: ${JSON.stringify(memory)}`);
    await each(async ({ url, paid }) => {
      const { result } = await c.sameAt(url, 'eth_getTransactionReceipt', keccak256(paid));
      expect('the payment', result.status, '0x1');
      await c.sameAt(url, 'eth_getBlockByHash', result.blockHash, false);
      await c.sameAt(url, 'eth_getBlockReceipts', 'latest');
      await c.sameAt(url, 'eth_feeHistory', '0x14', 'latest', [50]);
      const old = { fromBlock: hex(first + count - Math.min(count / 2, 30)), address: TOKENS[0] };
      expectError('evicted logs', await ask(url, 'eth_getLogs', old), /does not fit into memory/);
      const search = async () => {
        const reply = await ask(url, 'eth_getTransactionReceipt', keccak256('0x'));
        return !/Retrying in the background/.test(reply.error?.message) && reply;
      };
      expectError('a search', await until('the end of a search', search, SEARCH_MILLIS), /were left out/);
    });
    if (hasLargeBlocks) requireLevelling(memory, kinds);
  },
};
