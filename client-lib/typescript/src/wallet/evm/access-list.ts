import {
  bigIntToBytes,
  bytesToHex,
  eoaCode7702AuthorizationListJSONItemToBytes,
  eoaCode7702RecoverAuthority,
  generateAddress,
  hexToBytes,
} from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { failed } from '../rpc/rpc-error.js';
import { quantity, word } from '../rpc/parameters.js';
import { gasOf } from './call.js';
import { CAP_NOTE, REVERTED } from './failures.js';
import type { Frame } from './frame.js';
import type { Machine } from './machine.js';
import { SpeculationStopped } from './reads.js';
import type { AccessList, Authorization, Message } from './request.js';
import { InvalidMessage } from './validation.js';

/** Maps each opcode that accesses an account to the stack position (1 is the top) of its address operand. */
const ADDRESS_DEPTHS: Readonly<Partial<Record<number, number>>> = {
  0x31: 1, // BALANCE
  0x3b: 1, // EXTCODESIZE
  0x3c: 1, // EXTCODECOPY
  0x3f: 1, // EXTCODEHASH
  0xff: 1, // SELFDESTRUCT
  0xf1: 2, // CALL
  0xf2: 2, // CALLCODE
  0xf4: 2, // DELEGATECALL
  0xfa: 2, // STATICCALL
};
const SLOAD = 0x54;
const SSTORE = 0x55;

/**
 * Answers eth_createAccessList. An access list changes gas costs, and so possibly the execution path, so the call is
 * repeated until the access list is stable.
 */
export async function createAccessList(
  machine: Machine,
  message: Message,
  chainId: number,
): Promise<{ accessList: AccessList; gasUsed: Hex; error?: string }> {
  const warm = alwaysWarm(machine, message, chainId);
  const accessed = new Map<Hex, Set<Hex>>();
  const slotsOf = (address: Hex): Set<Hex> => accessed.get(address) ?? accessed.set(address, new Set()).get(address)!;
  for (const { address, storageKeys } of message.accessList.filter((entry) => !warm.has(entry.address))) {
    accessed.set(address, new Set([...slotsOf(address), ...storageKeys]));
  }
  const watch = ({ opCode, stack, env: { address } }: Frame): void => {
    const isSlot = opCode === SLOAD || opCode === SSTORE;
    const depth = isSlot ? 1 : (ADDRESS_DEPTHS[opCode] ?? Infinity);
    if (depth > stack.length) {
      return;
    }
    const operand = stack.peek(depth)[depth - 1];
    const target: Hex = `0x${word(operand).slice(-40)}`;
    if (isSlot) {
      slotsOf(address.toString()).add(word(operand));
    } else if (!warm.has(target)) {
      slotsOf(target);
    }
  };
  for (let accessList = listOf(accessed); ; accessList = listOf(accessed)) {
    const { halt, gasUsed, ranOutOfGas } = await machine
      .run({ ...message, accessList }, gasOf(message, machine.transactionGasCap), {
        observe: (evm) => evm.precompiles.forEach((_, address) => warm.add(`0x${address}`)),
        watch,
      })
      .catch((error: unknown) => {
        throw error instanceof InvalidMessage ? failed(`failed to apply transaction: ${error.message}`) : error;
      });
    if (!machine.reads.isProven) {
      throw new SpeculationStopped();
    }
    if (JSON.stringify(accessList) === JSON.stringify(listOf(accessed))) {
      const note = halt === REVERTED && ranOutOfGas && message.gas === undefined ? CAP_NOTE : '';
      return { accessList, ...(halt !== undefined && { error: halt + note }), gasUsed: quantity(gasUsed) };
    }
  }
}

function listOf(accessed: ReadonlyMap<Hex, Set<Hex>>): AccessList {
  return [...accessed.keys()].sort().map((address) => ({ address, storageKeys: [...accessed.get(address)!].sort() }));
}

/** Returns the accounts that are warm without an access list entry: sender, recipient and EIP-7702 authorities. */
function alwaysWarm(machine: Machine, { from, to, nonce, authorizations = [] }: Message, chainId: number): Set<Hex> {
  const created = (): Hex =>
    bytesToHex(
      generateAddress(hexToBytes(from), bigIntToBytes(nonce ?? machine.state().loadAccount(from)?.nonce ?? 0n)),
    );
  const ofThisChain = authorizations.filter((one) => [0, chainId].includes(Number(one.chainId)));
  return new Set([from, to ?? created(), ...ofThisChain.flatMap(authorityOf)]);
}

function authorityOf(authorization: Authorization): Hex[] {
  try {
    return [eoaCode7702RecoverAuthority(eoaCode7702AuthorizationListJSONItemToBytes(authorization)).toString()];
  } catch {
    return [];
  }
}
