import { warnOnce } from '../../warning.js';
import type { Clock } from '../clock.js';
import { Evm, type EvmSettings } from '../evm/evm.js';
import { EvmClient, type EvmWorker } from './evm-client.js';

/**
 * Runs the provider's calls in a Worker if one can be made, and otherwise on this thread. This thread also serves the
 * connections, so a party can notice when a call keeps it busy.
 */
export class ProviderEvm {
  private readonly local: Evm;
  private client: EvmClient | undefined;
  private isClosed = false;

  constructor(
    private readonly settings: EvmSettings,
    private readonly newWorker: (() => EvmWorker) | undefined,
    private readonly clock: Clock,
  ) {
    this.local = new Evm(settings);
  }

  /** Starts the Worker. Call it at once, since loading its script later would show the time of the first call. */
  start(): void {
    try {
      this.client = this.newWorker && new EvmClient(this.newWorker(), this.settings, this.clock);
    } catch {
      this.client = undefined;
    }
  }

  async answer(...call: Parameters<Evm['answer']>): ReturnType<Evm['answer']> {
    return (await this.choose()).answer(...call);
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
    if (this.newWorker !== undefined || this.settings.sendsCover) {
      warnOnce(
        "calls run on the network thread, where a party may notice them. Set 'evmWorker' to a function that " +
          "makes a Worker whose script calls serveEvm. An extension's service worker cannot make one.",
      );
    }
    return this.local;
  }
}
