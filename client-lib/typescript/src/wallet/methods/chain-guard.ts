// Libraries compare eth_chainId with the chain that they mean before they sign. Both providers answer that method
// themselves, so they must make the same check of the wallet behind `fallback`.
import type { Events, Requests } from '../../view/headers.js';
import type { ChainId } from '../head/chain-id.js';
import { type Fields, quantity } from '../rpc/parameters.js';
import { invalid } from '../rpc/rpc-error.js';

/** The methods that neither sign nor send. Wallets keep adding methods, so all others count as signing. */
const NEVER_SIGNS = new RegExp(
  '^((net|web3|txpool|trace|debug)_|(eth|wallet)_get|eth_(accounts|requestAccounts|coinbase|gasPrice|feeHistory' +
    '|maxPriorityFeePerGas|blobBaseFee|syncing|\\w+Filter|(un)?subscribe)$|wallet_((switch|add)EthereumChain' +
    '|(request|revoke)Permissions|watchAsset|showCallsStatus|disconnect)$)',
);
/** The methods that send what is signed already. */
const ONLY_SENDS = /_send(Raw|Private|Bundle|UserOperation)/;
/** The methods whose first parameter names a chain. Without the id, a wallet takes the one that it is on by then. */
const NAMES_CHAIN = /_((send|sign)Transaction|sendCalls|switchEthereumChain)$/;

type Listener = Parameters<Events['on']>[1];

/**
 * Returns the wallet's events without any that would announce another chain, since a provider's chain never changes.
 *
 * @param isConnected whether to pass on the wallet's `connect`. A provider that emits its own later says no while offline
 */
export function eventsOnChain(
  chainId: ChainId,
  wallet: Partial<Events> | undefined,
  isConnected: () => boolean,
): Events {
  const ofConnect = new WeakMap<Listener, Listener>();
  const bound = (event: string, listener: Listener): Listener => {
    if (event === 'connect' && !ofConnect.has(listener)) {
      ofConnect.set(listener, () => {
        if (isConnected() && chainId.isKnown) {
          listener({ chainId: quantity(chainId.value) });
        }
      });
    }
    return event === 'connect' ? ofConnect.get(listener)! : listener;
  };
  return {
    on: (event, listener) => /^(chain|network)Changed$/.test(event) || wallet?.on?.(event, bound(event, listener)),
    removeListener: (event, listener) => wallet?.removeListener?.(event, bound(event, listener)),
  };
}

/** Returns the parameters to forward, with the chain's id. Rejects if the request could act on another chain. */
export async function boundToChain(
  chainId: ChainId,
  fallback: Requests,
  method: string,
  params: unknown,
): Promise<unknown> {
  if (!NEVER_SIGNS.test(method)) {
    await chainId.requireMaySend(fallback, !ONLY_SENDS.test(method));
  }
  const [first, ...rest] = [params].flat();
  if (!NAMES_CHAIN.test(method) || typeof first !== 'object' || first === null) {
    return params;
  }
  const own = quantity(chainId.value);
  if (Number((first as Fields).chainId ?? own) !== chainId.value) {
    throw invalid(`chainId: must be ${own}, the chain that this provider reads. For another, use the wallet itself.`);
  }
  const bound = { ...first, chainId: own };
  return Array.isArray(params) ? [bound, ...rest] : bound;
}
