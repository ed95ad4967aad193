// Limits the CPU time of precompile calls, while keeping the standard failures for invalid input and out of gas.
import { EVMError, type ExecResult, type PrecompileInput } from '@ethereumjs/evm';
import { bytesToBigInt, setLengthRight } from '@ethereumjs/util';
import { MAX_PRECOMPILE_GAS, type Meter } from './meter.js';

type Precompile = (input: PrecompileInput) => ExecResult | Promise<ExecResult>;

/** Thrown if a precompile call costs more gas than this EVM allows for one precompile. */
export class PrecompileTooLong extends Error {}

/** CPU cost of one unit of precompile gas, in simple EVM instructions. */
const WORK_PER_GAS = 16;
const WORD_BYTES = 32;
const MODEXP = 0x05;
/** Maximum length of each MODEXP operand (EIP-7823). */
const MAX_MODEXP_BYTES = 1024n;
/** Bytes per input element of the pairing and MSM precompiles, by precompile address (EIP-197, EIP-2537). */
const ITEM_BYTES: Readonly<Partial<Record<number, number>>> = { 0x08: 192, 0x0c: 160, 0x0e: 288, 0x0f: 384 };

const { OUT_OF_GAS, REVERT } = EVMError.errorMessages;
const INVALID_INPUT = 'invalid input';
const MODEXP_TOO_LONG = `one or more of base/exponent/modulus length exceeded ${MAX_MODEXP_BYTES} bytes`;

/**
 * Wraps a precompile to limit its CPU time. A call that costs more than `meter.maxPrecompileGas` aborts the whole RPC
 * request. A call with too little gas or with invalid input fails only its own call frame, as usual.
 */
export function bounded(address: number, precompile: Precompile, meter: Meter): Precompile {
  const maxGas = meter.maxPrecompileGas;
  return async (input) => {
    const gasLimit = input.gasLimit < maxGas ? input.gasLimit : maxGas;
    const result = await precompile({ ...input, gasLimit });
    const error = result.exceptionError?.error;
    meter.instructions += error === OUT_OF_GAS ? 0 : WORK_PER_GAS * Number(result.executionGasUsed);
    if (error === undefined) {
      return result;
    }
    if (error !== OUT_OF_GAS) {
      // ethereumjs reports an invalid curve point as a revert, but precompiles never revert.
      return failure(input, error === REVERT ? INVALID_INPUT : error);
    }
    const price = await priceOf(precompile, input);
    if (price > input.gasLimit) {
      return failure(input, OUT_OF_GAS);
    }
    if (address === MODEXP && exceedsModexpLimit(input)) {
      return failure(input, MODEXP_TOO_LONG);
    }
    // A call that is too expensive to run should still fail normally on invalid input, so check the curve points one by
    // one. Skip the check if `maxGas` is below the default: even one point would then block the thread too long.
    if (
      price <= maxGas ||
      (maxGas === MAX_PRECOMPILE_GAS && (await probeForInvalidItem(address, precompile, input, meter)))
    ) {
      return failure(input, INVALID_INPUT);
    }
    throw new PrecompileTooLong();
  };
}

/** Returns the result of a failed precompile call, which consumes all its gas. */
function failure({ gasLimit }: PrecompileInput, why: string): ExecResult {
  const exceptionError = new EVMError(why as EVMError['error']);
  return { returnValue: new Uint8Array(), executionGasUsed: gasLimit, exceptionError };
}

/**
 * Returns a precompile call's gas cost without running the call. ethereumjs reports the cost only in a debug message.
 * Parsing the message avoids duplicating every fork's gas schedule.
 */
async function priceOf(precompile: Precompile, input: PrecompileInput): Promise<bigint> {
  const said: string[] = [];
  const hook = (line: string): number => said.push(line);
  await precompile({ ...input, gasLimit: 0n, _debug: hook as unknown as NonNullable<PrecompileInput['_debug']> });
  const price = /gasUsed=(\d+)/.exec(said.join('\n'));
  if (price === null) {
    throw new Error('a precompile reports no gas cost');
  }
  return BigInt(price[1]);
}

function exceedsModexpLimit({ common, data }: PrecompileInput): boolean {
  const lengths = [0, 1, 2].map((i) => data.subarray(i * WORD_BYTES, (i + 1) * WORD_BYTES));
  return (
    common.isActivatedEIP(7823) &&
    lengths.some((length) => bytesToBigInt(setLengthRight(length, WORD_BYTES)) > MAX_MODEXP_BYTES)
  );
}

/**
 * Returns whether the input of a pairing or MSM precompile is invalid. Runs the precompile on one input element at a
 * time, so that other requests can run in between.
 */
async function probeForInvalidItem(
  address: number,
  precompile: Precompile,
  input: PrecompileInput,
  meter: Meter,
): Promise<boolean> {
  const size = ITEM_BYTES[address];
  if (size === undefined) {
    return false;
  }
  if (input.data.length % size !== 0) {
    return true;
  }
  for (let at = 0; at < input.data.length; at += size) {
    await meter.pace();
    const item = await precompile({ ...input, data: input.data.subarray(at, at + size) });
    if (item.exceptionError !== undefined) {
      return true;
    }
    meter.instructions += Number(item.executionGasUsed);
  }
  return false;
}
