import type { Hex } from '../../hex.js';
import type { Account, Block, Slot } from '../../read/account.js';
import type { EvmMethod } from '../evm/evm.js';
import { type AccountLeaf, CODE_OF, type Leaf } from '../evm/leaves.js';
import { requireFresh } from '../head/chosen-block.js';
import type { NamedBlocks } from '../head/named-blocks.js';
import type { Mempool } from '../history/mempool.js';
import { blockNameOf, isPending } from '../rpc/block-name.js';
import { addressOf, type Fields, type Method, optional, quantity, requireAtMost } from '../rpc/parameters.js';
import { ProviderError } from '../rpc/rpc-error.js';
import type { Opener } from '../state/private-state.js';
import type { Reading } from '../state/reading.js';
import { isBlockUnavailable } from '../state/wave-stream.js';
import { accountMethods, type Slots } from './account-methods.js';
import type { EvmCalls } from './evm-calls.js';

const MAX_SLOTS = 1024;

function slotLeaves(wanted: readonly Slots[]): Leaf[] {
  const leaves = wanted.flatMap(({ address, slots }) => slots.map((slot) => address + slot));
  requireAtMost('slots', leaves.length, MAX_SLOTS);
  return leaves;
}

/** Returns whether a request is to see those of its sender's own transactions that `latest` lacks. */
function followsOwnTransactions(method: EvmMethod, block: unknown): boolean {
  return method === 'eth_estimateGas'
    ? blockNameOf(block) === 'latest'
    : method !== 'eth_simulateV1' && isPending(block);
}

/** Returns the JSON-RPC methods that read state, which comes only from the parties. */
export function stateMethods(
  names: NamedBlocks,
  state: Opener,
  calls: EvmCalls,
  mempool: Mempool,
): Record<string, Method> {
  // Runs a state read at the requested block. If the parties stop serving the block, as after a reorg, a read at
  // "latest" is retried at the new head. Retries depend only on the chain, so a retry does not tell the parties what
  // the wallet reads.
  const at = async <T>(given: unknown, reading: Reading, use: (block: Block) => Promise<T>): Promise<T> => {
    const name = blockNameOf(given);
    const namesLatest = name === 'latest';
    try {
      for (let attempt = 1; ; attempt++) {
        const chosen = await names.withState(name);
        try {
          await reading.begin(chosen.block, namesLatest);
          const result = await use(chosen.block);
          requireFresh(chosen);
          return result;
        } catch (error) {
          // An error such as a revert depends on the block's state, so errors need the staleness check too.
          if (error instanceof ProviderError) {
            requireFresh(chosen);
          }
          if (!isBlockUnavailable(error) || !namesLatest || attempt === reading.maxAttempts) {
            throw error;
          }
        }
      }
    } finally {
      reading.close();
    }
  };

  const run =
    (method: EvmMethod): Method =>
    async (params, signal) => {
      const sender = followsOwnTransactions(method, params[1])
        ? optional('from', (params[0] as Fields | undefined)?.from, addressOf)
        : undefined;
      // The signing wallet is asked before the read begins: a burst waits for open reads.
      if (sender !== undefined) {
        await mempool.admit(sender, signal);
        await mempool.completeAll();
      }
      const reading = state.openCalls(method, params, signal);
      return at(params[1], reading, (block) =>
        calls.answer(method, params, block, reading, sender ? mempool.missingFrom(block, sender) : []),
      );
    };

  const read = <T>(
    given: unknown,
    leaves: readonly Leaf[],
    signal: AbortSignal | undefined,
    how: 'read' | 'prove' = 'read',
  ): Promise<[T[], Block]> => {
    const reading = state.open(leaves, signal);
    return at(given, reading, async (block) => {
      const found = await reading[how](leaves);
      reading.done(leaves);
      return [leaves.map((leaf) => found.get(leaf) as T), block];
    });
  };

  return {
    ...accountMethods({
      async account(name, address, signal) {
        const [[{ balance, nonce }]] = await read<AccountLeaf>(name, [address], signal);
        return { balance: BigInt(balance), nonce: BigInt(nonce) };
      },
      async words(name, wanted, signal) {
        const [words] = await read<Hex>(name, slotLeaves(wanted), signal);
        return wanted.map(({ slots }) => words.splice(0, slots.length));
      },
      code: async (name, address, signal) => (await read<Hex>(name, [CODE_OF + address], signal))[0][0],
      async proof(name, wanted, signal) {
        const [[account, ...slots]] = await read<Account | Slot>(
          name,
          [wanted.address, ...slotLeaves([wanted])],
          signal,
          'prove',
        );
        return { ...(account as Account), storageProof: slots as Slot[] };
      },
    }),
    async eth_getTransactionCount([given, name], signal) {
      const address = addressOf('address', given);
      const [[{ nonce }], block] = await read<AccountLeaf>(name, [address], signal);
      if (!isPending(name)) {
        return quantity(BigInt(nonce));
      }
      // Wait only after the read has ended: a burst waits for open reads, so the parties would see the delay.
      await mempool.admit(address, signal);
      return quantity(await mempool.nextNonce(address, Number(nonce), block));
    },
    eth_call: run('eth_call'),
    eth_estimateGas: run('eth_estimateGas'),
    eth_createAccessList: run('eth_createAccessList'),
    eth_simulateV1: run('eth_simulateV1'),
  };
}
