import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { EMPTY_ROOT, NO_CODE } from '../../trie/account.js';
import type { BlobPrices } from '../blocks/blob-prices.js';
import type { CallState, Evm, EvmMethod } from '../evm/evm.js';
import { type AccountLeaf, type Found, LAST_WAVE, type Leaf, RECENT, WARM_UP_OF } from '../evm/leaves.js';
import type { ChainId } from '../head/chain-id.js';
import type { NamedBlocks } from '../head/named-blocks.js';
import { type Fields, quantity } from '../rpc/parameters.js';
import { isCode } from '../state/leaf.js';
import type { Reading } from '../state/reading.js';
import type { Value } from '../state/value.js';
import type { WarmUpRunner } from '../state/warm-up-runner.js';

/** Number of ancestor blocks that the BLOCKHASH opcode can access. */
const MAX_ANCESTORS = 256;

type Runner = Pick<Evm, 'answer' | 'warmUp'>;

/** Returns an EVM that is told the fork that the parties state, and that answers nothing while the chain is unknown. */
export function onStatedChain(evm: Runner, chainId: ChainId): Runner {
  return {
    async answer(method, parameters, block, state) {
      chainId.requireKnown();
      return evm.answer(method, parameters, { ...block, statedFork: chainId.statedFork() }, state);
    },
    warmUp: (contracts, block, read, traces) =>
      evm.warmUp(contracts, { ...block, statedFork: chainId.statedFork() }, read, traces),
  };
}

/** Runs eth_call and related methods in the local EVM, fetching the state that they read from the parties. */
export class EvmCalls implements WarmUpRunner {
  constructor(
    private readonly evm: Runner,
    private readonly names: NamedBlocks,
    private readonly blobPrices: BlobPrices,
  ) {}

  /** @param earlier the sender's own transactions that the block may lack */
  async answer(
    method: EvmMethod,
    parameters: readonly unknown[],
    block: Block,
    reading: Reading,
    earlier: readonly Fields[],
  ): Promise<unknown> {
    const header = await this.names.header(block);
    const ancestors = this.names.chain.cachedAncestry(header.hash, MAX_ANCESTORS).map(({ parentHash }) => parentHash);
    const blobs = this.blobPrices.forCalls(header);
    return this.evm.answer(
      method,
      parameters,
      { header, ancestors, blobs },
      { ...(await callState(reading)), earlier },
    );
  }

  /**
   * Runs views such as `balanceOf` on public contracts, to find the state to prefetch without PIR. The parties see
   * which state these calls read, so the calls must not depend on the user's activity. The EVM therefore gets no
   * ancestor headers: the user's activity determines which headers are cached.
   */
  async warmUp(...[contracts, block, read, traces]: Parameters<WarmUpRunner['warmUp']>): Promise<Record<Hex, Leaf[]>> {
    const header = await this.names.header(block);
    const ancestors = [header.parentHash];
    return this.evm.warmUp(contracts, { header, ancestors }, async (missing) => foundOf(await read(missing)), traces);
  }
}

/**
 * Prefetches the accounts and slots that the same call read last time, so that one execution usually suffices. Code is
 * left out, since the EVM usually has it cached.
 */
async function callState(reading: Reading): Promise<CallState> {
  const { remembered, signal } = reading;
  // Accounts and slots that the call will probably read, and that have not been passed to the EVM yet.
  const likely = new Set(remembered.length > 0 ? [] : reading.named);
  const encode = (found: ReadonlyMap<Leaf, Value>): Found => ({
    ...foundOf(found),
    ...warmUpsOf([...found.keys()], reading),
  });
  const read = async (needs: readonly Leaf[], guesses: readonly Leaf[]): Promise<Found> => {
    const found = await reading.read(needs, [...guesses, ...likely]);
    found.forEach((_, leaf) => likely.delete(leaf));
    return { ...encode(found), [LAST_WAVE]: quantity(reading.lastWave) };
  };
  const first = await read(
    remembered.filter((leaf) => !isCode(leaf)),
    [],
  );
  return {
    first: remembered.length > 0 ? first : { ...first, [RECENT]: null },
    read: async (missing, needed) =>
      missing[0] === RECENT ? { [RECENT]: encode(reading.recent()) } : read(missing.slice(0, needed), missing),
    done: (all) => reading.done(all),
    ...(signal && { signal }),
  };
}

/** Returns the prefetched state of each public contract whose account is in `leaves`, encoded for the EVM. */
function warmUpsOf(leaves: readonly Leaf[], reading: Reading): Found {
  return Object.fromEntries(
    leaves.flatMap((leaf) => {
      const values = reading.warmUpOf(leaf as Hex);
      return values === undefined ? [] : [[WARM_UP_OF + leaf, foundOf(values)]];
    }),
  );
}

function foundOf(values: ReadonlyMap<Leaf, Value>): Found {
  const isEmpty = ({ nonce, balance, storageHash, codeHash }: AccountLeaf): boolean =>
    nonce === '0x0' && balance === '0x0' && codeHash === `0x${NO_CODE}` && storageHash === `0x${EMPTY_ROOT}`;
  return Object.fromEntries(
    [...values].map(([leaf, value]) => [leaf, typeof value !== 'string' && isEmpty(value) ? null : value]),
  );
}
