import type { Hex } from '../src/hex.js';
import { readHeader } from '../src/view/block-header.js';
import { type CallState, Evm } from '../src/wallet/evm/evm.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { isCode, slotOf } from '../src/wallet/state/leaf.js';
import { headerOf } from './party/state.js';

export const NO_ACCOUNTS: CallState = {
  first: {},
  read: async (lacks) =>
    Object.fromEntries(lacks.map((leaf) => [leaf, isCode(leaf) ? '0x' : slotOf(leaf) ? word(0n) : null])),
  done: () => {},
};

/** Answers eth_call on a chain without accounts, so that a call brings its contracts as overrides. */
export async function callOnEmptyChain(
  fork: 'osaka' | 'amsterdam',
  call: object,
  overrides: object = {},
  sendsCover = false,
): Promise<Hex> {
  const zero = '00'.repeat(32);
  const header = readHeader(`0x${headerOf(zero, zero, 5, 1_800_000_000, fork === 'amsterdam' ? 2 : 0)}`)!;
  const evm = new Evm({ chainId: 1, now: () => 0, sendsCover });
  return (await evm.answer('eth_call', [call, 'latest', overrides], { header, ancestors: [] }, NO_ACCOUNTS)) as Hex;
}
