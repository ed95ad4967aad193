import { bytesToHex } from '@ethereumjs/util';
import { type BlockHeader, HEADER_FIELDS, HEADER_NUMBERS, readHeader } from '../../view/block-header.js';
import { type Fields, isAbsent } from '../rpc/parameters.js';
import { type Json, Scalar, Struct } from './rlp-shape.js';

const SHAPE = new Struct(
  HEADER_FIELDS,
  Object.fromEntries(HEADER_FIELDS.map((name) => [name, HEADER_NUMBERS.has(name) ? Scalar.NUMBER : Scalar.BYTES])),
);

/** Converts between a header and its JSON. */
export const HeaderJson = {
  /** Returns the fields that this release knows, and the hash. */
  of: ({ fields, hash }: BlockHeader): Json => ({ ...fields, hash }),

  /** Returns a numeric field; nothing if the header's fork lacks it. */
  number: ({ fields }: BlockHeader, name: (typeof HEADER_FIELDS)[number]): bigint | undefined =>
    fields[name] === undefined ? undefined : BigInt(fields[name]),

  /** Returns the base fee, which was 0 before London. */
  baseFee: ({ fields }: BlockHeader): bigint => BigInt(fields.baseFeePerGas ?? 0),

  /** Encodes the header of a block that a node has sent. Its hash is computed, whatever the node says. */
  parse: (block: unknown): BlockHeader | undefined => {
    try {
      const end = HEADER_FIELDS.findIndex((name) => isAbsent((block as Fields)[name]));
      return readHeader(bytesToHex((end < 0 ? SHAPE : SHAPE.first(end)).encode(block)));
    } catch {
      return undefined;
    }
  },
};
