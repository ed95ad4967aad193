import { HeaderJson } from '../blocks/header-json.js';
import type { Clock } from '../clock.js';
import { Filter } from '../history/filter.js';
import { History } from '../history/history.js';
import { LogFilter } from '../history/log-filter.js';
import type { Method } from '../rpc/parameters.js';
import { CODE, failed, ProviderError, refused, SkippedBlocks } from '../rpc/rpc-error.js';

const MAX_FILTERS = 256;
/** A filter that is not polled for this long gives way to a new one. It does not expire, since ethers never replaces one. */
const IDLE_TIMEOUT_MILLIS = 5 * 60_000;
const NOT_FOUND = 'filter not found';

/** A filter that a caller polls by its id. It outlasts a period of use, but its place in the chain does not. */
export interface InstalledFilter {
  /** Undefined for a filter of blocks. */
  readonly logs: LogFilter | undefined;
  filter: Filter | undefined;
  askedAt: number;
}

/** The JSON-RPC filter methods, such as eth_newFilter. */
export class FilterMethods {
  /**
   * @param installed the filters by their ids, perhaps from an earlier period of use
   * @param report tells the user of a loss, since ethers only prints a failed poll
   */
  constructor(
    private readonly history: History,
    private readonly clock: Clock,
    private readonly installed: Map<unknown, InstalledFilter>,
    private readonly report: (loss: SkippedBlocks) => void,
  ) {
    installed.forEach((one) => (one.filter = undefined));
  }

  methods(): Record<string, Method> {
    const { history } = this;
    return {
      eth_newBlockFilter: async () => this.install(undefined),
      eth_newFilter: async ([logs]) => history.require('eth_newFilter').then(() => this.install(new LogFilter(logs))),
      eth_getFilterChanges: async ([id], signal) => this.changes(this.find(id), signal),
      eth_getFilterLogs: async ([id]) =>
        (await history.require('eth_getFilterLogs')).blocks.logs(this.find(id).logs ?? notFound()),
      eth_uninstallFilter: async ([id]) => this.installed.delete(id),
    };
  }

  /** Opens the event source (newHeads or logs) for an eth_subscribe request. */
  async ofSubscription([kind, logs]: readonly unknown[]): Promise<Filter> {
    switch (kind) {
      case 'newHeads':
        return Filter.ofHeaders(this.history, (header) => HeaderJson.of(header));
      case 'logs':
        return Filter.ofLogs(await this.history.require('eth_subscribe'), new LogFilter(logs ?? {}));
      default:
        throw refused('eth_subscribe', 'only newHeads and logs subscriptions are supported.');
    }
  }

  private open(logs: LogFilter | undefined): Promise<Filter> {
    return logs ? Filter.ofLogs(this.history, logs) : Filter.ofHeaders(this.history, ({ hash }) => hash);
  }

  private async install(logs: LogFilter | undefined): Promise<string> {
    const filter = await this.open(logs);
    const idle = this.restIdle();
    if (this.installed.size >= MAX_FILTERS && !this.installed.delete(idle[0])) {
      throw failed(`There are ${MAX_FILTERS} filters already. Uninstall some.`);
    }
    const id = Filter.newId();
    this.installed.set(id, { logs, filter, askedAt: this.clock.now() });
    return id;
  }

  private async changes(installed: InstalledFilter, signal: AbortSignal | undefined): Promise<unknown[]> {
    try {
      if (installed.filter === undefined) {
        installed.filter = await this.open(installed.logs);
        throw new SkippedBlocks('Its period of use has ended, and fetching them would link the next one to it.');
      }
      return await installed.filter.changes(signal);
    } catch (error) {
      if (error instanceof SkippedBlocks) {
        this.report(error);
      }
      throw error;
    }
  }

  private find(id: unknown): InstalledFilter {
    const found = this.installed.get(id) ?? notFound();
    found.askedAt = this.clock.now();
    this.restIdle();
    return found;
  }

  /** Lets the idle filters release their blocks, and returns their ids, that of the longest idle first. */
  private restIdle(): unknown[] {
    const idle = [...this.installed].filter(([, { askedAt }]) => this.clock.now() - askedAt > IDLE_TIMEOUT_MILLIS);
    idle.forEach(([, { filter }]) => filter?.rest());
    return idle.sort(([, one], [, other]) => one.askedAt - other.askedAt).map(([id]) => id);
  }
}

/** Gives a failure of eth_getFilterChanges the code at which libraries keep their filter, if that still exists. */
export function asPollFailure(error: unknown): unknown {
  return error instanceof ProviderError && error.code === CODE.failed && error.message !== NOT_FOUND
    ? new ProviderError(CODE.pollFailed, error.message, error.data)
    : error;
}

/** Client libraries match this exact message to install a filter again. */
function notFound(): never {
  throw failed(NOT_FOUND);
}
