import type { Block } from '../../read/account.js';
import { EMPTY_ROOT, NO_CODE } from '../../trie/account.js';
import type { CallState, Evm, EvmMethod } from '../evm/evm.js';
import type { AccountLeaf, Found, Leaf } from '../evm/leaves.js';
import type { NamedBlocks } from '../head/named-blocks.js';
import { isCode } from '../state/leaf.js';
import type { Reading } from '../state/reading.js';
import type { Value } from '../state/state-cache.js';

/** BLOCKHASH reaches back so far. */
const MAX_ANCESTORS = 256;

/** Has the EVM run a call, and reads from the parties what it lacks. */
export class EvmCalls {
  constructor(
    private readonly evm: Pick<Evm, 'answer'>,
    private readonly names: NamedBlocks,
  ) {}

  async answer(method: EvmMethod, parameters: readonly unknown[], block: Block, reading: Reading): Promise<unknown> {
    const header = await this.names.header(block);
    const ancestors = this.names.chain.knownFrom(header.hash, MAX_ANCESTORS).map(({ parentHash }) => parentHash);
    return this.evm.answer(method, parameters, { header, ancestors }, await callState(reading));
  }
}

/** With all that it read last time, a call mostly runs once. The EVM mostly has the code still. */
async function callState(reading: Reading): Promise<CallState> {
  const { remembered } = reading;
  // What the call will probably need, and has not got.
  const likely = new Set(remembered.length > 0 ? remembered : reading.named);
  const read = async (needs: readonly Leaf[], guesses: readonly Leaf[]): Promise<Found> => {
    const found = await reading.read(needs, guesses);
    found.forEach((_, leaf) => likely.delete(leaf));
    return foundOf(found);
  };
  return {
    first: await read(
      remembered.filter((leaf) => !isCode(leaf)),
      remembered.length > 0 ? [] : [...likely],
    ),
    read: (lacks) => read(lacks.slice(0, 1), [...lacks, ...likely]),
    done: (all) => reading.done(all),
  };
}

function foundOf(values: ReadonlyMap<Leaf, Value>): Found {
  const isEmpty = ({ nonce, balance, storageHash, codeHash }: AccountLeaf): boolean =>
    nonce === '0x0' && balance === '0x0' && codeHash === `0x${NO_CODE}` && storageHash === `0x${EMPTY_ROOT}`;
  return Object.fromEntries(
    [...values].map(([leaf, value]) => [leaf, typeof value !== 'string' && isEmpty(value) ? null : value]),
  );
}
