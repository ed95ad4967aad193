// A call is deterministic: while it finds the values that it found before, it reads the same leaf next. So a warm-up can
// follow an earlier run's trace instead of executing, and the parties see the same reads in the same rounds.
import { KECCAK256_NULL_S, KECCAK256_RLP_S } from '@ethereumjs/util';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import type { Hex } from '../../hex.js';
import type { Frame } from './frame.js';
import type { Leaf, Value } from './leaves.js';

/** The leaves of a call that ran to its end, in the order of their first reads, with `fingerprintOf` their values. */
export type Trace = ReadonlyMap<Leaf, string>;

/** The traces of each public contract's warm-up, as a text that only the EVM reads. */
export type EncodedTraces = Record<Hex, string>;

/** The opcodes from BLOCKHASH on that read the block, or the contract's own balance. */
export const BLOCK_OPCODES: readonly number[] = Array.from({ length: 16 }, (_, i) => 0x40 + i);

const BALANCE = 0x31;
const CREATE = 0xf0;
const CALL = 0xf1;
const CALLCODE = 0xf2;
const CREATE2 = 0xf5;
const SELFDESTRUCT = 0xff;
const VOLATILE_OPCODES = new Set([...BLOCK_OPCODES, BALANCE, CREATE, CREATE2, SELFDESTRUCT]);

const CHECKSUM_DIGITS = 16;

/** Whether an instruction depends on what a trace omits: the block, a balance or a nonce. */
export function isVolatile({ opCode, stack }: Frame): boolean {
  const sendsValue = (opCode === CALL || opCode === CALLCODE) && stack.length >= 3 && stack.peek(3)[2] !== 0n;
  return sendsValue || VOLATILE_OPCODES.has(opCode);
}

/** Returns all that a call can learn of a value without a volatile instruction. A code's hash stands in its account. */
export function fingerprintOf(value: Value | Uint8Array): string {
  if (typeof value === 'bigint') {
    return value.toString(36);
  }
  if (value === null || value instanceof Uint8Array) {
    return '';
  }
  const { nonce, balance, storageHash, codeHash } = value;
  const isEmpty = codeHash === KECCAK256_NULL_S && BigInt(nonce) + BigInt(balance) === 0n;
  return `${Number(isEmpty)}${Number(storageHash === KECCAK256_RLP_S)}${BigInt(codeHash).toString(36)}`;
}

/**
 * Encodes the traces of a contract's calls tightly, since a browser's storage is small. The text has a checksum, the
 * distinct steps, and each trace as indexes of steps.
 *
 * @param rules all else on which the traces depend
 */
export function encodeTraces(contract: Hex, traces: readonly (Trace | undefined)[], rules: string): string {
  const shortened = (leaf: Leaf): string => leaf.replace(contract, '@').replace('0'.repeat(60), '~');
  const calls = traces.map((trace) => [...(trace ?? [])].map(([leaf, value]) => `${shortened(leaf)}=${value}`));
  const steps = [...new Set(calls.flat())];
  const body = [steps, ...calls.map((call) => call.map((step) => steps.indexOf(step)))].join(';');
  return checksumOf(contract, body, rules) + body;
}

/** Returns no traces if the text is damaged, or was made for another contract or under other rules. */
export function decodeTraces(contract: Hex, text: string, rules: string): (Trace | undefined)[] {
  const body = text.slice(CHECKSUM_DIGITS);
  if (body === '' || !text.startsWith(checksumOf(contract, body, rules))) {
    return [];
  }
  const [table, ...calls] = body.replaceAll('@', contract).replaceAll('~', '0'.repeat(60)).split(';');
  const steps = table.split(',').map((step) => step.split('=') as [Leaf, string]);
  return calls.map((call) => (call === '' ? undefined : new Map(call.split(',').map((at) => steps[Number(at)]))));
}

function checksumOf(contract: Hex, body: string, rules: string): string {
  return bytesToHex(sha256(utf8ToBytes(`${rules} ${contract} ${body}`))).slice(0, CHECKSUM_DIGITS);
}
