import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { concatBytes, hexToBytes } from '@noble/hashes/utils.js';
import { type MorphogenError, reported } from '../failure.js';
import { WatchViewRequestSchema } from '../generated/morphogen/v1/cluster_view_pb.js';
import {
  OverflowRequestSchema,
  OverflowResponseSchema,
  QueryAnswerSchema,
  QueryRequestSchema,
} from '../generated/morphogen/v1/query_pb.js';
import { FetchRequestSchema, FilePieceSchema } from '../generated/morphogen/v1/snapshot_pb.js';

/** Chunks `first` to `first + count - 1` of a way. */
export interface Span {
  readonly first: number;
  readonly count: number;
}

/** Names an epoch of one party's generation in a request. */
export interface EpochName {
  readonly generation: number;
  readonly epoch: number;
  /** The epoch's digest, in hex. */
  readonly digest: string;
}

/** In how many lanes or folds a way's keys lie. Plain keys have 0 of both. */
export interface BatchCode {
  readonly lanes: number;
  readonly folds: number;
}

export interface WayKeys extends Partial<BatchCode> {
  readonly way: number;
  readonly chunks: readonly Span[];
  readonly keys: readonly Uint8Array[];
}

export interface WayRows extends BatchCode {
  readonly way: number;
  readonly rows: Uint8Array;
}

/** Returns a QueryRequest without its id. */
export function query(at: EpochName, table: string, ways: readonly WayKeys[], deadlineMillis: number): Uint8Array {
  const request = create(QueryRequestSchema, {
    generation: BigInt(at.generation),
    epoch: BigInt(at.epoch),
    table,
    ways: ways.map((way) => ({ ...way, chunks: [...way.chunks], keys: [...way.keys] })),
    deadlineMillis,
    epochMark: markOf(at),
  });
  return toBinary(QueryRequestSchema, request);
}

/** Returns a query with its id. Messages may be joined, so the same bytes can go to another node under another id. */
export function withId(id: number, queryWithoutId: Uint8Array): Uint8Array {
  return concatBytes(toBinary(QueryRequestSchema, create(QueryRequestSchema, { queryId: BigInt(id) })), queryWithoutId);
}

export function watchRequest(): Uint8Array {
  return toBinary(WatchViewRequestSchema, create(WatchViewRequestSchema, { differences: true }));
}

export function cancelRequest(id: number): Uint8Array {
  return toBinary(QueryRequestSchema, create(QueryRequestSchema, { queryId: BigInt(id), cancel: true }));
}

export interface QueryAnswer {
  readonly id: number;
  readonly outcome: readonly WayRows[] | MorphogenError;
}

/** @param by the node's name for messages */
export function readAnswer(by: string, encoded: Uint8Array): QueryAnswer {
  const { queryId, outcome } = fromBinary(QueryAnswerSchema, encoded);
  const id = safeNumber(queryId);
  switch (outcome.case) {
    case 'rows':
      return { id, outcome: outcome.value.ways.map(({ way, rows, lanes, folds }) => ({ way, rows, lanes, folds })) };
    case 'failure':
      return { id, outcome: reported(by, outcome.value.reason, outcome.value.message, outcome.value.facts) };
    default:
      throw new RangeError('an answer has neither rows nor a failure');
  }
}

export function overflowRequest(at: EpochName): Uint8Array {
  const request = { generation: BigInt(at.generation), epoch: BigInt(at.epoch), epochMark: markOf(at) };
  return toBinary(OverflowRequestSchema, create(OverflowRequestSchema, request));
}

export function readOverflowEntries(response: Uint8Array): Uint8Array {
  return fromBinary(OverflowResponseSchema, response).entries;
}

/** @param snapshot the snapshot's digest, in hex */
export function fetchRequest(snapshot: string, file: string, offset: number): Uint8Array {
  const request = { snapshotDigest: hexToBytes(snapshot), file, offset: BigInt(offset) };
  return toBinary(FetchRequestSchema, create(FetchRequestSchema, request));
}

export interface FilePiece {
  readonly offset: number;
  readonly data: Uint8Array;
  readonly totalBytes: number;
}

export function readPiece(encoded: Uint8Array): FilePiece {
  const piece = fromBinary(FilePieceSchema, encoded);
  return { offset: safeNumber(piece.offset), data: piece.data, totalBytes: safeNumber(piece.totalBytes) };
}

/** Returns an unsigned 64-bit field as a number; throws if that would round it. */
export function safeNumber(field: bigint): number {
  if (field > Number.MAX_SAFE_INTEGER) {
    throw new RangeError('a number is too large');
  }
  return Number(field);
}

export function markOf(at: EpochName): Uint8Array {
  return hexToBytes(at.digest.slice(0, 32));
}
