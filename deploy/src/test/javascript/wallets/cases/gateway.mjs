// What only the gateway has: its health, its flags, and Helios behind it and in front of it.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { createRequire } from 'node:module';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { pad } from 'viem';
import { startConsensus } from '../../consensus/server.mjs';
import { expect, expectError } from '../lib/context.mjs';
import { accountOf, ask, listen, post, rpc, show, until } from '../lib/util.mjs';
import { TOKENS } from '../lib/world.mjs';
import { payment } from './history.mjs';

const alice = accountOf(0).address;

/** Waits until /readyz, the page and the log all say something. */
async function complains(gateway, words) {
  const says = async (path) => words.test(await (await fetch(gateway.url + path)).text());
  await until(`${words}`, async () => (await says('/readyz')) && (await says('/')) && words.test(gateway.printed()));
  expect('/readyz', (await fetch(`${gateway.url}/readyz`)).status, 503);
}

/** Blocks come meanwhile: parties that have had none for a while say so. */
async function ready(c, { url }) {
  const stop = c.chain.tick(1000);
  await until('readiness', async () => (await fetch(`${url}/readyz`)).ok).finally(stop);
  await c.settled(url);
}

const consensusFlags = ({ url, checkpoint }) => [`--consensus=${url}`, `--checkpoint=${checkpoint}`];

/** Returns the ids of the gateway's child processes that run a script. */
function children({ pid }, script) {
  const listed = execFileSync('ps', ['-o', 'pid=,args=', '--ppid', `${pid}`], { encoding: 'utf8' });
  return listed
    .split('\n')
    .filter((line) => line.includes(script))
    .map((line) => Number.parseInt(line));
}

async function heliosInFront(c, { url, checkpoint }, gateway) {
  const client = createRequire(new URL('../../../../../../client-lib/typescript/', import.meta.url));
  const module = join(client.resolve('ws'), '../../@a16z/helios/dist/lib.mjs');
  const { createHeliosProvider } = await import(pathToFileURL(module));
  const settings = { executionRpc: gateway, consensusRpc: url, checkpoint, network: 'mainnet', dbType: 'config' };
  const helios = await createHeliosProvider(settings, 'ethereum');
  c.atEnd(() => helios.shutdown());
  await helios.waitSynced();
  for (const [method, ...params] of [
    ['eth_getBalance', alice, 'latest'],
    ['eth_getCode', TOKENS[0], 'latest'],
    ['eth_call', { ...c.tokenCall('balanceOf', alice), to: TOKENS[3] }, 'latest'],
  ]) {
    // Helios writes a balance in decimal.
    expect(
      `${method} by Helios`,
      BigInt(await helios.request({ method, params })),
      BigInt(await rpc(c.node, method, ...params)),
    );
  }
}

