import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { hexToBytes } from '@noble/hashes/utils.js';
import { misbehaves } from '../failure.js';
import { PlainRequestSchema, PlainResponseSchema } from '../generated/morphogen/v1/plain_read_pb.js';
import { type EpochName, markOf } from './messages.js';
import type { Nodes } from './nodes.js';
import type { Table } from '../view/manifest.js';

/** The time that one of three replicas gets for a lookup. */
const DEADLINE_MILLIS = 10_000;
const MAX_KEYS = 1024;
const MAX_ROW_BYTES = 3 << 20;
/** What an item takes of a row beside its content, at least. */
const ITEM_BYTES = 10;

/** A key in hex, and the ways in which a node is to look for it. */
export interface KeyInWays {
  readonly key: string;
  readonly ways: readonly number[];
}

export function keysPerPlainRead({ seeds, schema }: Table): number {
  return Math.min(MAX_KEYS, Math.floor(MAX_ROW_BYTES / (seeds.ways.length * schema.rowBytes)));
}

/** Asks one node for the items under keys, which it sees (docs/protocol/lookups.md, "Plain reads"). */
export async function readPlain(
  nodes: Nodes,
  node: string,
  { party, at }: { readonly party: number; readonly at: EpochName },
  { name, schema }: Table,
  keys: readonly KeyInWays[],
): Promise<Uint8Array[][]> {
  const answer = await nodes.callOnce(node, 'ReadPlain', request(at, name, keys), DEADLINE_MILLIS, (message) =>
    fromBinary(PlainResponseSchema, message).keys.map(({ items }) => items),
  );
  const fits = (items: readonly Uint8Array[], i: number) =>
    items.reduce((bytes, item) => bytes + ITEM_BYTES + item.length, 0) <= keys[i].ways.length * schema.rowBytes;
  if (answer.length !== keys.length || !answer.every(fits)) {
    throw misbehaves(party, `${node} has answered a plain read for other keys, or with more than their rows hold`);
  }
  return answer;
}

function request(at: EpochName, table: string, keys: readonly KeyInWays[]): Uint8Array {
  const entries = keys.map(({ key, ways }, i) => {
    const shared = sharedBytes(keys[i - 1]?.key ?? '', key);
    return {
      shared,
      suffix: hexToBytes(key.slice(2 * shared)),
      ways: ways.reduce((bits, way) => bits | (1 << way), 0),
    };
  });
  const epoch = { generation: BigInt(at.generation), epoch: BigInt(at.epoch), epochMark: markOf(at) };
  return toBinary(PlainRequestSchema, create(PlainRequestSchema, { ...epoch, table, keys: entries }));
}

function sharedBytes(one: string, other: string): number {
  let digits = 0;
  while (digits < one.length && one[digits] === other[digits]) {
    digits++;
  }
  return digits >> 1;
}
