import type { Hex } from '../../hex.js';
import { invalid } from './rpc-error.js';

export type BlockTag = 'latest' | 'safe' | 'finalized';

/** A JSON-RPC block parameter: a tag, a number or a hash. */
export type BlockName = BlockTag | number | Hex;

/** Parses a block tag, number, hash or EIP-1898 object. An absent parameter and `pending` both mean `latest`. */
export function blockNameOf(block: unknown): BlockName {
  const fields = block as { blockHash?: unknown; blockNumber?: unknown } | null | undefined;
  const name = fields?.blockHash ?? fields?.blockNumber ?? block ?? 'latest';
  if (name === 'latest' || name === 'pending') {
    return 'latest';
  }
  if (name === 'safe' || name === 'finalized') {
    return name;
  }
  if (name === 'earliest') {
    return 0;
  }
  if (typeof name !== 'string' || !/^0x([0-9a-f]{1,15}|[0-9a-f]{64})$/i.test(name)) {
    throw invalid("A block must be a hex number, a hash, 'latest', 'safe' or 'finalized'.");
  }
  return name.length === 66 ? (name.toLowerCase() as Hex) : Number(name);
}

export function isPending(block: unknown): boolean {
  return ((block as { blockNumber?: unknown } | null | undefined)?.blockNumber ?? block) === 'pending';
}

export function isHash(name: BlockName): name is Hex {
  return typeof name === 'string' && name.startsWith('0x');
}
