import { Transaction } from '../blocks/transaction.js';
import type { Requests } from '../../view/headers.js';
import type { Hex } from '../../hex.js';
import { failed } from '../rpc/rpc-error.js';
import type { SentStore } from './sent-store.js';

/** How geth, reth, Nethermind and Besu refuse a transaction that they have already. */
const IN_POOL = /already ?known|\bknown transaction/i;

/** Sends the user's transactions, and remembers them. */
export class Relay {
  /** @param latestNumber never waits long, and never fails */
  constructor(
    private readonly node: Requests,
    private readonly sent: SentStore,
    private readonly latestNumber: () => number | undefined,
  ) {}

  /** Answers eth_sendRawTransaction. A refusal has the node's own code and words. */
  async sendRaw(raw: Hex): Promise<unknown> {
    const request = (): Promise<unknown> => this.node.request({ method: 'eth_sendRawTransaction', params: [raw] });
    const transaction = Transaction.parse(raw);
    if (transaction === undefined) {
      return request();
    }
    const { hash } = transaction;
    const before = this.sent.find(hash);
    const now = this.latestNumber();
    const record = { hash, pending: transaction.json(), sentAt: now };
    const accept = (): void => this.sent.add({ ...record, ...this.sent.find(hash), isAccepted: true, resentAt: now });
    if (before === undefined) {
      // Before it is sent: it may be mined although no reply comes.
      this.sent.add({ ...record, isAccepted: false });
    }
    try {
      await request();
    } catch (error) {
      const { code, message } = (error ?? {}) as { code?: unknown; message?: unknown };
      if (IN_POOL.test(String(message))) {
        accept();
      } else if (typeof code !== 'number') {
        throw failed('The relay has not answered. The transaction may have been sent all the same.');
      } else if (before === undefined && !this.sent.find(hash)?.isAccepted) {
        this.sent.remove(hash);
      }
      throw error;
    }
    accept();
    return hash;
  }

  /** Answers eth_sendTransaction: the wallet signs, and tells only the hash. */
  async send(params: readonly unknown[]): Promise<unknown> {
    const sentAt = this.latestNumber();
    const hash: unknown = await this.node.request({ method: 'eth_sendTransaction', params });
    if (typeof hash === 'string' && /^0x[0-9a-f]{64}$/i.test(hash)) {
      this.sent.add({ hash: hash.toLowerCase() as Hex, isAccepted: true, sentAt });
    }
    return hash;
  }
}
