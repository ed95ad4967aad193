import type { Hex } from '../../hex.js';
import { invalid } from './rpc-error.js';

export type BlockTag = 'latest' | 'safe' | 'finalized';

/** How a caller names a block: by a tag, its number or its hash. */
export type BlockName = BlockTag | number | Hex;

/** Reads a tag, a number, a hash, or an object with one of these (EIP-1898). None, and `pending`, is the latest block. */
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

export function isHash(name: BlockName): name is Hex {
  return typeof name === 'string' && name.startsWith('0x');
}