export const alone = {
  async 'gateway-helios'(c) {
    const consensus = c.stopAtEnd(await startConsensus(c.node));
    const gateway = await c.another({ flags: consensusFlags(consensus) });
    expect('whose word', /word of the light client Helios/.test(gateway.printed()), true);
    await c.sameAt(gateway.url, 'eth_call', c.tokenCall('balanceOf', alice), 'latest');
    await heliosInFront(c, consensus, c.url);
  },
  async 'gateway-helios-follows-ends-and-remembers'(c) {
    const consensus = c.stopAtEnd(await startConsensus(c.node));
    const gateway = await c.another({ flags: consensusFlags(consensus) });
    await c.mine(1, gateway.url);
    const [first] = children(gateway, 'helios.mjs');
    process.kill(first, 'SIGKILL');
    await until('a new Helios', () => children(gateway, 'helios.mjs').some((pid) => pid !== first));
    await c.mine(1, gateway.url);
    await gateway.stop();
    const again = c.stopAtEnd(await gateway.again({ flags: [`--consensus=${consensus.url}`] }));
    await c.settled(again.url);
    expect('a warning', /was trusted/.test(again.printed()), false);
    await heliosInFront(c, consensus, (await c.another({ flags: ['--no-evm'] })).url);
  },
  async 'gateway-helios-without-a-checkpoint'(c) {
    const consensus = c.stopAtEnd(await startConsensus(c.node));
    const gateway = await c.another({ flags: [`--consensus=${consensus.url}`] });
    const warning = new RegExp(`checkpoint ${consensus.checkpoint}, which was trusted`);
    await until('the warning', () => warning.test(gateway.printed()));
    expect('the warning on the page', warning.test(await (await fetch(gateway.url)).text()), true);
    await c.sameAt(gateway.url, 'eth_call', c.tokenCall('balanceOf', alice), 'latest');
  },
  async 'gateway-helios-on-another-chain'(c) {
    const other = await c.proxy((_method, _params, block) => ({ ...block, hash: pad('0x07'), stateRoot: pad('0x08') }));
    const gateway = await c.another({ flags: consensusFlags(c.stopAtEnd(await startConsensus(other.url))) });
    await complains(gateway, /Both parties have another block/);
    for (const call of [
      ['eth_getBalance', alice],
      ['eth_getProof', alice, []],
      ['eth_call', c.probeCall('sender')],
    ]) {
      expectError(call[0], await ask(gateway.url, ...call), /Both parties have another block/);
    }
  },
  async 'gateway-helios-is-refused-or-awaited'(c) {
    const old = c.stopAtEnd(await startConsensus(c.node, 15 * 7200));
    for (const [flags, words] of [
      [consensusFlags(old), /too old to be safe/],
      [[...consensusFlags(old), '--chain-id=11155111'], /Sepolia.*--headers/],
      [[...consensusFlags(old), '--chain-id=560048'], /not chain 560048/],
    ]) {
      const refusal = await c.another({ flags }).catch((error) => error.message);
      expect(refusal, words.test(refusal), true);
    }
    await complains(await c.another({ flags: [`--consensus=${old.url}`] }), /too old to be safe.*in sync/);
    await old.stop();
    const gateway = await c.another({ flags: consensusFlags(old) });
    await complains(gateway, /Helios does not run. The consensus client/);
    expectError('a balance', await ask(gateway.url, 'eth_getBalance', alice), /Helios does not run/);
  },
  async 'gateway-admits-named-origins'(c) {
    const { url } = await c.another({
      flags: ['--no-evm', '--allow-origin=HTTP://localhost:3000/', '--allow-origin=https://app.example:443'],
    });
    const body = show({ jsonrpc: '2.0', id: 1, method: 'eth_chainId' });
    const from = async (origin) => {
      const headers = { origin, 'content-type': 'application/json' };
      const response = await fetch(url, { method: 'POST', headers, body });
      await response.text();
      return [response.status, response.headers.get('access-control-allow-origin')];
    };
    for (const origin of ['http://localhost:3000', 'https://app.example']) {
      expect(origin, await from(origin), [200, origin]);
    }
    expect('another origin', await from('http://localhost:3001'), [403, null]);
    const refusal = await c.another({ flags: ['--allow-origin=*'] }).catch((error) => error.message);
    expect(refusal, /--allow-origin: .*Name each origin/.test(refusal), true);
  },
  async 'gateway-answers-a-batch-of-a-thousand'(c) {
    const holders = Array.from({ length: 150 }, (_, i) => accountOf(i).address);
    const calls = Array.from({ length: 1000 }, (_, id) => ({
      jsonrpc: '2.0',
      id,
      method: 'eth_getBalance',
      params: [holders[id % holders.length], 'latest'],
    }));
    await c.settled(c.url);
    const answers = async (url) => (await post(url, calls)).map(({ id, result, error }) => [id, result ?? error]);
    expect('a thousand balances', await answers(c.url), await answers(c.node));
    expectError('one more', await post(c.url, [...calls, calls[0]]), /1 to 1000 calls/, -32600);
  },
  async 'gateway-with-released-parties-alone'(c) {
    const gateway = await c.withReleasedParties({ relay: null });
    await c.sameAt(gateway.url, 'eth_call', c.tokenCall('balanceOf', alice), 'latest');
    expectError('a block', await ask(gateway.url, 'eth_getBlockByNumber', 'latest'), /--upstream URL/, -32601);
    const [evm] = children(gateway, 'evm-');
    process.kill(evm, 'SIGKILL');
    await until('a call', () => c.sameAt(gateway.url, 'eth_call', c.probeCall('sender')));
    await ready(c, gateway);
  },
  async 'gateway-outlives-hostile-replies'(c) {
    const results = [
      `[${'{},'.repeat(20_000_000)}{}]`,
      '['.repeat(1_000_000),
      `"${'a'.repeat(60_000_000)}"`,
      `${' '.repeat(200_000_000)}null`,
    ];
    const replies = results.map((result) => gzipSync(`{"jsonrpc":"2.0","id":1,"result":${result}}`));
    let reply;
    const server = createHttpServer((request, response) => {
      request.resume();
      response.writeHead(200, { 'content-encoding': 'gzip' }).end(reply);
    });
    const { url } = c.stopAtEnd(await listen(server));
    const gateway = await c.withReleasedParties({
      upstream: url,
      relay: url,
      env: { MORPHOGEN_JAVA_OPTS: '-Xmx256m' },
    });
    for (reply of replies) {
      const calls = [...Array(8).fill(['eth_gasPrice']), ...Array(8).fill(['eth_sendRawTransaction', '0x00'])];
      for (const answer of await Promise.all(calls.map((call) => ask(gateway.url, ...call)))) {
        expectError('a hostile reply', answer, /--upstream|--relay/);
      }
    }
    await c.sameAt(gateway.url, 'eth_getBalance', alice, 'latest');
  },

  async 'gateway-without-node-js'(c) {
    const bin = join(c.stack.folder, `bin-${Date.now()}`);
    mkdirSync(bin);
    for (const name of readdirSync('/usr/bin').filter((one) => !/^(node|npm)/.test(one))) {
      symlinkSync(join('/usr/bin', name), join(bin, name));
    }
    const gateway = await c.another({ env: { PATH: bin } });
    await complains(gateway, /The EVM does not run.*Node.js 20/);
    expectError('a call', await ask(gateway.url, 'eth_call', c.probeCall('sender')), /Node.js 20/);
    await c.sameAt(gateway.url, 'eth_getCode', TOKENS[0], 'latest');
    const hash = await rpc(gateway.url, 'eth_sendRawTransaction', await payment(c, await c.user()));
    await c.mineWith(hash, gateway.url);
    await c.sameAt(gateway.url, 'eth_getTransactionReceipt', hash);
    const modes = ['code', 'private/sent-1'].map((name) => statSync(join(gateway.folder, name)).mode & 0o777);
    expect('modes of the folders', modes, [0o700, 0o700]);
  },
  async 'gateway-waits-for-a-party'(c) {
    const settings = readFileSync(c.stack.clientSettings, 'utf8');
    const [, port] = [...settings.matchAll(/127\.0\.0\.1:(\d+)/g)].at(-1);
    const open = new Set();
    let isThere = false;
    const door = createServer((socket) => {
      const party = connect(Number(port), '127.0.0.1');
      [socket, party].forEach((end) => open.add(end.on('error', () => {})));
      if (isThere) socket.pipe(party).pipe(socket);
      else socket.destroy();
    });
    await new Promise((listening) => door.listen(0, '127.0.0.1', listening));
    const cut = () => ((isThere = false), open.forEach((end) => end.destroy()));
    c.atEnd(() => (cut(), door.close()));
    const clientSettings = join(c.stack.folder, 'through-a-door.yaml');
    writeFileSync(
      clientSettings,
      settings.replace(`:${port}`, `:${door.address().port}`).replace(/connectTimeout: .*/, 'connectTimeout: 2s'),
    );
    const gateway = await c.another({ clientSettings });
    await complains(gateway, /Party 1/);
    isThere = true;
    await ready(c, gateway);
    await c.sameAt(gateway.url, 'eth_getBalance', alice, 'latest');
    cut();
    await complains(gateway, /No coordinator of party 1 answers/);
  },
  async 'gateway-with-a-chain-that-stands-still'(c) {
    await complains(await c.another({ maxAgeSeconds: null }), /more than 120 s ago/);
  },
  async 'gateway-without-its-source'(c) {
    const source = await c.proxy();
    const gateway = await c.another({ headers: source.url });
    const { number } = await c.settled(gateway.url);
    await source.stop();
    await c.mine();
    await complains(gateway, /--headers: /);
    expect('latest', Number(await rpc(gateway.url, 'eth_blockNumber')), number);
  },
  async 'gateway-refreshes-everything-alike'(c) {
    const { url } = await c.another({ flags: ['--refresh=100000'] });
    const { number } = await c.settled(url);
    const hash = await rpc(url, 'eth_sendRawTransaction', await payment(c, await c.user()));
    const { blockNumber } = await c.mineWith(hash);
    await c.sameAt(url, 'eth_getBalance', alice, blockNumber);
    const latest = [await rpc(url, 'eth_blockNumber'), await rpc(url, 'eth_call', c.probeCall('blockNumber'))];
    expect(
      'latest',
      [...latest, (await rpc(url, 'eth_getBlockByNumber', 'latest')).number].map(Number),
      Array(3).fill(number),
    );
    expect('receipt', await rpc(url, 'eth_getTransactionReceipt', hash), null);
  },
};
