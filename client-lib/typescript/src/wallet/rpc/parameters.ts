// Parses and encodes JSON-RPC values. Errors never echo a value, which could reveal what the user looks up.
import type { Hex } from '../../hex.js';
import { invalid } from './rpc-error.js';

export type Fields = Readonly<Record<string, unknown>>;

/** The handler of one JSON-RPC method. The signal fires when the caller abandons the request. */
export type Method = (parameters: readonly unknown[], signal?: AbortSignal) => Promise<unknown>;

export function quantity(value: number | bigint): Hex {
  return `0x${value.toString(16)}`;
}

export function word(value: bigint): Hex {
  return `0x${value.toString(16).padStart(64, '0')}`;
}

export function isAbsent(value: unknown): value is null | undefined {
  return value === undefined || value === null;
}

/** Parses an optional parameter with `read`; returns undefined if the parameter is absent. */
export function optional<T>(what: string, value: unknown, read: (what: string, value: unknown) => T): T | undefined {
  return isAbsent(value) ? undefined : read(what, value);
}

export function numberOf(what: string, value: unknown): bigint {
  const isText = typeof value === 'string' && /^0x[0-9a-f]{1,64}$/i.test(value);
  if (!isText && !(Number.isSafeInteger(value) && (value as number) >= 0)) {
    throw invalid(`${what}: must be a hex number with 0x, of at most 32 bytes.`);
  }
  return BigInt(value as string | number);
}

export function uint64Of(what: string, value: unknown): bigint {
  const number = numberOf(what, value);
  if (number >= 1n << 64n) {
    throw invalid(`${what}: must be below 2^64.`);
  }
  return number;
}

/** Validates hex data, and returns it in lower case. */
export function bytesOf(what: string, value: unknown): Hex {
  if (typeof value !== 'string' || value.length % 2 !== 0 || !/^(0x[0-9a-f]*)?$/i.test(value)) {
    throw invalid(`${what}: must be 0x and two hex digits for each byte.`);
  }
  return `0x${value.slice(2).toLowerCase()}`;
}

function sized(what: string, value: unknown, bytes: number): Hex {
  if (typeof value !== 'string' || value.length !== 2 + 2 * bytes || !/^0x[0-9a-f]*$/i.test(value)) {
    throw invalid(`${what}: must be 0x and ${2 * bytes} hex digits.`);
  }
  return value.toLowerCase() as Hex;
}

export function addressOf(what: string, value: unknown): Hex {
  return sized(what, typeof value === 'string' && /^[0-9a-f]{40}$/i.test(value) ? `0x${value}` : value, 20);
}

export function hashOf(what: string, value: unknown): Hex {
  return sized(what, value, 32);
}

export function fieldsOf(what: string, value: unknown): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw invalid(`${what}: must be an object.`);
  }
  return value as Fields;
}

export function listOf(what: string, value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) {
    throw invalid(`${what}: must be a list.`);
  }
  return value;
}

export function requireAtMost(what: string, size: number, maxSize: number): void {
  if (size > maxSize) {
    throw invalid(`${what}: must be at most ${maxSize}.`);
  }
}

/** Parses a count or index, in hex or decimal, and clamps it to `limit`. */
export function countOf(what: string, value: unknown, limit: number): number {
  const isDecimal = typeof value === 'string' && /^[0-9]{1,15}$/.test(value);
  return Math.min(Number(isDecimal ? value : numberOf(what, value)), limit);
}

/** Parses a boolean parameter; false if absent. */
export function flagOf(value: unknown): boolean {
  return value === true || value === 'true' || (Number.isInteger(value) && value !== 0);
}
