// The wallets that guesses.mjs calls: a gateway of this checkout, or the provider.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';
import { keccak256 } from 'viem';
import { WebSocket } from 'ws';

/** @typedef {{ ask: (method: string, params: unknown[]) => Promise<unknown>, leave: () => void }} Caller */
/** @typedef {{ parties: string[], relay: string, coverSeconds: number | undefined, singleCaller: boolean }} Settings */
/**
 * @typedef {{ chainId: number, newCaller: () => Promise<Caller>, waves: () => Promise<number>,
 *   stop: () => Promise<unknown> }} Wallet
 */

/**
 * Starts a relay that takes every transaction and mines none, and returns its URL.
 *
 * @type {() => Promise<string>}
 */
export async function startRelay() {
  /** @type {(...exchange: Parameters<import('node:http').RequestListener>) => Promise<void>} */
  const answer = async (request, response) => {
    const { id, method, params } = /** @type {any} */ (await json(request));
    const refusal = { error: { code: -32601, message: 'It only sends.' } };
    const reply = method === 'eth_sendRawTransaction' ? { result: keccak256(params[0]) } : refusal;
    response.setHeader('content-type', 'application/json').end(JSON.stringify({ jsonrpc: '2.0', id, ...reply }));
  };
  const server = createServer((request, response) => void answer(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
}

/** @type {(url: string) => Promise<Caller>} */
async function callerOfGateway(url) {
  const socket = new WebSocket(url.replace(/^http/, 'ws'));
  /** @type {[resolve: (result: unknown) => void, reject: (error: Error) => void][]} */
  const waiting = [];
  socket.on('message', (/** @type {Buffer} */ text) => {
    const { id, result, error } = JSON.parse(text.toString());
    const [resolve, reject] = waiting[id];
    return error ? reject(new Error(error.message)) : resolve(result);
  });
  await once(socket, 'open');
  return {
    ask: (method, params) =>
      new Promise((resolve, reject) => {
        const id = waiting.push([resolve, reject]) - 1;
        socket.send(JSON.stringify({ jsonrpc: '2.0', id, method, params }));
      }),
    leave: () => socket.removeAllListeners('message').terminate(),
  };
}

/** @type {(settings: Settings) => Promise<Wallet>} */
export async function startGateway({ parties, relay, coverSeconds, singleCaller }) {
  const folder = mkdtempSync(join(tmpdir(), 'morphogen-guesses-'));
  const options = [`--listen=127.0.0.1:0`, `--folder=${folder}`, `--relay=${relay}`, `--exit-with=${process.pid}`];
  const chosen = [coverSeconds ? [`--cover=${coverSeconds}`] : [], singleCaller ? ['--single-caller'] : []].flat();
  const launcher = fileURLToPath(new URL('../../../morphogen', import.meta.url));
  const child = spawn(launcher, ['gateway', ...parties, ...options, ...chosen], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  /** @type {string[]} */
  const urls = [];
  for await (const line of createInterface({ input: child.stdout })) {
    if (urls.push(...(/^(?:RPC URL|Dashboard).*: (\S+)$/.exec(line)?.slice(1) ?? [])) === 2) {
      break;
    }
  }
  child.stdout.resume();
  const [url, dashboard] = urls;
  const first = await callerOfGateway(url);
  return {
    chainId: Number(await first.ask('eth_chainId', []).finally(first.leave)),
    newCaller: () => callerOfGateway(url),
    async waves() {
      const metrics = await (await fetch(`${dashboard}/metrics`)).text();
      return [...metrics.matchAll(/lookups_seconds_count\S+ (\S+)/g)].reduce((sum, [, one]) => sum + Number(one), 0);
    },
    async stop() {
      child.kill();
      await once(child, 'close');
      rmSync(folder, { recursive: true });
    },
  };
}

/** @type {(settings: Settings) => Promise<Wallet>} */
export async function startProvider({ relay, ...settings }) {
  const entryPoints = [fileURLToPath(new URL('../src/wallet/index.ts', import.meta.url))];
  const { outputFiles } = await build({ entryPoints, bundle: true, globalName: 'library', write: false });
  const { connectProvider } = runInThisContext(`${outputFiles[0].text}; library`);
  const ethereum = await connectProvider({ ...settings, fallback: relay, webSocket: WebSocket, evmWorker: false });
  let waves = 0;
  const wave = ethereum.client.wave.bind(ethereum.client);
  ethereum.client.wave = (/** @type {unknown[]} */ ...all) => (waves++, wave(...all));
  return {
    chainId: Number(await ethereum.request({ method: 'eth_chainId' })),
    async newCaller() {
      /** @type {AbortController[]} */
      const open = [];
      return {
        ask: (method, params) =>
          ethereum.request({ method, params }, { signal: open[open.push(new AbortController()) - 1].signal }),
        leave: () => open.forEach((one) => one.abort()),
      };
    },
    waves: async () => waves,
    stop: async () => ethereum.close(),
  };
}
