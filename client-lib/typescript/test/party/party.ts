import { createServer, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { create, type DescMessage, fromBinary, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, concatBytes, hexToBytes } from '@noble/hashes/utils.js';
import { type WebSocket, WebSocketServer } from 'ws';
import {
  BlockHeadersSchema,
  ClusterViewSchema,
  PackedAccessListSchema,
} from '../../src/generated/morphogen/v1/cluster_view_pb.js';
import {
  OverflowResponseSchema,
  QueryAnswerSchema,
  type QueryRequest,
  QueryRequestSchema,
  type WayKeys,
} from '../../src/generated/morphogen/v1/query_pb.js';
import {
  type PlainRequest,
  PlainRequestSchema,
  PlainResponseSchema,
} from '../../src/generated/morphogen/v1/plain_read_pb.js';
import { FilePieceSchema } from '../../src/generated/morphogen/v1/snapshot_pb.js';
import { foldedBytes } from '../../src/pir/folds.js';
import { keysOf } from '../../src/pir/lanes.js';
import { contentsIn } from '../../src/pir/rows.js';
import { keccak } from '../../src/trie/keccak.js';
import { expand } from './expansion.js';
import { type Replies, serveShared, type Service } from './shared-calls.js';
import type { FakeState } from './state.js';
import { CHUNK_ROWS } from './table.js';

const SHARDS = 2;
const EPOCHS = 3;

/** What a test can see and change of a party. */
export interface Behaviour {
  /** Called for each message that a process gets: the process, the method, the message. */
  received?: (process: string, method: string, message: Uint8Array) => void;
  /** Changes the rows in an answer of the first shard, which lie one behind the other. */
  lie?: (table: string, way: number, rows: Uint8Array) => void;
  /** A failure in place of the answer to a query. */
  refuse?: (process: string) => string | undefined;
  /** Whether a node leaves a query without an answer. */
  ignores?: (process: string) => boolean;
  /** The party that processes state, if it is not their own. */
  stated?: number;
  /** Changes the cluster view before it is sent. */
  version?: number;
  /** The length of the longest code, as the view states it. */
  maxCodeBytes?: number;
  chainId?: bigint;
  fork?: string;
  /** The coordinators that the view names, and those that have lost ZooKeeper at version 6. */
  coordinators?: string[];
  /** What it states as the other party's. */
  otherCoordinators?: string[];
  withoutZooKeeper?: string[];
  /** How many of the newest blocks it lacks. */
  lag?: number;
  /** How many further blocks it lists. */
  lead?: number;
  servesBlocks?: boolean;
  headSince?: bigint;
  /** Sent in place of the blocks' headers. */
  headers?: string[];
  /** Sent for any block's access list. */
  accessList?: Uint8Array;
  /** A node that does not announce folds. */
  withoutFolds?: string;
  /** A node that scans as if a query had neither lanes nor folds. */
  skipsLanes?: string;
  /** Changes the answer to a plain read, which has the items of each key. */
  lieInTheClear?: (table: string, answer: Uint8Array[][]) => Uint8Array[][];
  /** Whether nodes refuse plain reads. */
  refusesPlainReads?: boolean;
  /** Whether processes decline to let calls share a connection. */
  withoutSharing?: boolean;
  /** The nodes that each shard has in the view. With one, a slow answer causes no second query. */
  replicas?: 1 | 2;
}

/** A party: a coordinator, and two shards of two nodes each, all in this process. */
export class FakeParty {
  behaviour: Behaviour = {};
  private readonly servers: Server[] = [];
  private readonly sockets = new Set<WebSocket>();
  private readonly overflow: Uint8Array;
  private nodes: string[] = [];
  url = '';
  private readonly connections: Socket[] = [];

  private constructor(
    private readonly party: number,
    private readonly state: FakeState,
  ) {
    this.overflow = concatBytes(...state.tables.flatMap((table) => table.overflow));
  }

  static async start(party: number, state: FakeState): Promise<FakeParty> {
    const started = new FakeParty(party, state);
    for (let i = 0; i < 2 * SHARDS; i++) {
      started.nodes.push(await started.listen(`node ${i}`));
    }
    started.url = `http://${await started.listen('coordinator')}`;
    return started;
  }

  /** All that was sent and received so far. */
  get bytes(): number {
    return this.connections.reduce((sum, { bytesRead, bytesWritten }) => sum + bytesRead + bytesWritten, 0);
  }

  close(): void {
    this.sockets.forEach((socket) => socket.terminate());
    this.servers.forEach((server) => server.close());
  }

  /** Breaks all connections. */
  disconnect(): void {
    this.sockets.forEach((socket) => socket.terminate());
  }

  /** Greets a new connection to a process, and returns what takes its messages. */
  accept(process: string, path: string, offers: string[], socket: Replies): (message: Uint8Array) => void {
    const { stated = this.party, withoutSharing } = this.behaviour;
    const shared = (offers.includes('morphogen.shared') && !withoutSharing) || undefined;
    const service: Service = (method, request, replies) => {
      this.behaviour.received?.(process, method, request);
      this.answer(process, method, request, replies);
    };
    socket.send(JSON.stringify({ party: stated, shared }));
    return (message) =>
      shared ? serveShared(message, (reply) => socket.send(reply), service) : service(path, message, socket);
  }

  private async listen(name: string): Promise<string> {
    const http = createServer().on('connection', (socket) => this.connections.push(socket));
    const server = new WebSocketServer({
      server: http,
      perMessageDeflate: false,
      handleProtocols: (offered) => (offered.has('morphogen') ? 'morphogen' : false),
    });
    server.on('connection', (socket, request) => {
      this.sockets.add(socket);
      socket.on('close', () => this.sockets.delete(socket));
      const offers = request.headers['sec-websocket-protocol']!.split(/, */);
      const receive = this.accept(name, request.url!.slice(1), offers, socket);
      socket.on('message', (data: Buffer) => receive(new Uint8Array(data)));
    });
    this.servers.push(http);
    await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve));
    return `127.0.0.1:${(http.address() as AddressInfo).port}`;
  }

  private answer(process: string, method: string, request: Uint8Array, socket: Replies): void {
    switch (method) {
      case 'morphogen.v1.ClusterViewService/Get':
      case 'morphogen.v1.ClusterViewService/Watch':
        return socket.send(this.view(process));
      case 'morphogen.v1.ClusterViewService/GetHeaders': {
        const headers = (this.behaviour.headers ?? this.state.headers.slice(-EPOCHS - 1)).map((header) =>
          hexToBytes(header),
        );
        return socket.send(encode(BlockHeadersSchema, { headers }));
      }
      case 'morphogen.v1.ClusterViewService/GetAccessList':
        return socket.send(encode(PackedAccessListSchema, { gzip: this.behaviour.accessList ?? new Uint8Array(0) }));
      case 'morphogen.v1.SnapshotService/Fetch':
        return this.sendManifest(socket);
      case 'morphogen.v1.QueryService/Overflow':
        return socket.send(encode(OverflowResponseSchema, { entries: this.overflow }));
      case 'morphogen.v1.QueryService/Query':
        return this.answerQuery(process, fromBinary(QueryRequestSchema, request), socket);
      case 'morphogen.v1.QueryService/ReadPlain':
        return socket.send(
          this.behaviour.refusesPlainReads
            ? JSON.stringify({ reason: 'UNAVAILABLE', message: 'No plain reads.', facts: {} })
            : this.items(fromBinary(PlainRequestSchema, request)),
        );
      default:
        socket.send(JSON.stringify({ reason: 'REQUEST_INVALID', message: `No method ${method}.`, facts: {} }));
        socket.close(1000);
    }
  }

  private items({ table: name, keys }: PlainRequest): Uint8Array {
    const table = this.state.table(name);
    const schema = { isBins: table.kind === 'bins', rowBytes: table.rowBytes };
    let key = '';
    const right = keys.map(({ shared, suffix, ways }) => {
      key = key.slice(0, 2 * shared) + bytesToHex(suffix);
      const { rows, tag } = table.target(key);
      return rows.flatMap((row, way) => ((ways >> way) & 1 ? contentsIn(schema, table.row(way, row), tag) : []));
    });
    const answer = this.behaviour.lieInTheClear?.(name, right) ?? right;
    return encode(PlainResponseSchema, { keys: answer.map((items) => ({ items })) });
  }

  private sendManifest(socket: Replies): void {
    const { manifest } = this.state;
    const half = manifest.length >> 1;
    for (const [from, to] of [
      [0, half],
      [half, manifest.length],
    ]) {
      const piece = { offset: BigInt(from), data: manifest.subarray(from, to), totalBytes: BigInt(manifest.length) };
      socket.send(encode(FilePieceSchema, piece));
    }
    socket.close(1000);
  }

  private answerQuery(process: string, query: QueryRequest, socket: Replies): void {
    if (query.cancel || this.behaviour.ignores?.(process)) {
      return;
    }
    const { queryId, table } = query;
    const refusal = this.behaviour.refuse?.(process);
    if (refusal !== undefined) {
      const failure = { reason: refusal, message: 'Refused.' };
      return socket.send(encode(QueryAnswerSchema, { queryId, outcome: { case: 'failure', value: failure } }));
    }
    const ways = query.ways.map((keys) => {
      keys.lanes = process === this.behaviour.skipsLanes ? 0 : keys.lanes;
      keys.folds = process === this.behaviour.skipsLanes ? 0 : keys.folds;
      const rows = this.rowsOf(table, keys);
      if (process === 'node 0' || process === 'node 1') {
        this.behaviour.lie?.(table, keys.way, rows);
      }
      return { way: keys.way, rows, lanes: keys.lanes, folds: keys.folds };
    });
    socket.send(encode(QueryAnswerSchema, { queryId, outcome: { case: 'rows', value: { ways } } }));
  }

  /** Returns, for each key, the XOR of the rows that it selects. */
  private rowsOf(name: string, way: WayKeys): Uint8Array {
    const table = this.state.table(name);
    const spans = way.chunks.map(({ first, count }) => [first, first + count]);
    // Each table is one stripe.
    const lanes = { lanes: way.lanes, keysPerLane: way.keys.length / (way.lanes || 1) };
    const scanning = keysOf(lanes, table.seedOf(way.way), table.rowBytes, 0);
    const words = new BigInt64Array(table.ways[way.way].buffer);
    const rowWords = table.rowBytes / BigInt64Array.BYTES_PER_ELEMENT;
    const sums = way.keys.map((key, index) => {
      if (key[1] !== this.party) {
        throw new Error('a key of the other party');
      }
      const leaves = expand(key);
      const sum = new BigInt64Array(rowWords);
      for (const [first, end] of way.lanes === 0 || scanning.includes(index) ? spans : []) {
        for (let row = first * CHUNK_ROWS; row < Math.min(end * CHUNK_ROWS, table.rowsPerWay); row++) {
          if ((leaves[row >> 3] >> (row & 7)) & 1) {
            xorRow(sum, words, row);
          }
        }
      }
      return new Uint8Array(sum.buffer);
    });
    // In one stripe a fold has room for one key, so its answer is that key's padded sum.
    const padding = new Uint8Array(way.folds > 0 ? foldedBytes(table.rowBytes) - table.rowBytes : 0);
    return concatBytes(...sums.flatMap((sum) => [sum, padding]));
  }

  /** Both parties number their generations differently. Shard 0 has the first chunk of each way, shard 1 the others. */
  private view(process: string): Uint8Array {
    const zookeeperAway = this.behaviour.withoutZooKeeper?.includes(process) ?? false;
    const digest = bytesToHex(sha256(this.state.manifest));
    const first = this.state.headers.length - EPOCHS;
    const window = Array.from({ length: EPOCHS }, (_, i) =>
      this.epoch(first + i, bytesToHex(sha256(Uint8Array.of(i)))),
    ).slice(0, EPOCHS - (this.behaviour.lag ?? 0));
    for (let i = 0; i < (this.behaviour.lead ?? 0); i++) {
      const last = window[window.length - 1];
      window.push({
        ...last,
        epoch: last.epoch + 1n,
        blockNumber: last.blockNumber + 1n,
        blockHash: sha256(last.blockHash),
      });
    }
    const shards = Array.from({ length: SHARDS }, (_, id) => ({
      id,
      chunks: this.chunksOf(id),
      replicas: this.replicasOf(id),
    }));
    return encode(ClusterViewSchema, {
      party: this.party,
      version: zookeeperAway ? 6n : BigInt(this.behaviour.version ?? 7),
      webCoordinators: this.behaviour.coordinators ?? [],
      otherWebCoordinators: this.behaviour.otherCoordinators ?? [],
      zookeeperAway,
      serving: {
        generation: BigInt(3 + this.party),
        snapshotDigest: hexToBytes(digest),
        baseEpoch: this.epoch(0, digest),
        head: window[window.length - 1],
        headSince: this.behaviour.headSince ?? 0n,
        shards,
        window,
      },
      servesBlocks: this.behaviour.servesBlocks ?? false,
      maxCodeBytes: this.behaviour.maxCodeBytes ?? 0,
      chainId: this.behaviour.chainId ?? 1n,
      ...(this.behaviour.fork && { fork: { name: this.behaviour.fork } }),
      clusterId: `${this.party}`.repeat(32),
    });
  }

  private epoch(number: number, digest: string) {
    const { block } = this.state;
    return {
      epoch: BigInt(number),
      blockNumber: BigInt(block.number + number),
      blockHash: hexToBytes(keccak(this.state.headers[number])),
      stateRoot: hexToBytes(block.stateRoot),
      digest: hexToBytes(digest),
      overflow: number === 0 ? new Uint8Array(32) : sha256(this.overflow),
    };
  }

  private chunksOf(shard: number) {
    return this.state.tables.flatMap(({ name, ways, rowsPerWay }) => {
      const chunks = rowsPerWay / CHUNK_ROWS;
      const count = shard === 0 ? 1 : chunks - 1;
      return count === 0 ? [] : ways.map((_, way) => ({ table: name, way, ranges: [{ first: shard, count }] }));
    });
  }

  private replicasOf(shard: number) {
    return this.nodes.slice(2 * shard, 2 * shard + (this.behaviour.replicas ?? 2)).map((webEndpoint, i) => ({
      nodeId: `node-${i}`,
      endpoint: `10.${this.party}.${shard}.${i}:7101`,
      ready: true,
      folds: `node ${2 * shard + i}` !== this.behaviour.withoutFolds,
      webEndpoint,
    }));
  }
}

function xorRow(sum: BigInt64Array, words: BigInt64Array, row: number): void {
  for (let i = 0, at = row * sum.length; i < sum.length; i++) {
    sum[i] ^= words[at + i];
  }
}

function encode<Schema extends DescMessage>(schema: Schema, fields: MessageInitShape<Schema>): Uint8Array {
  return toBinary(schema, create(schema, fields));
}
