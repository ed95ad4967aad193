import type { EVMResult, EVMRunCallOpts, Log } from '@ethereumjs/evm';
import { type Address, hexToBytes } from '@ethereumjs/util';
import { word } from '../rpc/parameters.js';
import type { Frame } from './frame.js';

/** The address that stands for ether (ERC-7528), and the topic of ERC-20's Transfer. */
const ETHER = new Uint8Array(20).fill(0xee);
const TRANSFER = hexToBytes('0xddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef');

const CALLCODE = 0xf2;
const SELFDESTRUCT = 0xff;

/** Adds a synthetic log for each successful ether transfer, for eth_simulateV1's `traceTransfers`. */
export class TransferLogs {
  private lastOpcode = 0;

  readonly watch = ({ opCode, stack, env, interpreter }: Frame): void => {
    this.lastOpcode = opCode;
    if (opCode === SELFDESTRUCT && stack.length > 0 && env.contract.balance > 0n) {
      interpreter._result.logs.push(logOf(env.address, BigInt.asUintN(160, stack.peek()[0]), env.contract.balance));
    }
  };

  readonly around = async (call: EVMRunCallOpts, run: () => Promise<EVMResult>): Promise<EVMResult> => {
    const { caller, to, value = 0n, delegatecall = false } = call.message ?? call;
    const transfers = value > 0n && !delegatecall && this.lastOpcode !== CALLCODE;
    const result = await run();
    const { execResult, createdAddress } = result;
    if (transfers && execResult.exceptionError === undefined) {
      execResult.logs = [logOf(caller!, BigInt((to ?? createdAddress!).toString()), value), ...(execResult.logs ?? [])];
    }
    return result;
  };
}

/** Whether this is a synthetic log from `traceTransfers`, which receipts must not include. */
export function isTransferLog([address]: Log): boolean {
  return address === ETHER;
}

function logOf(from: Address, to: bigint, value: bigint): Log {
  const [sender, recipient, amount] = [BigInt(from.toString()), to, value].map((one) => hexToBytes(word(one)));
  return [ETHER, [TRANSFER, sender, recipient], amount];
}
