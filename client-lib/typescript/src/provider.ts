import type { Client, Reader } from './client.js';
import type { Requests } from './view/headers.js';
import { Latest } from './wallet/head/chain-head.js';
import { blockNameOf } from './wallet/rpc/block-name.js';
import { asProviderError, CODE, failed, invalid, ProviderError } from './wallet/rpc/rpc-error.js';
import { isHarmless } from './wallet/methods/forwarding.js';
import { type Method, stateMethods } from './wallet/methods/account-methods.js';
import { quantity, word } from './wallet/rpc/parameters.js';
import { warnOnce } from './warning.js';

export interface ProviderSettings {
  /** The chain that the parties follow; 1, mainnet, unless you say otherwise. */
  readonly chainId?: number | undefined;
  /** Refuses a latest block that is older: 120 unless you say otherwise. 0, no limit, is for test chains. */
  readonly maxAgeSeconds?: number | undefined;
  /** Runs contracts, for `eth_call` and `eth_estimateGas`: the light client Helios, for example. It learns which. */
  readonly contracts?: Requests | undefined;
  /** Answers all methods that this provider does not know, e.g. a wallet. It learns what they ask for. */
  readonly fallback?: (Requests & Partial<Events>) | undefined;
}

/** The events of EIP-1193. */
export interface Events {
  on(event: string, listener: (...args: any[]) => void): unknown;
  removeListener(event: string, listener: (...args: any[]) => void): unknown;
}

/**
 * Returns an EIP-1193 provider for state, which libraries such as viem and ethers take as they take a wallet's. What it
 * answers from the client neither party learns. `connectProvider` of `@morphogen/client/evm` answers all that a node does.
 */
export function provider(client: Client, settings: ProviderSettings = {}): Requests & Events {
  const { chainId = 1, contracts, fallback } = settings;
  const run =
    (method: string): Method =>
    async (params) => {
      if (contracts === undefined) {
        throw new ProviderError(
          CODE.unsupported,
          `${method} runs a contract. Give the provider 'contracts' that does so, e.g. Helios.`,
        );
      }
      const [call, block, ...overrides] = params;
      return contracts
        .request({ method, params: [call, (block ?? 'pending') === 'pending' ? 'latest' : block, ...overrides] })
        .catch((error) => {
          throw ofContracts(error);
        });
    };
  const latest = new Latest(client, settings.maxAgeSeconds);
  const at = async (given: unknown): Promise<Reader> => {
    const block = blockNameOf(given);
    if (block === 'safe' || block === 'finalized') {
      throw invalid("block: must be 'latest', or the number or hash of one of the newest blocks.");
    }
    // A light client may know a block a few seconds before the parties do.
    await (block === 'latest' ? latest.block() : client.reached(block));
    return client.atBlock(block);
  };
  const methods: Record<string, Method> = {
    ...stateMethods({
      account: async (block, address) => (await at(block)).account(address),
      words: async (block, wanted) =>
        (await (await at(block)).accounts(wanted)).map(({ storageProof }) =>
          storageProof.map(({ value }) => word(value)),
        ),
      code: async (block, address) => (await (await at(block)).code(address)).code,
      proof: async (block, { address, slots }) => (await at(block)).storage(address, slots),
    }),
    eth_chainId: async () => quantity(chainId),
    eth_blockNumber: async () => quantity((await latest.block()).number),
    eth_call: run('eth_call'),
    eth_estimateGas: run('eth_estimateGas'),
    // Helios asks for this before it runs a contract. It then reads one by one what is not in the list.
    eth_createAccessList: async () => ({ gasUsed: '0x0', accessList: [] }),
  };
  return {
    async request({ method, params = [] }) {
      if (Object.hasOwn(methods, method)) {
        return methods[method](params).catch((error) => {
          throw asProviderError(error, CODE.disconnected);
        });
      }
      if (fallback === undefined) {
        throw new ProviderError(
          CODE.unsupported,
          `${method} is not answered here, and there is no 'fallback' that does.`,
        );
      }
      if (!isHarmless(method)) {
        warnOnce(
          "provider() hands requests that name the user's accounts or transactions to 'fallback'. " +
            "connectProvider() of '@morphogen/client/evm' does not.",
        );
      }
      return fallback.request({ method, params });
    },
    // Accounts and chains are the wallet's, and so are the events about them.
    on: (event, listener) => fallback?.on?.(event, listener),
    removeListener: (event, listener) => fallback?.removeListener?.(event, listener),
  };
}

/** Passes on why a contract has failed. Helios gives no code, and a revert's data only if it cannot decode them. */
function ofContracts(error: any): unknown {
  if (typeof error?.code === 'number') {
    return error;
  }
  const message = `${error?.message ?? error}`;
  const [isRevert, said] = /execution reverted:? ?(.*)/s.exec(message) ?? [];
  if (isRevert === undefined) {
    return failed(message);
  }
  const data = /^([0-9a-f]{2})*$/.test(said) ? `0x${said}` : undefined;
  return new ProviderError(CODE.reverted, isRevert.replace('revert: ', ''), data);
}
