// Measures how fast another caller can test guesses of what a wallet has read. The user reads two of 15,000 accounts. The
// caller asks for many balances at once, takes those that come at once for cached, and gives the rest up. The baseline is
// the same caller waiting for its answers. Calls that guess 15 accounts each are timed too, but not read out.
//
//   node bench/guesses.mjs GATEWAY_URL      or, for the provider:      node bench/guesses.mjs PARTY_URL PARTY_URL
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';
import { WebSocket } from 'ws';

const CANDIDATES = 15_000;
const OWN_PLACES = [7000, 14_000];
const BASELINE_READS = 96;
/** A WebSocket of the gateway takes 100 calls at a time, and one of them is the caller's own account. */
const AT_ONCE = 99;
/** A request may miss 16 accounts, and one of them is its sender. */
const GUESSES_OF_CALL = 15;

/** @typedef {{ ask: (method: string, params: unknown[]) => Promise<unknown>, leave: () => void }} Caller */

const newAddress = () => `0x${randomBytes(20).toString('hex')}`;

/** @type {(caller: Caller, address: string) => Promise<unknown>} */
const balanceOf = (caller, address) => caller.ask('eth_getBalance', [address, 'latest']);

/** @type {(caller: Caller, to: string, accounts: string[]) => Promise<unknown>} */
function callThatReads(caller, to, accounts) {
  const code = `0x${accounts.map((account) => `73${account.slice(2)}3150`).join('')}00`;
  return caller.ask('eth_call', [{ to }, 'latest', { [to]: { code } }]);
}

/** @type {(url: string) => Promise<Caller>} */
async function callerOfGateway(url) {
  const socket = new WebSocket(url.replace(/^http/, 'ws'));
  /** @type {((reply: unknown) => void)[]} */
  const waiting = [];
  socket.on('message', (/** @type {Buffer} */ text) => {
    const { id, result } = JSON.parse(text.toString());
    waiting[id](result);
  });
  await once(socket, 'open');
  return {
    ask: (method, params) =>
      new Promise((resolve) => {
        const id = waiting.push(resolve) - 1;
        socket.send(JSON.stringify({ jsonrpc: '2.0', id, method, params }));
      }),
    leave: () => socket.terminate(),
  };
}

/** @type {(parties: string[]) => Promise<() => Promise<Caller>>} */
async function callersOfProvider(parties) {
  const entryPoints = [fileURLToPath(new URL('../src/wallet/index.ts', import.meta.url))];
  const { outputFiles } = await build({ entryPoints, bundle: true, globalName: 'library', write: false });
  const { connectProvider } = runInThisContext(`${outputFiles[0].text}; library`);
  const ethereum = await connectProvider({ parties, maxAgeSeconds: 0, webSocket: WebSocket });
  return async () => {
    /** @type {AbortController[]} */
    const open = [];
    return {
      ask(method, params) {
        const { signal } = open[open.push(new AbortController()) - 1];
        return ethereum.request({ method, params }, { signal }).catch(() => {});
      },
      leave: () => open.forEach((one) => one.abort()),
    };
  };
}

const urls = process.argv.slice(2);
if (urls.length < 1 || urls.length > 2) {
  console.error('Usage: node bench/guesses.mjs GATEWAY_URL | PARTY_URL PARTY_URL');
  process.exit(2);
}
const newCaller = urls.length === 1 ? () => callerOfGateway(urls[0]) : await callersOfProvider(urls);
const candidates = Array.from({ length: CANDIDATES }, newAddress);
const control = newAddress();
const user = await newCaller();
await Promise.all([control, ...OWN_PLACES.map((place) => candidates[place])].map((one) => balanceOf(user, one)));
await callThatReads(user, control, []);

let begin = performance.now();
await Promise.all(Array.from({ length: BASELINE_READS }, newAddress).map((one) => balanceOf(user, one)));
const baseline = (1000 * BASELINE_READS) / (performance.now() - begin);

/** @type {number[]} */
const found = [];
begin = performance.now();
for (let first = 0; first < CANDIDATES; first += AT_ONCE) {
  const caller = await newCaller();
  candidates.slice(first, first + AT_ONCE).forEach((address, i) => {
    void balanceOf(caller, address).then((balance) => balance !== undefined && found.push(first + i));
  });
  // What is cached is answered before the control is answered twice.
  await balanceOf(caller, control);
  await balanceOf(caller, control);
  caller.leave();
  await new Promise((next) => setImmediate(next));
}
const guesses = (1000 * CANDIDATES) / (performance.now() - begin);

const others = Array.from({ length: CANDIDATES }, newAddress);
begin = performance.now();
while (others.length > 0) {
  const caller = await newCaller();
  for (let calls = 0; calls < AT_ONCE && others.length > 0; calls++) {
    void callThatReads(caller, control, others.splice(0, GUESSES_OF_CALL));
  }
  await callThatReads(caller, control, []);
  await callThatReads(caller, control, []);
  caller.leave();
}
const byCalls = (1000 * CANDIDATES) / (performance.now() - begin);

const hits = OWN_PLACES.filter((place) => found.includes(place)).length;
console.log(
  `${Math.round(guesses)} guesses a second, ${Math.round(guesses / baseline)} times the ${Math.round(baseline)} reads a second that wait.`,
);
console.log(`Found ${hits} of the user's ${OWN_PLACES.length} accounts, and ${found.length - hits} others.`);
console.log(`By calls, at most ${Math.round(byCalls)} guesses a second.`);
process.exit(0);
