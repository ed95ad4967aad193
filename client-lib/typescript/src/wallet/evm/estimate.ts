import { KECCAK256_NULL_S } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { CODE, ProviderError } from '../rpc/rpc-error.js';
import { quantity } from '../rpc/parameters.js';
import { errorOf, OUT_OF_GAS } from './failures.js';
import { GAS_CAP, type Machine, type Outcome } from './machine.js';
import { GAS_PER_BLOB } from './next-fees.js';
import { SpeculationStopped } from './reads.js';
import type { Message } from './request.js';
import { InvalidMessage, MAX_TRANSACTION_GAS } from './validation.js';

const TRANSFER_GAS = 21_000n;
const CALL_STIPEND = 2300n;
/** Relative tolerance of eth_estimateGas's binary search, in thousandths: it stops within 1.5%. */
const TOLERANCE = 15n;

/** The transaction itself fails. Any other error of an estimate means that its gas is unknown. */
export class FailingTransaction extends ProviderError {}

const min = (...values: bigint[]): bigint => values.reduce((one, other) => (one < other ? one : other));

/**
 * Answers eth_estimateGas by binary search for a gas limit at which the transaction succeeds. A transaction can need
 * more gas than it finally uses: refunds come only at the end, and every subcall withholds 1/64 of the gas (EIP-150).
 */
export async function estimate(machine: Machine, message: Message): Promise<Hex> {
  const most = maxGas(machine, message);
  let enough = min(most, GAS_CAP);
  const { to, data } = message;
  const codeHash = to && data === '0x' && (machine.state().loadAccount(to)?.codeHash ?? KECCAK256_NULL_S);
  const isTransfer = codeHash === KECCAK256_NULL_S;
  if (isTransfer) {
    const plain = await machine.run(message, TRANSFER_GAS).catch(unlessInvalid);
    if (plain !== undefined && plain.halt === undefined) {
      return quantity(plain.gasUsed);
    }
  }
  let ample = await runWithGas(machine, message, enough);
  if ((ample?.ranOutOfGas || (ample?.lackedGas && ample.halt !== undefined)) && most > enough) {
    // Only much new state needs more gas than a call has. Other failures are reported at the usual cap.
    const retried = await runWithGas(machine, message, most);
    const isMended = ample.halt !== undefined && (retried?.halt === undefined || !retried.lackedGas);
    if (retried !== undefined && (isMended || (ample.ranOutOfGas && !retried.ranOutOfGas))) {
      [ample, enough] = [retried, most];
    }
  }
  if (ample === undefined || ample.halt === OUT_OF_GAS) {
    throw new FailingTransaction(CODE.failed, `gas required exceeds allowance (${enough})`);
  }
  if (ample.halt !== undefined) {
    const error = errorOf(ample.halt, ample.returned);
    throw new FailingTransaction(error.code, error.message, error.data);
  }
  let tooLittle = ample.gasUsed - 1n;
  const probe = async (gas: bigint): Promise<void> => {
    const outcome = await runWithGas(machine, message, gas);
    [tooLittle, enough] = outcome !== undefined && outcome.halt === undefined ? [tooLittle, gas] : [gas, enough];
  };
  const likely = ((ample.peakGas + CALL_STIPEND) * 64n) / 63n;
  if (likely < enough) {
    await probe(likely);
  }
  while (tooLittle + 1n < enough && (enough - tooLittle) * 1000n >= enough * TOLERANCE) {
    // Bias the binary search downwards: most transactions need far less gas than the midpoint.
    await probe(min((tooLittle + enough) / 2n, tooLittle * 2n));
  }
  return quantity(enough);
}

function unlessInvalid(error: unknown): undefined {
  if (error instanceof InvalidMessage) {
    return undefined;
  }
  throw error;
}

/** Returns the highest gas limit that the request, the block, the fork and the sender's balance allow. */
function maxGas(machine: Machine, { from, gas = 0n, value, feeCap, blobHashes, blobFeeCap = 0n }: Message): bigint {
  const { environment } = machine;
  const limits = [machine.transactionGasCap, gas >= TRANSFER_GAS ? gas : environment.gasLimit];
  if (environment.has('osaka') && !environment.has('amsterdam')) {
    limits.push(MAX_TRANSACTION_GAS);
  }
  if (feeCap > 0n) {
    const funds = (machine.state().loadAccount(from)?.balance ?? 0n) - value;
    const forBlobs = BigInt(blobHashes?.length ?? 0) * GAS_PER_BLOB * blobFeeCap;
    if (funds <= forBlobs) {
      throw new FailingTransaction(
        CODE.failed,
        funds <= 0n ? 'insufficient funds for transfer' : 'insufficient funds for gas * price + value',
      );
    }
    limits.push((funds - forBlobs) / feeCap);
  }
  return min(...limits);
}

/** Executes the message with the gas limit `gas`. Returns undefined if `gas` is below the intrinsic gas. */
async function runWithGas(machine: Machine, message: Message, gas: bigint): Promise<Outcome | undefined> {
  const outcome = await machine.run(message, gas).catch((error: unknown) => {
    if (error instanceof InvalidMessage && !error.lacksGas) {
      throw new FailingTransaction(CODE.failed, `failed with ${gas} gas: ${error.message}`);
    }
    return unlessInvalid(error);
  });
  if (!machine.reads.isProven) {
    throw new SpeculationStopped();
  }
  return outcome;
}
