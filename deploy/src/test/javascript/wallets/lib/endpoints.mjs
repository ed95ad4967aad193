// Starts what is under test: the gateway as users do, or the provider behind a server for the libraries that need a URL.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import nodeFetch from 'node-fetch';
import { SocksProxyAgent } from 'socks-proxy-agent';
import { WebSocket, WebSocketServer } from 'ws';
import { bundle } from './bundle.mjs';
import { agentEnvironment, stepGateway, stepProvider } from './stepped-cover.mjs';
import { ask, jsonRpc, listen, show, until } from './util.mjs';

const MONTH_SECONDS = 30 * 24 * 3600;

/** Returns a folder for a gateway that knows no code and no transaction, but has the EVM if one was made before. */
function newFolder(stack) {
  const first = join(stack.folder, 'gateway');
  if (mkdirSync(first, { recursive: true })) return first;
  const folder = mkdtempSync(`${first}-`);
  for (const name of readdirSync(first).filter((one) => one.startsWith('evm-'))) {
    symlinkSync(join(first, name), join(folder, name));
  }
  return folder;
}

/** Returns a value for PATH with the system's programs, except Node.js and npm. */
export function pathWithoutNodeJs(stack) {
  const bin = mkdtempSync(join(stack.folder, 'bin-'));
  for (const name of readdirSync('/usr/bin').filter((one) => !/^(node|npm)/.test(one))) {
    symlinkSync(join('/usr/bin', name), join(bin, name));
  }
  return bin;
}

/** Writes a list of addresses to a file, and returns its name. */
function listFile(folder, list) {
  if (!Array.isArray(list)) return list;
  writeFileSync(join(folder, 'contracts.txt'), list.join('\n'));
  return join(folder, 'contracts.txt');
}

/** Writes a chain's config as YAML, and returns the file's name. */
function configFile(folder, config) {
  if (!config) return undefined;
  const lines = Object.entries(config).map(([key, value]) => `${key}: ${value}\n`);
  writeFileSync(join(folder, 'config.yaml'), lines.join(''));
  return join(folder, 'config.yaml');
}

/**
 * Options have the names of the provider's settings; `flags` and `env` are the gateway's alone. With `isStepped`, either
 * endpoint has a `cover` as in stepped-cover.mjs. With `areNamesSwapped`, it gets two names, party 1's first.
 * `wallet` is the provider's `fallback`, in place of the relay. `proxy` is the URL of a SOCKS5 proxy.
 */
async function gateway(stack, options, folder = newFolder(stack), port = 0) {
  const { upstream, relay = stack.node, maxAgeSeconds = MONTH_SECONDS, flags = [], env = {} } = options;
  const { headers, searchBlocks, historyBlocks, chainId, publicLogs = [] } = options;
  const named = {
    upstream,
    relay,
    headers,
    checkpoint: options.consensus?.checkpoint,
    'max-checkpoint-days': options.consensus?.maxCheckpointDays,
    'consensus-config': configFile(folder, options.consensus?.config),
    proxy: options.proxy,
    cover: options.coverSeconds,
    'chain-id': chainId,
    'max-age': maxAgeSeconds,
    'search-blocks': searchBlocks,
    'history-blocks': historyBlocks,
    'block-memory': options.blockMemory,
    'public-contracts': listFile(folder, options.publicContracts),
  };
  const all = Object.entries(named).filter(([, value]) => value !== undefined && value !== null);
  const settings = options.clientSettings ?? stack.clientSettings;
  const child = spawn(
    stack.launcher,
    [
      'gateway',
      ...(options.areNamesSwapped
        ? readFileSync(settings, 'utf8')
            .match(/127\.0\.0\.1:\d+/g)
            .toReversed()
        : [`--config=${settings}`]),
      `--listen=127.0.0.1:${port}`,
      `--folder=${folder}`,
      `--exit-with=${process.pid}`,
      ...all.map(([name, value]) => `--${name}=${value}`),
      ...[options.consensus?.url ?? []].flat().map((url) => `--consensus=${url}`),
      ...(options.ccipRead ? ['--ccip-read'] : []),
      ...(options.nullReceipts ? ['--null-receipts'] : []),
      ...(options.trustChangeLists ? ['--trust-change-lists'] : []),
      ...publicLogs.map((contract) => `--public-logs=${contract}`),
      ...flags,
    ],
    { env: { ...process.env, MORPHOGEN_NO_BUILD: '1', ...(options.isStepped && agentEnvironment(stack)), ...env } },
  );
  let printed = '';
  [child.stdout, child.stderr].forEach((out) => out.on('data', (data) => (printed += data)));
  const ended = once(child, 'close');
  let hasEnded = false;
  void ended.then(() => (hasEnded = true));
  await until('the gateway', () => hasEnded || /Answers rest on|The chain is unknown/.test(printed));
  if (hasEnded) throw new Error(`the gateway has ended: ${printed}`);
  const [, url] = /RPC URL for wallets: (\S+)/.exec(printed);
  const [, dashboardUrl] = /Dashboard \(keep this URL secret\): (\S+)/.exec(printed);
  /** Benchmarks also run the last release, which has its metrics beside the RPC URL. */
  const metrics = async () => {
    const response = await fetch(`${dashboardUrl}/metrics`);
    return (response.ok ? response : await fetch(`${url}/metrics`)).text();
  };
  return {
    url,
    dashboardUrl,
    metrics,
    folder,
    pid: child.pid,
    cover: options.isStepped && stepGateway(child, () => printed),
    printed: () => printed,
    /** Returns what the user is told. */
    told: async () => (await fetch(dashboardUrl)).text(),
    /** Waits until no burst runs, and returns how many waves were sent. */
    async waves() {
      const page = await until('the end of the burst', async () => {
        const text = await metrics();
        return text.includes('morphogen_gateway_asking 0') && text;
      });
      return [...page.matchAll(/lookups_seconds_count\S+ (\S+)/g)].reduce((sum, [, count]) => sum + Number(count), 0);
    },
    stop: () => (child.kill(), ended),
    again: (more = {}) => gateway(stack, { ...options, ...more }, folder, new URL(url).port),
  };
}

