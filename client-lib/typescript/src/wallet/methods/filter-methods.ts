import { HeaderJson } from '../blocks/header-json.js';
import type { Clock } from '../clock.js';
import { Filter } from '../history/filter.js';
import { History } from '../history/history.js';
import { LogFilter } from '../history/log-filter.js';
import type { Method } from '../rpc/parameters.js';
import { failed, refused } from '../rpc/rpc-error.js';

const MAX_FILTERS = 256;
/** A filter expires if it is not polled for this long, as in geth. */
const IDLE_TIMEOUT_MILLIS = 5 * 60_000;

/** The JSON-RPC filter methods, such as eth_newFilter. */
export class FilterMethods {
  private readonly installed = new Map<unknown, { readonly filter: Filter; askedAt: number }>();

  constructor(
    private readonly history: History,
    private readonly clock: Clock,
  ) {}

  methods(): Record<string, Method> {
    const { history } = this;
    return {
      eth_newBlockFilter: async () => this.install(await Filter.ofHeaders(history, ({ hash }) => hash)),
      eth_newFilter: async ([logs]) =>
        this.install(await Filter.ofLogs(await history.require('eth_newFilter'), new LogFilter(logs))),
      eth_getFilterChanges: async ([id]) => this.find(id).changes(),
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

  private install(filter: Filter): string {
    this.dropUnused();
    if (this.installed.size >= MAX_FILTERS) {
      throw failed(`There are ${MAX_FILTERS} filters already. Uninstall some.`);
    }
    const id = Filter.newId();
    this.installed.set(id, { filter, askedAt: this.clock.now() });
    return id;
  }

  private find(id: unknown): Filter {
    this.dropUnused();
    const found = this.installed.get(id) ?? notFound();
    found.askedAt = this.clock.now();
    return found.filter;
  }

  private dropUnused(): void {
    for (const [id, { askedAt }] of this.installed) {
      if (this.clock.now() - askedAt > IDLE_TIMEOUT_MILLIS) {
        this.installed.delete(id);
      }
    }
  }
}

/** Client libraries match this exact message to reinstall an expired filter. */
function notFound(): never {
  throw failed('filter not found');
}
