import { type StatedChain, statedBy } from './stated-chain.js';
import { fromBinary } from '@bufbuild/protobuf';
import { bytesToHex } from '@noble/hashes/utils.js';
import { misbehaves } from '../failure.js';
import * as wire from '../generated/morphogen/v1/cluster_view_pb.js';
import { safeNumber, type Span } from '../transport/messages.js';

/** A block and the state after it; hashes in hex, without 0x. */
export interface BlockInfo {
  readonly number: number;
  readonly hash: string;
  readonly stateRoot: string;
}

/** The state of a generation after one block. Equal digests mean equal tables. */
export interface Epoch {
  readonly number: number;
  readonly digest: string;
  readonly block: BlockInfo;
  /** SHA-256 of the keys without a row; zeros if there are none. */
  readonly overflow: string;
}

/** Chunks of one way that a shard holds; adjacent ones are joined, as queries name them. */
export interface HeldWay {
  readonly table: string;
  readonly way: number;
  readonly spans: readonly Span[];
}

export interface Replica {
  /** host:port for gRPC. */
  readonly endpoint: string;
  /** host:port for WebSockets; empty if the node has none. */
  readonly web: string;
  readonly isReady: boolean;
  readonly hasFolds: boolean;
}

export interface Shard {
  readonly id: number;
  readonly ways: readonly HeldWay[];
  readonly replicas: readonly Replica[];
}

/** A generation that a party answers. */
export interface Generation {
  readonly number: number;
  /** Digest of the snapshot with which it began. */
  readonly snapshot: string;
  readonly base: Epoch;
  /** The epochs that can be looked up, oldest first. */
  readonly window: readonly Epoch[];
  /** When its newest epoch came, in seconds since 1970, as the party says. */
  readonly headSince: number;
  readonly shards: readonly Shard[];
  /** Digests of the change lists that the party states, by the hash of their block. */
  readonly changeLists: ReadonlyMap<string, string>;
}

/** What a party says that it answers, and where. */
export interface PartyView {
  readonly party: number;
  readonly version: bigint;
  readonly cluster: string;
  /** Why it serves nothing; empty if it gives no reason. */
  readonly paused: string;
  /** Length of the longest code on the chain, as the party states it; 0 if it does not. */
  readonly maxCodeBytes: number;
  readonly chainId?: number | undefined;
  readonly chain: StatedChain;
  /** host:port of its coordinators, for WebSockets. */
  readonly coordinators?: readonly string[];
  /** The same of the other party, as this one states them. */
  readonly otherCoordinators?: readonly string[];
  /** Whether the sender says that another coordinator may have a newer view. */
  readonly isZooKeeperAway?: boolean;
  /** Newest first. */
  readonly generations: readonly Generation[];
}

/** The most coordinators in a party's name, and in its view. */
export const MAX_HOSTS = 8;
const MOST_EPOCHS = 4096;
const MOST_EARLIER = 16;
const MOST_SHARDS = 1 << 16;
const MOST_REPLICAS = 64;
const MOST_SPANS = 1024;

/**
 * Reads a party's cluster view; fails with PARTY_MISBEHAVES if it is another party's or impossible.
 *
 * @param previous the last view of the same watch, whose epochs this one may keep
 */
export function readView(party: number, encoded: Uint8Array, previous?: PartyView): PartyView {
  try {
    const view = fromBinary(wire.ClusterViewSchema, encoded);
    require(view.party === party, `it speaks for party ${view.party}`);
    const { serving, earlier } = view;
    require(earlier.length <= (serving === undefined ? 0 : MOST_EARLIER), 'it has too many earlier generations');
    return {
      party,
      version: view.version,
      cluster: view.clusterId,
      paused: view.paused.slice(0, 1000).replace(/[^ -~]/g, ' '),
      maxCodeBytes: view.maxCodeBytes,
      chainId: view.chainId > 0 && view.chainId <= Number.MAX_SAFE_INTEGER ? Number(view.chainId) : undefined,
      chain: statedBy(view),
      coordinators: view.webCoordinators.slice(0, MAX_HOSTS).filter(Boolean).map(endpointOf),
      // They are only compared, and the other party must not be able to make this view invalid.
      otherCoordinators: view.otherWebCoordinators.slice(0, MAX_HOSTS),
      isZooKeeperAway: view.zookeeperAway,
      generations: serving === undefined ? [] : [serving, ...earlier].map((served) => readGeneration(served, previous)),
    };
  } catch (error) {
    throw misbehaves(party, `its cluster view is invalid: ${(error as Error).message}`);
  }
}

