// What only the gateway has: its health and its flags.
import { execFileSync, spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, expectError } from '../lib/context.mjs';
import { pathWithoutNodeJs } from '../lib/endpoints.mjs';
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

/** Returns the ids of the gateway's child processes that run a script. */
function children({ pid }, script) {
  const listed = execFileSync('ps', ['-o', 'pid=,args=', '--ppid', `${pid}`], { encoding: 'utf8' });
  return listed
    .split('\n')
    .filter((line) => line.includes(script))
    .map((line) => Number.parseInt(line));
}

export const alone = {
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
    expect(refusal, /--allow-origin: .*Specify each origin/.test(refusal), true);
  },
  async 'gateway-moves-its-folder-beside-another'(c) {
    const home = mkdtempSync(join(c.stack.folder, 'home-'));
    // Shared memory is another file system than the home folder's.
    const state = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : home, 'morphogen-state-'));
    c.atEnd(() => rmSync(state, { recursive: true }));
    const earlier = join(home, '.cache/morphogen');
    const secret = 'ab'.repeat(16);
    const names = Array.from({ length: 2000 }, (_, i) => `${i}.txt`).sort();
    mkdirSync(join(earlier, 'private/a'), { recursive: true, mode: 0o700 });
    names.forEach((name) => writeFileSync(join(earlier, 'private/a', name), name));
    writeFileSync(join(earlier, 'private/url-secret'), secret);
    writeFileSync(join(earlier, 'jdk-25'), '');
    const env = { ...process.env, MORPHOGEN_NO_BUILD: '1', MORPHOGEN_JAVA_OPTS: `-Duser.home=${home}` };
    const flags = [`--config=${c.stack.clientSettings}`, '--listen=127.0.0.1:0', '--secret-url', '--no-evm'];
    const start = () => {
      const child = spawn(c.stack.launcher, ['gateway', ...flags, `--exit-with=${process.pid}`], {
        env: { ...env, XDG_STATE_HOME: state },
      });
      c.atEnd(() => child.kill());
      let printed = '';
      [child.stdout, child.stderr].forEach((out) => out.on('data', (data) => (printed += data)));
      return until('the gateway', () => (child.exitCode !== null || /Dashboard/.test(printed)) && printed);
    };

    for (const printed of await Promise.all([start(), start()])) expect(printed, printed.includes(secret), true);
    expect('moved', readdirSync(join(state, 'morphogen/private/a')).sort(), names);
    const left = readdirSync(earlier, { withFileTypes: true }).map((one) => [one.name, one.isSymbolicLink()]);
    expect('left', Object.fromEntries(left), { 'jdk-25': false, private: true });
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
  async 'gateway-with-parties-that-serve-no-blocks'(c) {
    const gateway = await c.withoutPartyBlocks({ relay: null });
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
    const gateway = await c.withoutPartyBlocks({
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
    const gateway = await c.another({ env: { PATH: pathWithoutNodeJs(c.stack) } });
    await complains(gateway, /The EVM is not running.*Node.js 26/);
    expectError('a call', await ask(gateway.url, 'eth_call', c.probeCall('sender')), /Node.js 26/);
    await c.sameAt(gateway.url, 'eth_getCode', TOKENS[0], 'latest');
    const hash = await rpc(gateway.url, 'eth_sendRawTransaction', await payment(c, await c.user()));
    await c.mineWith(hash, gateway.url);
    await c.sameAt(gateway.url, 'eth_getTransactionReceipt', hash);
    const modes = ['code', 'private/sent-1'].map((name) => statSync(join(gateway.folder, name)).mode & 0o777);
    expect('modes of the folders', modes, [0o700, 0o700]);
  },
  async 'gateway-without-node-js-or-parties'(c) {
    const parties = await c.parties();
    await parties.stop();
    const { clientSettings } = parties.options;
    const settings = readFileSync(clientSettings, 'utf8');
    writeFileSync(clientSettings, settings.replace(/connectTimeout: .*/, 'connectTimeout: 2s'));
    const gateway = await c.another({ clientSettings, env: { PATH: pathWithoutNodeJs(c.stack) } });
    await complains(gateway, /Calls and gas estimates will fail.*Node.js 26/);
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
