import type { Account, Block } from '../account.js';
import type { Client, Reader } from '../client.js';
import type { Evm, EvmMethod } from '../evm/evm.js';
import type { AccountLeaf, Found, Lacks } from '../evm/leaves.js';
import { asFailure } from '../failure.js';
import { contradicted } from '../headers.js';
import type { Hex } from '../hex.js';
import { blockNameOf } from '../rpc/block-name.js';
import { type Method, stateMethods } from '../rpc/state-methods.js';
import { addressOf, quantity } from '../rpc/values.js';
import { EMPTY_ROOT, NO_CODE } from '../trie/account.js';
import type { NamedBlocks } from './named-blocks.js';
import type { SentStore } from './sent.js';

const MOST_ATTEMPTS = 3;
/** BLOCKHASH reaches back so far. */
const MOST_ANCESTORS = 256;

/** Returns the methods that the parties alone are asked for: accounts, storage, code, and calls. */
export function privateMethods(client: Client, names: NamedBlocks, evm: Evm, sent: SentStore): Record<string, Method> {
  // If the parties have left the latest block meanwhile, it begins anew. That depends on the chain alone.
  const at = async <T>(given: unknown, read: (state: Reader, block: Block) => Promise<T>): Promise<T> => {
    const name = blockNameOf(given);
    for (let attempt = 1; ; attempt++) {
      try {
        const block = await names.withState(name);
        return await read(readerAt(client, block), block);
      } catch (error) {
        const hasMovedOn = /^EPOCH_(OUTSIDE_WINDOW|REPLACED)$/.test(asFailure(error).reason);
        if (!hasMovedOn || name !== 'latest' || attempt === MOST_ATTEMPTS) {
          throw error;
        }
      }
    }
  };
  const run =
    (method: EvmMethod): Method =>
    (params) =>
      at(params[1], async (state, block) => {
        const header = await names.chain.headerOf(block);
        const ancestors = names.chain.knownFrom(header.hash, MOST_ANCESTORS).map(({ parentHash }) => parentHash);
        return evm.answer(method, params, { header, ancestors }, (lacks) => prove(state, lacks));
      });
  return {
    ...stateMethods(at),
    async eth_getTransactionCount([given, name]) {
      const address = addressOf('address', given);
      return at(name, async (state, block) => {
        const { nonce } = await state.account(address);
        return quantity(name === 'pending' ? sent.nextNonce(address, nonce, block) : nonce);
      });
    },
    eth_call: run('eth_call'),
    eth_estimateGas: run('eth_estimateGas'),
    eth_createAccessList: run('eth_createAccessList'),
  };
}

/** The parties name a block by its hash, and could state another root for it than its header has. */
function readerAt(client: Client, { number, hash, stateRoot }: Block): Reader {
  const state = client.atBlock(hash);
  const checked = <T extends Account>(account: T): T => {
    if (account.block.stateRoot !== stateRoot) {
      throw contradicted(number);
    }
    return account;
  };
  return {
    account: async (address) => checked(await state.account(address)),
    storage: async (address, slots) => checked(await state.storage(address, slots)),
    accounts: async (wanted) => (await state.accounts(wanted)).map(checked),
    code: async (address) => checked(await state.code(address)),
  };
}

/** Reads all leaves in one batch, and the code of those accounts that are known to have some. */
async function prove(state: Reader, lacks: Lacks): Promise<Found> {
  const slots = new Map<Hex, Hex[]>(lacks.accounts.map((address) => [address, []]));
  for (const { address, slot } of lacks.slots) {
    slots.set(address, [...(slots.get(address) ?? []), slot]);
  }
  const contracts = lacks.codes.filter((address) => !lacks.accounts.includes(address));
  const [accounts, codes] = await Promise.all([
    state.accounts([...slots].map(([address, some]) => ({ address, slots: some }))),
    Promise.all(contracts.map((address) => state.code(address))),
  ]);
  return {
    accounts: accounts.map((account) => ({ address: account.address, leaf: leafOf(account) })),
    slots: accounts.flatMap(({ address, storageProof }) =>
      storageProof.map(({ key, value }) => ({ address, slot: key, value: quantity(value) })),
    ),
    codes: codes.map(({ code }) => code),
  };
}

function leafOf({ nonce, balance, storageHash, codeHash }: Account): AccountLeaf | null {
  const isEmpty = nonce === 0 && balance === 0n && codeHash === `0x${NO_CODE}` && storageHash === `0x${EMPTY_ROOT}`;
  return isEmpty ? null : { nonce: quantity(nonce), balance: quantity(balance), storageHash, codeHash };
}
