// Translates execution failures into geth's error codes and messages, which client libraries match on.
import { EVMError, type ExecResult } from '@ethereumjs/evm';
import { bytesToBigInt, bytesToHex } from '@ethereumjs/util';
import { CODE, failed, ProviderError } from '../rpc/rpc-error.js';

export const OUT_OF_GAS = 'out of gas';
export const REVERTED = 'execution reverted';

export const CAP_NOTE = ' (an inner call ran out of gas, which is capped at 50 million here)';

const HALTS: Readonly<Record<string, string>> = {
  revert: REVERTED,
  'code size to deposit exceeds maximum code size': 'max code size exceeded',
  'initcode exceeds max initcode size': 'max initcode size exceeded',
  'stack overflow': 'stack limit reached 1024 (1023)',
  'static state change': 'write protection',
  'create collision': 'contract address collision',
  'invalid bytecode deployed': 'invalid code: must not begin with 0xef',
  'insufficient balance': 'insufficient balance for transfer',
};

/** What Solidity's panic codes mean. */
const PANICS: Readonly<Record<string, string>> = {
  0x00: 'generic panic',
  0x01: 'assert(false)',
  0x11: 'arithmetic underflow or overflow',
  0x12: 'division or modulo by zero',
  0x21: 'enum overflow',
  0x22: 'invalid encoded storage byte array accessed',
  0x31: 'out-of-bounds array access; popping on an empty array',
  0x32: 'out-of-bounds access of an array or bytesN',
  0x41: 'out of memory',
  0x51: 'uninitialized function',
};

const RETURNDATACOPY = 0x3e;
const INVALID = 0xfe;
const WORD = 32;

/** Returns an exception that halts only the current call frame. It is cheap to create: EVMError has no stack trace. */
export function endOfFrame(why: EVMError['error']): Error {
  return new EVMError(why) as unknown as Error;
}

/** Returns geth's message for a revert or an exceptional halt; undefined on success. */
export function haltOf({ exceptionError, runState }: ExecResult): string | undefined {
  const error: string | undefined = exceptionError?.error;
  if (error === 'invalid opcode') {
    const opcode = runState?.code[runState.programCounter] ?? INVALID;
    return `invalid opcode: ${opcode === INVALID ? 'INVALID' : `opcode 0x${opcode.toString(16)} not defined`}`;
  }
  if (error?.startsWith('invalid JUMP')) {
    return 'invalid jump destination';
  }
  if (error === OUT_OF_GAS && runState?.interpreter._result.returnValue !== undefined) {
    return 'contract creation code storage out of gas';
  }
  if (error === OUT_OF_GAS && runState?.opCode === RETURNDATACOPY) {
    const [, offset, length] = runState.stack.peek(3);
    return offset + length > runState.returnBytes.length ? 'return data out of bounds' : error;
  }
  return error === undefined ? undefined : (HALTS[error] ?? error);
}

export function isOutOfGas({ exceptionError }: ExecResult): boolean {
  return exceptionError?.error.endsWith(OUT_OF_GAS) === true;
}

/**
 * Returns the JSON-RPC error for a call that reverted or halted exceptionally.
 *
 * @param hitsCap whether the gas cap is the likely cause, which a revert would hide
 */
export function errorOf(halt: string, returned: Uint8Array, hitsCap = false): ProviderError {
  if (halt !== REVERTED) {
    return failed(halt);
  }
  const reason = reasonOf(returned);
  const note = hitsCap ? CAP_NOTE : '';
  return new ProviderError(
    CODE.reverted,
    (reason === undefined ? halt : `${halt}: ${reason}`) + note,
    bytesToHex(returned),
  );
}

/** Decodes Solidity's `Error(string)` and `Panic(uint256)`. */
function reasonOf(returned: Uint8Array): string | undefined {
  const selector = bytesToHex(returned.subarray(0, 4));
  const encoded = returned.subarray(4);
  const wordAt = (at: number): bigint | undefined =>
    at + WORD <= encoded.length ? bytesToBigInt(encoded.subarray(at, at + WORD)) : undefined;
  const first = encoded.length % WORD === 0 ? wordAt(0) : undefined;
  if (first === undefined) {
    return undefined;
  }
  if (selector === '0x4e487b71') {
    return PANICS[`${first}`] ?? `unknown panic code: 0x${first.toString(16)}`;
  }
  const begin = Number(first) + WORD;
  const end = begin + Number(wordAt(Number(first)) ?? Infinity);
  const isText = selector === '0x08c379a0' && end <= encoded.length;
  return isText ? new TextDecoder().decode(encoded.subarray(begin, end)) : undefined;
}
