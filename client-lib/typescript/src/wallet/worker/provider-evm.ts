import { warnOnce } from '../../warning.js';
import type { Clock } from '../clock.js';
import { Evm, type EvmSettings } from '../evm/evm.js';
import { failed } from '../rpc/rpc-error.js';
import { EvmClient, type EvmWorker } from './evm-client.js';

/**
 * Runs the provider's calls in a Worker if one can be made, and otherwise on this thread. This thread also serves the
 * connections, so a party can notice when a call keeps it busy. Under cover traffic, that needs the user's consent.
 */
export class ProviderEvm {
  private readonly local: Evm;
  private client: EvmClient | undefined;
  private isClosed = false;

  /** @param newWorker false if the user accepts calls on this thread */
  constructor(
    private readonly settings: EvmSettings,
    private readonly newWorker: (() => EvmWorker) | false | undefined,
    private readonly clock: Clock,
  ) {
    this.local = new Evm(settings);
  }

  /** Starts the Worker. Call it at once, since loading its script later would show the time of the first call. */
  start(): void {
    try {
      this.client = this.newWorker ? new EvmClient(this.newWorker(), this.settings, this.clock) : undefined;
    } catch {
      this.client = undefined;
    }
  }

  async answer(...call: Parameters<Evm['answer']>): ReturnType<Evm['answer']> {
    const evm = await this.choose();
    if (evm === this.local && this.settings.sendsCover && this.newWorker !== false) {
      throw failed(
        'With coverSeconds, calls need a running Worker, since a contract could delay the waves on this thread, and so ' +
          "signal to a party. Set 'evmWorker' to a function that makes one, or to false to accept that.",
      );
    }
    return evm.answer(...call);
  }

  async warmUp(...call: Parameters<Evm['warmUp']>): ReturnType<Evm['warmUp']> {
    return (await this.choose()).warmUp(...call);
  }

  close(): void {
    this.isClosed = true;
    this.client?.close();
  }

  private async choose(): Promise<Evm | EvmClient> {
    const before = this.client;
    // A Worker that has crashed is replaced. Otherwise a contract could bring later calls onto this thread.
    if ((await before?.started) && before === this.client && before?.isClosed && !this.isClosed) {
      this.start();
    }
    const { client } = this;
    if (client !== undefined && ((await client.started) || this.isClosed)) {
      return client;
    }
    if (this.newWorker) {
      warnOnce("The Worker of 'evmWorker' has not started. Check that its script calls serveEvm.");
    }
    return this.local;
  }
}
