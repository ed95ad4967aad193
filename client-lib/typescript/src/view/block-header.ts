import type { Hex } from '../hex.js';
import { keccak } from '../trie/keccak.js';
import { contentOf, readList, require } from '../trie/rlp.js';

/** The fields of a header in the order of its RLP, by their names in JSON-RPC. Each fork has appended its own. */
export const HEADER_FIELDS = [
  'parentHash',
  'sha3Uncles',
  'miner',
  'stateRoot',
  'transactionsRoot',
  'receiptsRoot',
  'logsBloom',
  'difficulty',
  'number',
  'gasLimit',
  'gasUsed',
  'timestamp',
  'extraData',
  'mixHash',
  'nonce',
  'baseFeePerGas',
  'withdrawalsRoot',
  'blobGasUsed',
  'excessBlobGas',
  'parentBeaconBlockRoot',
  'requestsHash',
  'blockAccessListHash',
  'slotNumber',
] as const;

/** The fields that are quantities; the others are bytes. */
export const HEADER_NUMBERS: ReadonlySet<string> = new Set([
  'difficulty',
  'number',
  'gasLimit',
  'gasUsed',
  'timestamp',
  'baseFeePerGas',
  'blobGasUsed',
  'excessBlobGas',
  'slotNumber',
]);

const FRONTIER_FIELDS = 15;
const MAX_DIGITS = 32 << 10;

/** A block's header. */
export interface BlockHeader {
  readonly hash: Hex;
  readonly number: number;
  readonly parentHash: Hex;
  readonly stateRoot: Hex;
  /** In seconds since 1970. */
  readonly timestamp: number;
  /** What is hashed. */
  readonly rlp: Hex;
  /** The fields that this release knows, as JSON-RPC writes them. */
  readonly fields: Readonly<Partial<Record<(typeof HEADER_FIELDS)[number], Hex>>>;
  /** How many fields it has, unknown ones included. */
  readonly fieldCount: number;
}

/** Reads a header of any fork; nothing if the bytes are none. */
export function readHeader(rlp: Hex): BlockHeader | undefined {
  try {
    require(rlp.length <= MAX_DIGITS, 'too long');
    const items = readList(rlp.slice(2)).map(contentOf);
    require(items.length >= FRONTIER_FIELDS, 'too few fields');
    const fields: Record<string, Hex> = {};
    for (const [i, name] of HEADER_FIELDS.slice(0, items.length).entries()) {
      fields[name] = `0x${HEADER_NUMBERS.has(name) ? items[i].replace(/^0+/, '') || '0' : items[i]}`;
    }
    return {
      hash: `0x${keccak(rlp.slice(2))}`,
      number: Number(fields.number),
      parentHash: fields.parentHash,
      stateRoot: fields.stateRoot,
      timestamp: Number(fields.timestamp),
      rlp,
      fields,
      fieldCount: items.length,
    };
  } catch {
    return undefined;
  }
}
