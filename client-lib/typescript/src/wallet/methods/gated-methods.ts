import type { History } from '../history/history.js';
import type { Outcome } from '../history/sent-transaction.js';
import { hashOf, type Method } from '../rpc/parameters.js';

/**
 * Puts the methods that name a transaction behind the gate of the user's own transactions. They wait there before a
 * deadline for the upstream begins.
 */
export function gatedMethods(methods: Readonly<Record<string, Method>>, history: History): Record<string, Method> {
  const gated =
    (name: string, part: keyof Outcome): Method =>
    async (params, signal) => {
      const { transactions } = await history.require(name);
      const known = await transactions.admit(hashOf('hash', params[0]), signal);
      return known === undefined ? methods[name](params, signal) : known[part];
    };
  return {
    ...methods,
    eth_getTransactionByHash: gated('eth_getTransactionByHash', 'transaction'),
    eth_getTransactionReceipt: gated('eth_getTransactionReceipt', 'receipt'),
  };
}
