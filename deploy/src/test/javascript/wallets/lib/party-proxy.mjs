// Stands before both parties' coordinators, and if need be their nodes, for gRPC and for WebSockets. It notes what they are asked, and lets them lie.
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import http2 from 'node:http2';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

import { bytesToHex, hexToBytes, keccak256, toRlp } from 'viem';
import { WebSocket, WebSocketServer } from 'ws';

import { bundle } from './bundle.mjs';
import { listen } from './util.mjs';

const FRAME_HEAD = 5;
const MAX_NODES = 4;
const PIECE_BYTES = 16 << 10;
const UNIMPLEMENTED = { 'content-type': 'application/grpc', 'grpc-status': '12' };
const WIRE = `export * from './generated/morphogen/v1/cluster_view_pb.js';
  export * from './generated/morphogen/v1/block_archive_pb.js';
  export * from './generated/morphogen/v1/plain_read_pb.js';
  export * from './generated/morphogen/v1/query_pb.js';
  export * from './generated/morphogen/v1/shared_calls_pb.js';
  export { create, fromBinary, toBinary } from '@bufbuild/protobuf';`;

/** Makes a party state nothing of its chain, so that it is never asked for blocks or change lists. */
export function withoutChainFacts(view) {
  Object.assign(view, {
    safeBlock: undefined,
    finalizedBlock: undefined,
    blobSchedule: undefined,
    fork: undefined,
    servesBlocks: false,
    chainId: 0n,
  });
  if (view.serving) view.serving.changeLists = [];
}

/** Returns the hashes of a view's blocks. */
export const windowOf = (view) => view.serving?.window.map(({ blockHash }) => bytesToHex(blockHash)) ?? [];

/** Returns a well-formed list by which a block has changed nothing. */
export const emptyList = (hash) => toRlp([hash, []]);

export function stateEmptyLists(view) {
  view.serving.changeLists = windowOf(view).map((hash) => hexToBytes(keccak256(emptyList(hash))));
}

/** Returns what becomes of one call: a function for each message of the reply, and one for its end. */
function treatment(wire, party, method, request, { asked, served, lies, redirect, changes }) {
  if (method === 'Watch' || method === 'Get') {
    const message = (bytes) => {
      const view = wire.fromBinary(wire.ClusterViewSchema, bytes);
      redirect(view);
      lies.view?.(view, party);
      return [wire.toBinary(wire.ClusterViewSchema, view)];
    };
    return { message, end: async () => [] };
  }
  if (method === 'ReadPlain') {
    asked.push({ party, method, request: bytesToHex(request) });
    const message = (bytes) => {
      const response = wire.fromBinary(wire.PlainResponseSchema, bytes);
      lies.ReadPlain?.(response, { party });
      return [wire.toBinary(wire.PlainResponseSchema, response)];
    };
    return { message, end: async () => [] };
  }
  if (method === 'Query') {
    if (lies.Query && request.length > 0) {
      const query = wire.fromBinary(wire.QueryRequestSchema, request);
      changes.set(query.queryId, lies.Query(query, { party, size: request.length }));
    }
    const message = (bytes) => {
      const answer = wire.fromBinary(wire.QueryAnswerSchema, bytes);
      const changed = changes.get(answer.queryId)?.(answer);
      return [changed ? wire.toBinary(wire.QueryAnswerSchema, wire.create(wire.QueryAnswerSchema, changed)) : bytes];
    };
    return { message, end: async () => [] };
  }
  const schema = wire[`${method}RequestSchema`];
  const { blockHash, blockNumber, blockNumbers } = schema ? wire.fromBinary(schema, request) : {};
  const call = { party, method, hash: blockHash && bytesToHex(blockHash), number: Number(blockNumber ?? -1) };
  const noted = { ...call, numbers: blockNumbers?.join() };
  asked.push(noted);
  if (!lies[method]) {
    const message = (bytes) => {
      if (bytes.length > 0) served.add(noted);
      return [bytes];
    };
    return { message, end: async () => [] };
  }
  const parts = [];
  const end = async () => {
    const right = parts.some((part) => part.length > 0) ? bytesToHex(gunzipSync(Buffer.concat(parts))) : undefined;
    const sent = await lies[method](right, call);
    const part = (data) => wire.toBinary(wire.BlockPartSchema, wire.create(wire.BlockPartSchema, { data }));
    return sent === undefined ? [] : [part(gzipSync(hexToBytes(sent)))];
  };
  return { message: (bytes) => (parts.push(wire.fromBinary(wire.BlockPartSchema, bytes).data), []), end };
}

