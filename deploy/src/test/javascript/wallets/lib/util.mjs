import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { keccak256, toHex } from 'viem';
import { privateKeyToAccount } from 'viem/accounts';

export const require = createRequire(import.meta.url);
export const sleep = (millis) => new Promise((done) => setTimeout(done, millis));
export const hex = (number) => `0x${BigInt(number).toString(16)}`;
export const show = (value) => JSON.stringify(value, (_, v) => (typeof v === 'bigint' ? v.toString() : v));

/** Returns the path of anvil or cast. */
export function foundry(program) {
  const platform = `${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}`;
  return join(dirname(require.resolve(`@foundry-rs/${program}-${platform}/package.json`)), 'bin', program);
}

/** Made-up accounts of the test chain. */
export function accountOf(name) {
  const key = keccak256(toHex(`wallet cases ${name}`));
  return Object.assign(privateKeyToAccount(key), { key });
}

export async function post(url, body) {
  return (
    await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: show(body) })
  ).json();
}

/** Returns the whole reply, with its result or its error. */
export function ask(url, method, ...params) {
  return post(url, { jsonrpc: '2.0', id: 1, method, params });
}

export async function rpc(url, method, ...params) {
  const { result, error } = await ask(url, method, ...params);
  if (error) throw new Error(`${method}: ${error.code} ${error.message}`);
  return result;
}

/** Time limits only keep a failure from hanging. */
const TIMEOUT_MILLIS = 180_000;

export async function until(what, condition, millis = TIMEOUT_MILLIS) {
  let last = '';
  for (const end = Date.now() + millis; Date.now() < end; await sleep(50)) {
    try {
      const found = await condition();
      if (found) return found;
    } catch (error) {
      last = `: ${error.message}`;
    }
  }
  throw new Error(`${what}: has not come${last}`);
}

export function within(seconds, what, promise) {
  let timer;
  const late = new Promise((_, fail) => {
    timer = setTimeout(() => fail(new Error(`${what}: not within ${seconds} s`)), seconds * 1000);
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}

/** Serves on a free port of loopback; returns the URL and a function that stops. */
export async function listen(server, port = 0) {
  await new Promise((listening) => server.listen(port, '127.0.0.1', listening));
  const stop = () => {
    server.closeAllConnections();
    return new Promise((closed) => server.close(closed));
  };
  return { url: `http://127.0.0.1:${server.address().port}`, stop };
}

/** Returns a handler of HTTP that answers JSON-RPC, batches too. `answer` returns a result or an error. */
export function jsonRpc(answer) {
  const one = async (call) => ({ ...(await answer(call.method, call.params ?? [])), jsonrpc: '2.0', id: call.id });
  return (request, response) => {
    const respond = async () => {
      const calls = JSON.parse(Buffer.concat(await request.toArray()).toString());
      const replies = await (Array.isArray(calls) ? Promise.all(calls.map(one)) : one(calls));
      response.setHeader('content-type', 'application/json');
      response.end(show(replies));
    };
    respond().catch(() => response.destroy());
  };
}
