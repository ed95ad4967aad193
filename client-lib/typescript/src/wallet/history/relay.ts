import { Transaction } from '../blocks/transaction.js';
import type { Requests } from '../../view/headers.js';
import type { Hex } from '../../hex.js';
import { failed } from '../rpc/rpc-error.js';
import type { SentStore } from './sent-store.js';

/** Matches the errors of geth, reth, Nethermind and Besu for a transaction that is already in their mempool. */
const IN_POOL = /already ?known|\bknown transaction/i;

/** Submits the user's transactions, and records them to answer later requests for receipts and pending nonces. */
export class Relay {
  /** @param latestNumber returns the latest block number, if known; must be quick and never throw */
  constructor(
    private readonly node: Requests,
    private readonly sent: SentStore,
    private readonly latestNumber: () => number | undefined,
  ) {}

  /** Answers eth_sendRawTransaction. A rejection keeps the execution client's own error code and message. */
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
      // Record the transaction before sending it: it may be mined even if no response arrives.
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

  /**
   * Forwards eth_sendTransaction to the signing wallet, and records only the transaction hash, since that wallet does
   * not return the signed transaction.
   */
  async send(params: readonly unknown[]): Promise<unknown> {
    const sentAt = this.latestNumber();
    const hash: unknown = await this.node.request({ method: 'eth_sendTransaction', params });
    if (typeof hash === 'string' && /^0x[0-9a-f]{64}$/i.test(hash)) {
      this.sent.add({ hash: hash.toLowerCase() as Hex, isAccepted: true, sentAt });
    }
    return hash;
  }
}