/** A lie about a view needs its whole window, so the proxies ask for no differences. */
const forwarded = (method, request) => (method === 'Watch' ? Buffer.alloc(0) : request);

function framed(message) {
  const head = Buffer.alloc(FRAME_HEAD);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** Returns a function that takes a stream's bytes, and passes on each whole message. */
function unframing(pass) {
  let rest = Buffer.alloc(0);
  return (data) => {
    rest = Buffer.concat([rest, data]);
    while (rest.length >= FRAME_HEAD && rest.length >= FRAME_HEAD + rest.readUInt32BE(1)) {
      const length = FRAME_HEAD + rest.readUInt32BE(1);
      pass(rest.subarray(FRAME_HEAD, length));
      rest = rest.subarray(length);
    }
  };
}

async function passGrpc(target, stream, headers, treat) {
  const method = headers[':path'].split('/').at(-1);
  const isStream = method === 'Query';
  const pieces = [];
  if (!isStream) {
    await once(
      stream.on('data', (data) => pieces.push(data)),
      'end',
    );
  }
  // Answered here, so that a starved coordinator cannot make a client send a recorded query twice.
  if (method === 'Ping') {
    stream.respond(UNIMPLEMENTED, { endStream: true });
    return;
  }
  const request = Buffer.concat(pieces).subarray(FRAME_HEAD);
  const { message, end } = treat(method, request);
  const session = http2.connect(`http://${target}`).on('error', () => stream.destroy());
  stream.on('close', () => session.destroy());
  if (isStream)
    stream.on(
      'data',
      unframing((query) => treat(method, query)),
    );
  const call = isStream
    ? stream.pipe(session.request(headers))
    : session.request(headers).end(framed(forwarded(method, request)));
  let trailers = {};
  call.on('trailers', (sent) => (trailers = sent));
  call.on('response', (sent) => {
    if (stream.destroyed) return;
    const endStream = 'grpc-status' in sent;
    stream.respond(sent, { endStream, waitForTrailers: !endStream });
  });
  stream.on('wantTrailers', () => stream.sendTrailers(trailers));
  const take = unframing((bytes) => message(bytes).forEach((one) => stream.write(framed(one))));
  for await (const data of call) take(data);
  if (stream.writable) stream.end(Buffer.concat((await end()).map(framed)));
}

async function grpcProxy(target, treat) {
  const sessions = new Set();
  const server = http2.createServer().on('session', (session) => {
    sessions.add(session.on('error', () => {}).on('close', () => sessions.delete(session)));
  });
  server.on('stream', (stream, headers) => {
    passGrpc(
      target(),
      stream.on('error', () => {}),
      headers,
      treat,
    ).catch(() => stream.destroy());
  });
  server.closeAllConnections = () => sessions.forEach((session) => session.destroy());
  return listen(server);
}

/** Passes on a WebSocket that is one call: a stream of queries, or a request that is too long to share one. */
function singleCall(client, party, method, treat) {
  let treated;
  return {
    request(request) {
      treated = treat(method, request);
      party.send(request);
    },
    reply: (bytes) => treated.message(bytes).forEach((one) => client.send(one)),
    end: async () => (await treated?.end())?.forEach((one) => client.send(one)),
  };
}

/** Passes on a WebSocket that calls share. Each has its own treatment, so a lie that takes time delays no other call. */
function sharedCalls(wire, client, party, treat) {
  const calls = new Map();
  let ending = Promise.resolve();
  const send = (fields) =>
    client.send(wire.toBinary(wire.SharedReplySchema, wire.create(wire.SharedReplySchema, fields)));
  function sendInPieces(callId, message) {
    for (let at = 0; at === 0 || at < message.length; at += PIECE_BYTES) {
      send({ callId, piece: message.subarray(at, at + PIECE_BYTES), endsMessage: at + PIECE_BYTES >= message.length });
    }
  }
  async function endCall(callId, failure) {
    const { end } = calls.get(callId);
    calls.delete(callId);
    if (!failure) (await end()).forEach((one) => sendInPieces(callId, one));
    send({ callId, endsCall: true, failure });
  }
  return {
    request(bytes) {
      const call = wire.fromBinary(wire.SharedRequestSchema, bytes);
      // A ping is answered here, for the same reason as over gRPC.
      if (call.callId === 0n) return send({});
      if (call.cancel) {
        calls.delete(call.callId);
      } else {
        const method = call.method.split('/').at(-1);
        calls.set(call.callId, { ...treat(method, call.request), pieces: [] });
        call.request = forwarded(method, call.request);
      }
      return party.send(wire.toBinary(wire.SharedRequestSchema, call));
    },
    reply(bytes) {
      const { callId, piece, endsMessage, endsCall, failure } = wire.fromBinary(wire.SharedReplySchema, bytes);
      const call = calls.get(callId);
      if (call === undefined) return;
      call.pieces.push(piece);
      if (endsMessage) call.message(Buffer.concat(call.pieces.splice(0))).forEach((one) => sendInPieces(callId, one));
      if (endsCall) ending = Promise.all([ending, endCall(callId, failure)]);
    },
    end: () => ending,
  };
}

async function webProxy(wire, target, treat) {
  const server = createServer();
  const sockets = new WebSocketServer({ server }).on('connection', (client, { url, headers }) => {
    const offers = headers['sec-websocket-protocol'].split(/, */);
    const party = new WebSocket(target().replace('http', 'ws') + url, offers).on('error', () => {});
    const passed = offers.includes('morphogen.shared')
      ? sharedCalls(wire, client, party, treat)
      : singleCall(client, party, url.split('/').at(-1), treat);
    client.on('error', () => {}).on('close', () => party.terminate());
    client.on('message', (request) => passed.request(request));
    party.on('message', (data, isBinary) => (isBinary ? passed.reply(data) : client.send(data, { binary: false })));
    party.on('close', (code) =>
      code === 1000 ? void passed.end().then(() => client.close(1000)) : client.terminate(),
    );
  });
  const { url, stop } = await listen(server);
  return { url, stop: () => (sockets.clients.forEach((socket) => socket.terminate()), stop()) };
}

/**
 * Starts the proxies, and returns the options that lead an endpoint through them. `asked` lists all calls but queries and those for views.
 * `served` has those for headers, blocks and lists whose reply was passed on unchanged, and was not empty.
 *
 * `lies.view(view, party)` may change each view. `lies.GetBlock(rlp, call)`, `GetChangeList` and `GetAccessList` return what is
 * sent in place of the right RLP, or nothing. Each may be set at any time. With `lies.ReadPlain(response, call)`, which may change
 * an answer and must be given at the start, the nodes get proxies too. So they do with `lies.Query(request, call)`, which may
 * return a function that is given the answer and returns another.
 *
 * `behind(proxy)` may put another server before each proxy.
 */
export async function partyProxies(stack, lies = {}, behind = async (proxy) => proxy) {
  const wire = await bundle(stack, 'wire', WIRE);
  const asked = [];
  const served = new WeakSet();
  let settings = readFileSync(stack.clientSettings, 'utf8');
  const [proxies, ofNodes] = [[], []];
  for (const [party, [target]] of [...settings.matchAll(/127\.0\.0\.1:\d+/g)].entries()) {
    const real = new Map();
    const changes = new Map();
    const treat = (method, request) =>
      treatment(wire, party, method, request, { asked, served, lies, redirect, changes });
    const pair = async (grpc, web) => ({
      grpc: await behind(await grpcProxy(grpc, treat)),
      web: await behind(await webProxy(wire, web, treat)),
    });
    const own = await Promise.all(
      Array.from({ length: lies.ReadPlain || lies.Query ? MAX_NODES : 0 }, (_, i) =>
        pair(
          () => [...real.keys()][i],
          () => `http://${[...real.values()][i]}`,
        ),
      ),
    );
    function redirect(view) {
      const replicas = own.length > 0 ? (view.serving?.shards.flatMap((shard) => shard.replicas) ?? []) : [];
      for (const replica of replicas) {
        real.set(replica.endpoint, replica.webEndpoint);
        const { grpc, web } = own[[...real.keys()].indexOf(replica.endpoint)];
        Object.assign(replica, { endpoint: new URL(grpc.url).host, webEndpoint: new URL(web.url).host });
      }
    }
    ofNodes.push(...own);
    proxies.push(
      await pair(
        () => target,
        () => stack.parties[party][0],
      ),
    );
    settings = settings.replace(`"${target}"`, `"${new URL(proxies[party].grpc.url).host}"`);
  }
  const clientSettings = join(mkdtempSync(join(stack.folder, 'proxies-')), 'client.yaml');
  writeFileSync(clientSettings, settings);
  return {
    options: { clientSettings, parties: proxies.map(({ web }) => [web.url]) },
    asked,
    served,
    lies,
    stop: () => Promise.all([...proxies, ...ofNodes].flatMap(({ grpc, web }) => [grpc.stop(), web.stop()])),
  };
}
