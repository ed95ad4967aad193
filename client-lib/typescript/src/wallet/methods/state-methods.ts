import type { Account, Block, Slot } from '../../read/account.js';
import type { CallState, Evm, EvmMethod } from '../evm/evm.js';
import { type AccountLeaf, CODE_OF, type Found, type Leaf } from '../evm/leaves.js';
import { asFailure } from '../../failure.js';
import type { Hex } from '../../hex.js';
import { blockNameOf } from '../rpc/block-name.js';
import { invalid } from '../rpc/rpc-error.js';
import { type Method, type Slots, stateMethods } from './account-methods.js';
import type { Value } from '../state/state-cache.js';
import { isCode } from '../state/leaf.js';
import type { PrivateState, Reading } from '../state/private-state.js';
import { type Request, requestOf, requestOfCall } from '../state/call-profile.js';
import { GONE } from '../state/wave-stream.js';
import { EMPTY_ROOT, NO_CODE } from '../../trie/account.js';
import type { NamedBlocks } from '../head/named-blocks.js';
import type { SentStore } from '../history/sent-store.js';

const MAX_ATTEMPTS = 3;
const MAX_LEAVES = 1024;
/** BLOCKHASH reaches back so far. */
const MAX_ANCESTORS = 256;

const leavesOf = ({ address, slots }: Slots): Leaf[] => slots.map((slot) => address + slot);

/** Returns the methods that the parties alone are asked for: accounts, storage, code, and calls. */
export function privateMethods(
  state: PrivateState,
  names: NamedBlocks,
  evm: Evm,
  sent: SentStore,
): Record<string, Method> {
  // If the parties have left the latest block meanwhile, it begins anew. That depends on the chain alone.
  const at = async <T>(
    given: unknown,
    request: Request,
    use: (reading: Reading, block: Block) => Promise<T>,
  ): Promise<T> => {
    const name = blockNameOf(given);
    const reading = state.open(request);
    try {
      for (let attempt = 1; ; attempt++) {
        try {
          const block = await names.withState(name);
          await reading.at(block);
          return await use(reading, block);
        } catch (error) {
          const hasMovedOn = GONE.test(asFailure(error).reason);
          if (!hasMovedOn || name !== 'latest' || attempt === MAX_ATTEMPTS) {
            throw error;
          }
        }
      }
    } finally {
      reading.close();
    }
  };
  const read = <T>(given: unknown, leaves: readonly Leaf[], how: 'read' | 'prove' = 'read'): Promise<[T[], Block]> => {
    if (leaves.length > MAX_LEAVES) {
      throw invalid(`slots: must be fewer than ${MAX_LEAVES}.`);
    }
    return at(given, requestOf(leaves), async (reading, block) => {
      const found = await reading[how](leaves);
      reading.done(leaves);
      return [leaves.map((leaf) => found.get(leaf) as T), block];
    });
  };
  const run =
    (method: EvmMethod): Method =>
    (params) =>
      at(params[1], requestOfCall(params[0]), async (reading, block) => {
        const header = await names.chain.headerOf(block);
        const ancestors = names.chain.knownFrom(header.hash, MAX_ANCESTORS).map(({ parentHash }) => parentHash);
        return evm.answer(method, params, { header, ancestors }, await callState(reading));
      });
  return {
    ...stateMethods({
      async account(name, address) {
        const [[{ balance, nonce }], block] = await read<AccountLeaf>(name, [address]);
        return {
          balance: BigInt(balance),
          nonce: name === 'pending' ? sent.nextNonce(address, Number(nonce), block) : BigInt(nonce),
        };
      },
      async words(name, wanted) {
        const [words] = await read<Hex>(name, wanted.flatMap(leavesOf));
        return wanted.map(({ slots }) => words.splice(0, slots.length));
      },
      code: async (name, address) => (await read<Hex>(name, [CODE_OF + address]))[0][0],
      async proof(name, wanted) {
        const [[account, ...slots]] = await read<Account | Slot>(name, [wanted.address, ...leavesOf(wanted)], 'prove');
        return { ...(account as Account), storageProof: slots as Slot[] };
      },
    }),
    eth_call: run('eth_call'),
    eth_estimateGas: run('eth_estimateGas'),
    eth_createAccessList: run('eth_createAccessList'),
  };
}

/** With all that it read last time, a call mostly runs once. The EVM mostly has the code still. */
async function callState(reading: Reading): Promise<CallState> {
  const { remembered } = reading;
  // What the call will probably need, and has not got.
  const likely = new Set(remembered.length > 0 ? remembered : reading.request.named);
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
