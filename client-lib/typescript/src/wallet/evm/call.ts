import { bytesToHex } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { failed } from '../rpc/rpc-error.js';
import { errorOf } from './failures.js';
import { GAS_CAP, type Machine } from './machine.js';
import type { Message } from './request.js';
import { InvalidMessage } from './validation.js';

export function gasOf({ gas = GAS_CAP }: Message, cap: bigint): bigint {
  return gas < cap ? gas : cap;
}

/** Answers eth_call. */
export async function call(machine: Machine, message: Message): Promise<Hex> {
  const gas = gasOf(message, GAS_CAP);
  const { halt, returned, ranOutOfGas } = await machine.run(message, gas, { isCall: true }).catch((error: unknown) => {
    throw error instanceof InvalidMessage ? failed(`err: ${error.message} (supplied gas ${gas})`) : error;
  });
  if (halt !== undefined) {
    throw errorOf(halt, returned, ranOutOfGas && gas !== message.gas);
  }
  return bytesToHex(returned);
}
