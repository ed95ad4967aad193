import type { Notes } from '../read/corruption.js';
import { NoteCache } from '../read/note-cache.js';
import type { Requests } from '../view/headers.js';
import type { ChainId } from './head/chain-id.js';
import { unstoredError } from './history/sent-store.js';

/** Makes the wallet wait for asynchronous notes where it must. With synchronous ones, there is nothing to wait for. */
export class WalletNotes {
  private readonly cache: NoteCache | undefined;

  constructor(
    readonly notes: Notes,
    private readonly chainId: ChainId,
  ) {
    this.cache = notes instanceof NoteCache ? notes : undefined;
  }

  /** Reads all that a wallet on this chain keeps, and these further keys. */
  async load(keys: readonly string[]): Promise<void> {
    const { value, configured } = this.chainId;
    const sent = [...new Set([value, configured, ...this.chainId.unconfirmed()])].map((id) => `sent-${id}`);
    const ofChain = ['reads', 'values', 'warm-ups'].map((name) => `${name}-${configured}`);
    const names = ['code', 'public-code', 'pause', ...ofChain, ...sent];
    await this.cache?.load([...names.map((name) => `morphogen-${name}`), ...keys]);
  }

  reportTo(report: NoteCache['onFailure']): void {
    if (this.cache !== undefined) {
      this.cache.onFailure = report;
    }
  }

  /** Waits for the writes of the user's transactions, and returns whether they succeeded. */
  async saveSent(): Promise<boolean> {
    return this.cache?.save(`morphogen-sent-${this.chainId.value}`) ?? true;
  }

  /** Returns a relay that gets a transaction only once its record, or room for it, is stored: a worker may stop at any time. */
  storingBefore(relay: Requests): Requests {
    return {
      request: async (call) => {
        if (/_send(Raw)?Transaction$/.test(call.method) && !(await this.saveSent())) {
          throw unstoredError();
        }
        return relay.request(call);
      },
    };
  }
}
