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
  /** Returns the header in JSON-RPC form: all fields that this release knows, plus the block hash. */
  of: ({ fields, hash }: BlockHeader): Json => ({ ...fields, hash }),

  /** Returns a numeric header field; undefined if the block's fork does not have that field. */
  number: ({ fields }: BlockHeader, name: (typeof HEADER_FIELDS)[number]): bigint | undefined =>
    fields[name] === undefined ? undefined : BigInt(fields[name]),

  /** Returns the base fee, which was 0 before London. */
  baseFee: ({ fields }: BlockHeader): bigint => BigInt(fields.baseFeePerGas ?? 0),

  /** Rebuilds a header from a JSON-RPC block. The hash is recomputed, and the one in the JSON ignored. */
  parse: (block: unknown): BlockHeader | undefined => {
    try {
      const end = HEADER_FIELDS.findIndex((name) => isAbsent((block as Fields)[name]));
      return readHeader(bytesToHex((end < 0 ? SHAPE : SHAPE.first(end)).encode(block)));
    } catch {
      return undefined;
    }
  },
};
