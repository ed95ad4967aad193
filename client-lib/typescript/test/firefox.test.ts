// Tor Browser is built on Firefox ESR, which opens the WebSockets to one host one after another.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test, type TestContext } from 'node:test';
import { build } from 'esbuild';
import { WebSocket } from 'ws';
import type * as morphogen from '../src/index.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const FIREFOX = process.env.FIREFOX_PATH ?? '/usr/bin/firefox-esr';
const skip = !existsSync(FIREFOX) && !process.env.CI && 'needs firefox-esr; FIREFOX_PATH says where it is';

const STATE = new FakeState(Random.printed());
const { parties } = new TwoParties(STATE);

declare const library: typeof morphogen;

/** Opens a page, and returns the text that a function gives there. */
type Browser = (url: string, task: (...args: string[]) => Promise<string>, ...args: string[]) => Promise<string>;

async function listen(t: TestContext, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

/** Whatever is not for loopback goes to a proxy that serves nothing, and no name is resolved. */
function preferences(proxyPort: number): string {
  return Object.entries({
    'network.proxy.type': 1,
    'network.proxy.socks': '127.0.0.1',
    'network.proxy.socks_port': proxyPort,
    'network.proxy.socks5_remote_dns': true,
    'network.proxy.failover_direct': false,
    'network.proxy.allow_bypass': false,
    'network.dns.native-is-localhost': true,
    'network.trr.mode': 5,
    'network.captive-portal-service.enabled': false,
    'network.connectivity-service.enabled': false,
    'app.normandy.enabled': false,
    'extensions.update.enabled': false,
    'datareporting.policy.dataSubmissionEnabled': false,
    'datareporting.healthreport.uploadEnabled': false,
    'dom.securecontext.allowlist_onions': true,
    'dom.ipc.processPrelaunch.enabled': false,
  })
    .map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`)
    .join('');
}

/** Playwright drives only its own build of Firefox, so this speaks WebDriver BiDi. */
async function launch(t: TestContext, profile: string): Promise<Browser> {
  writeFileSync(join(profile, 'user.js'), preferences(await listen(t, createServer())));
  const firefox = spawn(FIREFOX, ['--headless', '--profile', profile, '--remote-debugging-port=0', 'about:blank'], {
    env: { PATH: process.env.PATH, HOME: profile, MOZ_CRASHREPORTER_DISABLE: '1' },
    stdio: ['ignore', 'ignore', 'pipe'],
    detached: true,
  });
  const exit = once(firefox, 'close');
  t.after(async () => {
    process.kill(-firefox.pid!, 'SIGKILL');
    await exit;
    rmSync(profile, { recursive: true });
  });
  const address = await new Promise<string>((resolve, reject) => {
    createInterface(firefox.stderr)
      .on('line', (line) => /ws:\/\/\S+/.exec(line)?.forEach(resolve))
      .on('close', () => reject(new Error('Firefox has not started.')));
  });
  const socket = new WebSocket(`${address}/session`).on('error', () => {});
  await once(socket, 'open');
  const send = async (method: string, params: object): Promise<any> => {
    socket.send(JSON.stringify({ id: 1, method, params }));
    const reply = JSON.parse(String((await once(socket, 'message'))[0]));
    assert.ok(reply.type === 'success' && reply.result.type !== 'exception', JSON.stringify(reply));
    return reply.result;
  };
  await send('session.new', { capabilities: { alwaysMatch: { acceptInsecureCerts: true } } });
  const [{ context }] = (await send('browsingContext.getTree', {})).contexts;
  return async (url, task, ...args) => {
    await send('browsingContext.navigate', { context, url, wait: 'complete' });
    const expression = `(${task.toString()})(...${JSON.stringify(args)})`;
    return (await send('script.evaluate', { expression, target: { context }, awaitPromise: true })).result.value;
  };
}

function selfSigned(folder: string): { key: Buffer; cert: Buffer } {
  const command = 'req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=page -keyout key -out cert';
  execFileSync('openssl', command.split(' '), { cwd: folder, stdio: 'ignore' });
  return { key: readFileSync(join(folder, 'key')), cert: readFileSync(join(folder, 'cert')) };
}

async function readHeaders(zero: string, one: string, address: string): Promise<string> {
  let connections = 0;
  class Counted extends globalThis.WebSocket {
    constructor(url: string, protocols: string[]) {
      super(url, protocols);
      // The heartbeat calls Get over a new connection if a busy machine delays a ping.
      connections += /QueryService|\/Get$/.test(url) ? 0 : 1;
    }
  }
  const client = await library.connect({ parties: [[zero], [one]], webSocket: Counted });
  const { nonce, block } = await client.account(`0x${address}`);
  const headers = await Promise.all(Array.from({ length: 21 }, () => client.headers([block])));
  client.close();
  return `nonce ${nonce}, ${headers.flat().length} headers, ${connections} connections`;
}

function connectToOnions(): Promise<string> {
  return library.connect({ parties: ['a.onion:7401', 'b.onion:7401'], tor: true }).then(
    () => 'connected',
    (error: Error) => error.message,
  );
}

test('Firefox needs one connection to each coordinator, and an https page is told to use TLS', { skip }, async (t) => {
  const built = await build({ entryPoints: ['src/index.ts'], bundle: true, globalName: 'library', write: false });
  const page: RequestListener = (_, response) =>
    response
      .setHeader('content-type', 'text/html; charset=utf-8')
      .end(`<!doctype html><script>${built.outputFiles[0].text}</script>`);
  const profile = mkdtempSync(join(tmpdir(), 'morphogen-firefox-'));
  const run = await launch(t, profile);
  const plain = `http://127.0.0.1:${await listen(t, createServer(page))}/`;
  const secure = `https://127.0.0.1:${await listen(t, createTlsServer(selfSigned(profile), page))}/`;
  const address = STATE.addressWith(3);

  assert.equal(
    await run(plain, readHeaders, parties[0].url, parties[1].url, address),
    `nonce ${STATE.accounts.get(address)!.nonce}, 21 headers, 2 connections`,
  );
  assert.match(await run(secure, connectToOnions), /an https page needs parties with TLS/);
});
