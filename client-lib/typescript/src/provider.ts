import type { Client, Reader } from './client.js';
import { asFailure } from './failure.js';
import { clientRule } from './view/block-ages.js';
import type { Events, Requests } from './view/headers.js';
import { HeaderChain } from './wallet/blocks/header-chain.js';
import { SYSTEM_CLOCK } from './wallet/clock.js';
import { errorWithoutLookup, resultWithoutLookups } from './wallet/evm/offchain-lookup.js';
import { ChainHead } from './wallet/head/chain-head.js';
import { ChainId } from './wallet/head/chain-id.js';
import { HeaderTrust } from './wallet/head/header-trust.js';
import { partiesOf } from './wallet/head/party-connection.js';
import { withFirstCause } from './wallet/head/first-cause.js';
import { blockNameOf } from './wallet/rpc/block-name.js';
import { asProviderError, CODE, failed, invalid, ProviderError, refused } from './wallet/rpc/rpc-error.js';
import { boundToChain, eventsOnChain } from './wallet/methods/chain-guard.js';
import { isHarmless } from './wallet/methods/forwarding.js';
import { accountMethods } from './wallet/methods/account-methods.js';
import { type Method, quantity, word } from './wallet/rpc/parameters.js';
import { warnOnce } from './warning.js';

const MAX_ATTEMPTS = 3;

export interface ProviderSettings {
  /** The chain id to report. Default: the one that both parties state. Without either, it is refused. */
  readonly chainId?: number | undefined;
  /** Refuses a latest block that is older: by default, the client's limit. 0, no limit, is for test chains. */
  readonly maxAgeSeconds?: number | undefined;
  /** Runs contracts, for `eth_call` and `eth_estimateGas`: the light client Helios, for example. It learns which. */
  readonly contracts?: Requests | undefined;
  /** Whether a contract's request for an off-chain lookup (EIP-3668) reaches your library. Default: false. */
  readonly ccipRead?: boolean | undefined;
  /** Answers the methods for accounts, signing, sending, fees and blocks: a wallet, for example. */
  readonly fallback?: (Requests & Partial<Events>) | undefined;
  /** Further methods to hand to `fallback`, such as `eth_getLogs`. It learns what they ask for, and is not verified. */
  readonly forward?: readonly string[] | undefined;
}

export type { Events };

/**
 * Returns an EIP-1193 provider for state, which libraries such as viem and ethers take as they take a wallet's. What it
 * answers from the client neither party learns. `connectProvider` of `@morphogen/client/evm` answers all that a node does.
 */
export function provider(client: Client, settings: ProviderSettings = {}): Requests & Events {
  const { contracts, fallback } = settings;
  const parties = partiesOf(client);
  const chainId = new ChainId(settings.chainId, parties);
  const run =
    (method: string): Method =>
    async (params) => {
      if (contracts === undefined) {
        throw new ProviderError(
          CODE.unsupported,
          `${method} runs a contract. Set 'contracts' to a provider that can, e.g. Helios.`,
        );
      }
      const [call, block, ...overrides] = params;
      return contracts
        .request({ method, params: [call, (block ?? 'pending') === 'pending' ? 'latest' : block, ...overrides] })
        .then(
          (result) => (settings.ccipRead === true ? result : resultWithoutLookups(method, result)),
          (error) => {
            throw settings.ccipRead === true ? ofContracts(error) : errorWithoutLookup(ofContracts(error));
          },
        );
    };
  const trust = new HeaderTrust(client.vouching.source);
  const freshness = clientRule(settings.maxAgeSeconds ?? client.freshness.maxAgeSeconds);
  const limits = { maxAgeSeconds: freshness.maxAgeSeconds, timeoutMillis: 0 };
  const head = new ChainHead(parties, trust, new HeaderChain(undefined, trust), limits, SYSTEM_CLOCK);
  const latest = async () => {
    // The client names the party that is behind, and the head is what the source of headers has confirmed.
    await client.newestBy(freshness);
    return head.latest();
  };
  const at = async <T>(given: unknown, read: (reader: Reader) => Promise<T>): Promise<T> => {
    chainId.requireSameChain();
    const block = blockNameOf(given);
    if (block === 'safe' || block === 'finalized') {
      throw invalid("block: must be 'latest', or the number or hash of one of the newest blocks.");
    }
    if (block !== 'latest') {
      // A light client may know a block a few seconds before the parties do.
      const named = await client.reached(block);
      // The client remembers what the source has vouched for, which a reorg may have replaced since.
      await trust.require(named);
      if (typeof block === 'number') {
        await trust.requireNumber(named, async () => (await client.headers([named])).at(0));
      }
      return read(client.atBlock(named.hash));
    }
    // By its hash, or the parties could put another block in the place of the one whose age was checked.
    for (let attempt = 1; ; attempt++) {
      try {
        return await read(client.atBlock((await latest()).hash));
      } catch (error) {
        if (!/^EPOCH_(OUTSIDE_WINDOW|REPLACED)$/.test(asFailure(error).reason) || attempt === MAX_ATTEMPTS) {
          throw error;
        }
      }
    }
  };
  const methods: Record<string, Method> = {
    ...accountMethods({
      account: (block, address) => at(block, (reader) => reader.account(address)),
      words: async (block, wanted) =>
        (await at(block, (reader) => reader.accounts(wanted))).map(({ storageProof }) =>
          storageProof.map(({ value }) => word(value)),
        ),
      code: async (block, address) => (await at(block, (reader) => reader.code(address))).code,
      proof: (block, { address, slots }) => at(block, (reader) => reader.storage(address, slots)),
    }),
    eth_chainId: async () => {
      warnOnce(chainId.warning());
      return quantity(chainId.stated());
    },
    net_version: async () => `${chainId.stated()}`,
    eth_blockNumber: async () => {
      chainId.requireSameChain();
      return quantity((await latest()).number);
    },
    eth_call: run('eth_call'),
    eth_estimateGas: run('eth_estimateGas'),
  };
  const events = eventsOnChain(chainId, fallback, () => true);
  const ethereum: Requests & Events = {
    async request({ method, params = [] }) {
      if (Object.hasOwn(methods, method)) {
        return methods[method](params).catch((error) => {
          throw asProviderError(withFirstCause(error, parties), {
            REQUEST_INVALID: CODE.invalidParameters,
            UNAVAILABLE: CODE.disconnected,
          });
        });
      }
      if (fallback === undefined) {
        throw new ProviderError(CODE.unsupported, `${method} is not supported, and no 'fallback' is set.`);
      }
      if (!isHarmless(method) && !settings.forward?.includes(method)) {
        throw refused(
          method,
          "it could tell 'fallback' the user's accounts or transactions. Use connectProvider() of " +
            "'@morphogen/client/evm', or list the method in 'forward'.",
        );
      }
      return fallback.request({ method, params: await boundToChain(chainId, fallback, method, params) });
    },
    // Accounts are the wallet's, and so are the events about them.
    on(event, listener) {
      events.on(event, listener);
      return ethereum;
    },
    removeListener(event, listener) {
      events.removeListener(event, listener);
      return ethereum;
    },
  };
  return ethereum;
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