function readGeneration(served: wire.ServedGeneration, previous: PartyView | undefined): Generation {
  const [number, headSince] = [safeNumber(served.generation), Number(served.headSince)];
  const [base, head] = [served.baseEpoch, served.head].map(readEpoch);
  const before = previous?.generations.find((known) => known.number === number);
  const from = Number(served.keptFrom);
  const kept = before?.window.filter((epoch) => epoch.number >= from && epoch.number < from + served.keptEpochs) ?? [];
  require(kept.length === served.keptEpochs, 'its window keeps epochs that were not sent');
  const window = [...kept, ...served.window.map(readEpoch)];
  require(window.length > 0 && window.length <= MOST_EPOCHS, 'its window has no epochs, or too many');
  const oldest = window[0];
  require(oldest.number >= base.number, 'its window begins before the base epoch');
  require(oldest.number > base.number || isSame(oldest, base), 'its window begins with another base epoch');
  for (const [i, epoch] of window.entries()) {
    const follows = epoch.number === oldest.number + i && epoch.block.number - epoch.number === baseBlock(base);
    require(follows, 'its window has gaps');
  }
  require(isSame(window[window.length - 1], head), 'its window does not end with the head');
  const shards = served.shards.map(readShard);
  require(shards.length <= MOST_SHARDS, 'it has too many shards');
  require(new Set(shards.map((shard) => shard.id)).size === shards.length, 'a shard appears twice');
  // Digests that do not fit the window cost lookups, and do not make the view invalid.
  const listed = served.changeLists.length === served.window.length ? served.changeLists : [];
  const digests = [
    ...kept.map(({ block }) => before?.changeLists.get(block.hash)),
    ...listed.map((digest) => digest.length === 32 && bytesToHex(digest)),
  ];
  const changeLists = new Map(
    digests.flatMap((digest, i) => (digest ? [[window[i].block.hash, digest] as const] : [])),
  );
  return { number, snapshot: hash(served.snapshotDigest), base, window, headSince, shards, changeLists };
}

/** Returns whether two epochs are equal in everything. */
export function isSame(one: Epoch, other: Epoch): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

function baseBlock(base: Epoch): number {
  return base.block.number - base.number;
}

function readEpoch(binding: wire.EpochBinding | undefined): Epoch {
  require(binding !== undefined, 'an epoch is missing');
  return {
    number: safeNumber(binding.epoch),
    digest: hash(binding.digest),
    block: {
      number: safeNumber(binding.blockNumber),
      hash: hash(binding.blockHash),
      stateRoot: hash(binding.stateRoot),
    },
    overflow: hash(binding.overflow),
  };
}

function readShard(shard: wire.Shard): Shard {
  const ways = shard.chunks.map(readWay);
  const replicas = shard.replicas.map((replica) => ({
    endpoint: endpointOf(replica.endpoint),
    web: endpointOf(replica.webEndpoint),
    isReady: replica.ready,
    hasFolds: replica.folds,
  }));
  require(replicas.length <= MOST_REPLICAS, 'a shard has too many replicas');
  require(new Set(ways.map(({ table, way }) => `${table}/${way}`)).size === ways.length, 'a way appears twice');
  return { id: shard.id, ways, replicas };
}

function readWay(chunks: wire.WayChunks): HeldWay {
  const spans: Span[] = [];
  for (const { first, count } of chunks.ranges) {
    const last = spans.at(-1);
    const end = last === undefined ? 0 : last.first + last.count;
    require(count > 0 && first >= end, 'ranges of chunks are empty or out of order');
    if (last !== undefined && first === end) {
      spans[spans.length - 1] = { first: last.first, count: last.count + count };
    } else {
      spans.push({ first, count });
    }
  }
  require(spans.length > 0 && spans.length <= MOST_SPANS, 'a way has no ranges of chunks, or too many');
  return { table: nameOf(chunks.table), way: chunks.way, spans };
}

/** Returns a text that messages may contain. */
function nameOf(name: string): string {
  require(/^[!-~]{0,300}$/.test(name), 'a name is unprintable or over 300 characters');
  return name;
}

function endpointOf(text: string): string {
  const endpoint = nameOf(text);
  // The constructor throws if this is no address.
  return endpoint && new URL(`http://${endpoint}`) && endpoint;
}

function hash(bytes: Uint8Array): string {
  require(bytes.length === 32, 'a hash does not have 32 bytes');
  return bytesToHex(bytes);
}

function require(condition: boolean, otherwise: string): asserts condition {
  if (!condition) {
    throw new RangeError(otherwise);
  }
}
