import type { Hex } from '../../hex.js';
import { contains, type Range } from '../blocks/block-range.js';
import type { Json } from '../blocks/rlp-shape.js';
import { bytesOf, fieldsOf, hashOf, isAbsent, listOf, quantity, uint64Of } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';

const MAX_TOPICS = 4;

/** A log of a contract whose logs may come unverified from the upstream. */
export interface PublicLog {
  readonly number: number;
  readonly index: number;
  readonly blockHash: Hex;
  /** The log in geth's JSON format, stored as a string so that callers cannot mutate the cached value. */
  readonly json: string;
}

export function compareLogs(one: PublicLog, other: PublicLog): number {
  return one.number - other.number || one.index - other.index;
}

export function bytesOfLogs(logs: readonly PublicLog[]): number {
  return logs.reduce((sum, { json }) => sum + json.length, 0);
}

/**
 * Parses an eth_getLogs result. Throws unless all logs are well-formed, in order, and of this address and block range.
 */
export function publicLogsOf(sent: unknown, address: Hex, page: Range): PublicLog[] {
  try {
    check(Array.isArray(sent), 'they are not a list');
    const logs = (sent as unknown[]).map((one) => logOf(one, address));
    logs.forEach((log, i) => {
      check(contains(page, log.number), 'one is from another block');
      check(i === 0 || compareLogs(logs[i - 1], log) < 0, 'they are out of order');
    });
    return logs;
  } catch (error) {
    const why = error instanceof RangeError ? error.message : 'one is malformed';
    throw failed(`The upstream sent invalid logs: ${why}. Use another one.`);
  }
}

function logOf(sent: unknown, address: Hex): PublicLog {
  const fields = fieldsOf('log', sent);
  const number = (name: string): Hex => quantity(uint64Of(name, fields[name]));
  const topics = listOf('topics', fields.topics).map((topic) => hashOf('topic', topic));
  check(String(fields.address).toLowerCase() === address, 'one is from another contract');
  check(topics.length <= MAX_TOPICS && fields.removed !== true, 'one is malformed');
  return publicLogOf({
    address,
    topics,
    data: bytesOf('data', fields.data),
    blockHash: hashOf('blockHash', fields.blockHash),
    transactionHash: hashOf('transactionHash', fields.transactionHash),
    blockNumber: number('blockNumber'),
    transactionIndex: number('transactionIndex'),
    logIndex: number('logIndex'),
    // Not every execution client includes blockTimestamp in logs.
    blockTimestamp: isAbsent(fields.blockTimestamp) ? undefined : number('blockTimestamp'),
    removed: false,
  });
}

/** Wraps a well-formed log. */
export function publicLogOf(log: Json): PublicLog {
  const { blockNumber, logIndex, blockHash } = log;
  return { number: Number(blockNumber), index: Number(logIndex), blockHash, json: JSON.stringify(log) };
}

function check(condition: boolean, otherwise: string): void {
  if (!condition) {
    throw new RangeError(otherwise);
  }
}