/** Returns a wallet that only sends, and tells its chain and what it has sent. */
function onlySending(relay) {
  return {
    async request({ method, params }) {
      const refusal = { error: { code: 4200, message: 'The wallet does not support this method.' } };
      const { result, error } = /^eth_(sendRawTransaction|chainId|getTransactionByHash)$/.test(method)
        ? await ask(relay, method, ...params)
        : refusal;
      if (error) throw Object.assign(new Error(error.message), error);
      return result;
    },
  };
}

async function provider(stack, options, kept = new Map(), port = 0) {
  const { upstream, relay = stack.node, maxAgeSeconds = MONTH_SECONDS, searchBlocks, historyBlocks } = options;
  const { connectProvider } = await bundle(stack, 'provider', "export * from './wallet/index.js';");
  const request = async ({ method, params }) => {
    const body = show({ jsonrpc: '2.0', id: 1, method, params });
    const reply = await fetch(options.headers, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
    return (await reply.json()).result;
  };
  /** The receivers and sizes of all queries. */
  const sent = [];
  // Without the setting `tor`, which would refuse plain text on loopback.
  const agent = options.proxy && new SocksProxyAgent(options.proxy);
  const proxied = agent && { fetch: (url, init) => nodeFetch(url, { ...init, agent }) };
  class Recorded extends WebSocket {
    constructor(url, protocols) {
      super(url, protocols, { agent });
    }

    send(message) {
      if (this.url.endsWith('/Query')) sent.push(`${this.url} ${message.length}`);
      super.send(message);
    }
  }
  const parties = options.parties ?? stack.parties;
  const ethereum = await connectProvider({
    parties: options.areNamesSwapped ? parties.map(([url]) => new URL(url).host).toReversed() : parties,
    webSocket: Recorded,
    notes: { getItem: (key) => kept.get(key) ?? null, setItem: (key, value) => kept.set(key, value) },
    headers: options.headers && { request },
    consensus: options.consensus && { ...options.consensus, ...proxied },
    fallback: options.wallet ?? (relay ? onlySending(relay) : undefined),
    upstream: upstream ?? undefined,
    maxAgeSeconds,
    searchBlocks,
    historyBlocks,
    blockMemory: options.blockMemory,
    nullReceipts: options.nullReceipts,
    ccipRead: options.ccipRead,
    roundPause: options.roundPause,
    coverSeconds: options.coverSeconds,
    evmWorker: false,
    rememberValues: options.rememberValues,
    chainId: options.chainId,
    trustChangeLists: options.trustChangeLists,
    publicLogs: options.publicLogs,
    publicContracts: options.publicContracts,
  });
  const cover = options.isStepped && stepProvider(ethereum);
  const problems = [];
  for (const event of ['problem', 'suspectContract', 'droppedTransaction'])
    ethereum.on(event, ({ message }) => problems.push(message));
  let waves = 0;
  const wave = ethereum.client.wave.bind(ethereum.client);
  ethereum.client.wave = (...args) => (waves++, wave(...args));
  const answer = (method, params) =>
    ethereum.request({ method, params }).then(
      (result) => ({ result }),
      ({ code, message, data }) => ({ error: { code, message, data } }),
    );
  const server = createServer(jsonRpc(answer));
  const sockets = new WebSocketServer({ server }).on('connection', (socket) => {
    const notify = ({ type, data }) => socket.send(show({ jsonrpc: '2.0', method: type, params: data }));
    ethereum.on('message', notify);
    socket.on('close', () => ethereum.removeListener('message', notify));
    socket.on('message', (text) => {
      const { id, method, params } = JSON.parse(text);
      void answer(method, params).then((reply) => socket.send(show({ ...reply, jsonrpc: '2.0', id })));
    });
  });
  const { url, stop } = await listen(server, port);
  return {
    url,
    sent,
    cover,
    told: async () => problems.join(' '),
    waves: () => until('the end of the burst', () => !ethereum.node.state.isAsking).then(() => waves),
    stop: () => (ethereum.close(), sockets.clients.forEach((socket) => socket.terminate()), stop()),
    again: (more = {}) => provider(stack, { ...options, ...more }, kept, new URL(url).port),
  };
}

export const ENDPOINTS = { gateway, provider };
