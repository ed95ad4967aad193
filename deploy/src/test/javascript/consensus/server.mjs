// A consensus client for tests: it signs an execution client's blocks, and serves the Beacon API as far as light clients use it.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { MAINNET, NEVER } from './config.mjs';
import { Follower } from './follower.mjs';

/** @typedef {import('./config.mjs').Config} Config */
/** @typedef {(path: string, reply: any) => any} Fault turns the right reply into another; a number is an HTTP status */

/** Helios cannot follow Gloas, so by default the chain never gets there. */
const MAINNET_BEFORE_GLOAS = { ...MAINNET, GLOAS_FORK_EPOCH: NEVER };
const MAX_UPDATES = 128;

/**
 * Starts a server on loopback.
 *
 * @param {string} ethereumNode the URL of the execution client
 * @param {object} [options]
 * @param {Config} [options.config]
 * @param {number} [options.checkpointSlot] where the chain begins, rounded down to an epoch; default: the last epoch of
 *   the previous period, so that a light client meets a change of committee
 * @param {boolean} [options.isStepped] whether the chain waits for `advance` instead of following the clock
 */
export async function startConsensus(ethereumNode, options = {}) {
  const { config = MAINNET_BEFORE_GLOAS, checkpointSlot, isStepped = false } = options;
  const follower = new Follower(config, () => newestBlock(ethereumNode));
  const { schedule } = follower.chain;
  const now = () => schedule.slotAt(Date.now());
  const first = checkpointSlot ?? schedule.periodOf(now() - 2) * schedule.periodSlots - 1;
  await follower.growTo(schedule.epochOf(first) * schedule.epochSlots);
  const checkpoint = follower.head.root;
  await follower.growTo(isStepped ? follower.head.slot + 1 : now() - 1);

  /** @param {string} path */
  async function rightReply(path) {
    // A block is signed in the slot after its own.
    if (!consensus.isStepped) await follower.growTo(now() - 1);
    return replyTo(new URL(path, consensus.url), follower);
  }

  const consensus = Object.assign(await serve(rightReply), {
    checkpoint,
    config,
    follower,
    /** It may be changed at any time: setting it stalls the chain, and clearing it lets the chain catch up. */
    isStepped,
    advance: (slots = 1) => follower.growTo(follower.head.slot + slots),
    /** Starts another server of the same chain, with its own faults. */
    another: () => serve(rightReply),
  });
  return consensus;
}

/** @param {(path: string) => Promise<object | number>} rightReply */
async function serve(rightReply) {
  /** @param {string} path */
  async function answer(path) {
    const reply = await rightReply(path);
    return consensus.fault ? consensus.fault(path, reply) : reply;
  }

  const server = createServer((request, response) => {
    const headers = { 'access-control-allow-origin': '*', 'access-control-allow-headers': '*' };
    if (request.method === 'OPTIONS') return void response.writeHead(204, headers).end();
    consensus.requests.push({ path: request.url, port: request.socket.remotePort });
    const send = (reply) => {
      const isStatus = typeof reply === 'number';
      response.writeHead(isStatus ? reply : 200, { ...headers, 'content-type': 'application/json' });
      response.end(JSON.stringify(isStatus ? { code: reply, message: 'Not served.' } : reply));
    };
    answer(request.url).then(send, () => send(500));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const consensus = {
    url: `http://127.0.0.1:${server.address().port}`,
    /** @type {Fault | undefined} It may be set at any time; faults.mjs has some. */
    fault: undefined,
    /** @type {{ path: string, port: number }[]} each with the client's port */
    requests: [],
    stop: () => server.close().closeAllConnections(),
  };
  return consensus;
}

/** @param {string} ethereumNode */
async function newestBlock(ethereumNode) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_getBlockByNumber', params: ['latest', false] });
  const reply = await fetch(ethereumNode, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
  return (await reply.json()).result;
}

/**
 * @param {URL} url
 * @param {Follower} follower
 */
function replyTo({ pathname, searchParams }, follower) {
  const { chain, head } = follower;
  const id = /\/(?:bootstrap|blocks)\/(\w+)$/.exec(pathname)?.[1];
  const block = follower.blocks.find(({ root, slot }) => id === root || id === `${slot}`);
  switch (id ? pathname.slice(0, -id.length) : pathname) {
    case '/eth/v1/beacon/light_client/bootstrap/':
      return block ? chain.bootstrap(block) : 404;
    case '/eth/v1/beacon/light_client/updates': {
      const length = Math.min(Number(searchParams.get('count')), MAX_UPDATES);
      const best = Array.from({ length }, (_, i) => follower.bestOf(Number(searchParams.get('start_period')) + i));
      return best.filter(Boolean).map((attested) => chain.update(attested));
    }
    case '/eth/v1/beacon/light_client/finality_update':
      return chain.finalityUpdate(head);
    case '/eth/v1/beacon/light_client/optimistic_update':
      return chain.optimisticUpdate(head);
    case '/eth/v1/beacon/states/head/finality_checkpoints': {
      const finalized = { epoch: `${chain.schedule.epochOf(head.finalized.slot)}`, root: head.finalized.root };
      return { data: { previous_justified: finalized, current_justified: finalized, finalized } };
    }
    case '/eth/v2/beacon/blocks/':
      return block ? signedBlock(block) : 404;
    case '/eth/v1/config/spec':
      return { data: specOf(chain.schedule.config) };
    default:
      return 404;
  }
}

/**
 * Light clients do not check the proposer's signature.
 *
 * @param {import('./chain.mjs').Block} block
 */
function signedBlock({ fork, beacon, body }) {
  const { body_root: _root, ...header } = beacon;
  return { version: fork, data: { message: { ...header, body: body.toJson() }, signature: `0x${'00'.repeat(96)}` } };
}

/**
 * As a real client's, the reply also has a fork that is not scheduled, and a value that is no string.
 *
 * @param {Config} config
 */
function specOf({ GENESIS_VALIDATORS_ROOT: _root, GENESIS_TIME: _time, ...rest }) {
  const strings = Object.fromEntries(Object.entries(rest).map(([key, value]) => [key, `${value}`]));
  return { HEZE_FORK_VERSION: '0x08000000', HEZE_FORK_EPOCH: NEVER, BLOB_SCHEDULE: [], ...strings };
}
