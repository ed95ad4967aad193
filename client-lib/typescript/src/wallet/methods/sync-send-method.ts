import type { Clock } from '../clock.js';
import type { History } from '../history/history.js';
import { countOf, isAbsent, type Method } from '../rpc/parameters.js';
import { asProviderError, ProviderError } from '../rpc/rpc-error.js';

/** Longer than geth's, since `latest` may be some blocks behind the chain's head. */
const DEFAULT_TIMEOUT_MILLIS = 60_000;
const MAX_TIMEOUT_MILLIS = 600_000;
const POLL_MILLIS = 250;
/** The error code of EIP-7966 for a transaction that was sent, but not mined in time. */
const NOT_MINED = 4;

/**
 * Returns eth_sendRawTransactionSync (EIP-7966). The relay gets an ordinary eth_sendRawTransaction, and the receipt comes
 * from the blocks that the wallet follows anyway.
 */
export function syncSendMethod(
  ask: (method: string, parameters: readonly unknown[]) => Promise<unknown>,
  history: History,
  clock: Clock,
  isClosed: () => boolean,
): Method {
  return async ([raw, given], signal) => {
    const timeout = (isAbsent(given) ? 0 : countOf('timeout', given, MAX_TIMEOUT_MILLIS)) || DEFAULT_TIMEOUT_MILLIS;
    await history.require('eth_sendRawTransactionSync');
    const hash = await ask('eth_sendRawTransaction', [raw]);
    const end = clock.now() + timeout;
    for (;;) {
      // The transaction is out, so no failure may look like a refusal.
      const [outcome] = await Promise.allSettled([ask('eth_getTransactionReceipt', [hash])]);
      if (outcome.status === 'fulfilled' && outcome.value !== null) {
        return outcome.value;
      }
      if (isClosed()) {
        throw new ProviderError(NOT_MINED, 'The transaction was sent, but the provider has since been closed.', hash);
      }
      if (clock.now() >= end || signal?.aborted) {
        const why = outcome.status === 'rejected' ? `. ${(asProviderError(outcome.reason) as Error).message}` : '';
        const message = `The transaction was added to the transaction pool but wasn't processed in ${timeout / 1000}s`;
        throw new ProviderError(NOT_MINED, message + why, hash);
      }
      await new Promise<void>((resume) => clock.after(POLL_MILLIS, resume));
    }
  };
}
