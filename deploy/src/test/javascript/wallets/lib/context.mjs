// What a case gets: the endpoint under test as `url`, geth as `node`, the chain's contracts, and some helpers.
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { createPublicClient, createWalletClient, encodeFunctionData, http } from 'viem';
import { ENDPOINTS } from './endpoints.mjs';
import { partyProxies, withoutChainFacts } from './party-proxy.mjs';
import { accountOf, ask, jsonRpc, listen, rpc, show, until } from './util.mjs';
import { built, chainAt, TOKENS } from './world.mjs';

/** Returns the first place where two values differ, with both values there. */
function difference(came, right, path = '') {
  if (isDeepStrictEqual(came, right)) return undefined;
  if (came && right && typeof came === 'object' && typeof right === 'object') {
    for (const key of new Set([...Object.keys(came), ...Object.keys(right)])) {
      const found = path.split('.').length < 8 && difference(came[key], right[key], `${path}.${key}`);
      if (found) return found;
    }
  }
  const short = (value) => (show(value) ?? 'nothing').replace(/0{12,}/g, '0..0').slice(0, 400);
  return `${path} came ${short(came)}, right ${short(right)}`;
}

export function expect(what, came, right) {
  const found = difference(came, right);
  if (found) throw new Error(`${what}:${found}`);
}

export function expectError(what, { result, error }, words, code = -32000) {
  if (error?.code !== code || !words.test(error.message))
    expect(what, error ?? { result }, { code, message: `${words}` });
}

/** Leaves out the details in geth's words that we do not give: the sender and its balance, some sizes, later forks' opcodes. */
export function essence(text) {
  return text
    ?.replace(/: address 0x\w{40}(, (?=maxFeePerGas))?/, (_, more) => (more ? ': ' : ''))
    .replace(/(price \+ value) have \d+ want \d+|(than max fee per gas), maxPriority.*?\d+, maxFeePerGas: \d+/, '$1$2')
    .replace(/(blob gas fee) blobGasFeeCap: \d+, blobBaseFee: \d+/, '$1')
    .replace(/ \(sender 0x\w+\)|(?<=stack underflow) \(\d+ <=> \d+\)|0x\w{64} err: /, '')
    .replace(/^(out of gas|max code size exceeded|invalid opcode): .*/, '$1');
}

/** What two replies must agree in. Of a malformed request, that is the code. */
export function comparable({ result, error }) {
  if (error)
    return {
      // The first difference is reported, and the words tell more than the code.
      message: error.code === -32602 ? '' : essence(error.message),
      code: error.code,
      data: error.code === 3 && error.data,
    };
  return { result: result?.accessList && result.error ? { ...result, error: essence(result.error) } : result };
}

let users = 3;
let poolIsFree = Promise.resolve();

export function context(stack, kind, endpoint) {
  const { url } = endpoint;
  const { chain, node, world } = stack;
  const options = (at) => ({
    chain: chainAt(at),
    transport: http(at, { timeout: 600_000, retryCount: 0 }),
    pollingInterval: 200,
    cacheTime: 0,
  });
  const c = {
    ...world,
    stack,
    chain,
    kind,
    url,
    node,
    ws: url.replace('http', 'ws'),
    endings: [],
    atEnd: (ending) => c.endings.push(ending),
    /** Returns an account with ether and tokens that has sent nothing. */
    async user() {
      for (;;) {
        const user = accountOf(users++);
        if ((await rpc(node, 'eth_getTransactionCount', user.address, 'pending')) === '0x0') return user;
      }
    },
    /** Waits until no other case swaps. After a block with a swap, every node estimates too little for the next. */
    async takePool() {
      const before = poolIsFree;
      poolIsFree = new Promise((free) => c.atEnd(free));
      await before;
      await chain.mine();
      const number = await chain.head();
      await until('a block without a swap', async () => Number(await rpc(url, 'eth_blockNumber')) >= number);
    },
    viem: (at = url, more = {}) => createPublicClient({ ...options(at), ...more }),
    wallet: (account, at = url) => createWalletClient({ ...options(at), account }),
    probeCall: (functionName, ...args) => ({
      to: world.probe,
      data: encodeFunctionData({ abi: world.own.Probe.abi, functionName, args }),
    }),
    tokenCall: (functionName, ...args) => ({
      to: TOKENS[0],
      data: encodeFunctionData({ abi: built.token.abi, functionName, args }),
    }),
    /** Waits until an endpoint has geth's newest block. */
    async settled(at = url) {
      const number = await rpc(node, 'eth_blockNumber');
      await until('the newest block', async () => (await rpc(at, 'eth_blockNumber')) === number);
      return { number: Number(number) };
    },
    /** Makes blocks, and waits until an endpoint has them. */
    async mine(count = 1, at = url) {
      await chain.mine(count);
      return (await c.settled(at)).number;
    },
    /** Makes blocks until one has a transaction, waits until an endpoint has it, and returns geth's receipt. */
    async mineWith(hash, at = url) {
      const receipt = await chain.mineWith(hash);
      await c.settled(at);
      return receipt;
    },
    /** Starts another endpoint, by default of the same kind, which knows nothing yet. */
    async another(settings = {}, itsKind = kind) {
      return c.stopAtEnd(await ENDPOINTS[itsKind](stack, settings));
    },
    /** Starts another endpoint with this `roundPause`, in milliseconds. */
    withRoundPause(roundPause) {
      const clientSettings = join(stack.folder, `pause-${roundPause}.yaml`);
      writeFileSync(clientSettings, `${readFileSync(stack.clientSettings, 'utf8')}\nroundPause: ${roundPause}ms\n`);
      return c.another({ clientSettings, roundPause });
    },
    /** Starts proxies before the parties' coordinators; party-proxy.mjs tells what they can do. */
    async parties(lies) {
      return c.stopAtEnd(await partyProxies(stack, lies));
    },

    /** Starts another endpoint, whose parties serve neither blocks nor change lists. */
    async withoutPartyBlocks(settings = {}) {
      return c.another({ ...(await c.parties({ view: withoutChainFacts })).options, chainId: 1, ...settings });
    },

    stopAtEnd(started) {
      c.atEnd(started.stop);
      return started;
    },
    /** Starts a node that passes requests on to geth. It lists them in `asked`; `change` may alter a result. */
    async proxy(change = (_method, _params, result) => result) {
      const asked = [];
      const answer = async (method, params) => {
        asked.push(show([method, ...params]));
        const reply = await ask(node, method, ...params);
        return reply.error ? reply : { result: await change(method, params, reply.result) };
      };
      return { ...c.stopAtEnd(await listen(createServer(jsonRpc(answer)))), asked };
    },
    /** Sends the same request to an endpoint and to geth; results and errors must be equal. */
    async sameAt(at, method, ...params) {
      const [came, right] = await Promise.all([ask(at, method, ...params), ask(node, method, ...params)]);
      expect(`${method} ${show(params).slice(0, 1500)}`, comparable(came), comparable(right));
      return came;
    },
    same: (method, ...params) => c.sameAt(url, method, ...params),
  };
  return c;
}
