import { randomBytes } from '@noble/hashes/utils.js';
import { bytesToBigInt } from '@ethereumjs/util';
import { HeaderJson } from '../blocks/header-json.js';
import type { Hex } from '../../hex.js';
import { failed, refused } from '../rpc/rpc-error.js';
import type { Method } from './account-methods.js';
import { quantity } from '../rpc/parameters.js';
import type { Blocks } from '../history/block-queries.js';
import { Feed } from '../history/filter.js';
import { LogFilter } from '../history/log-filter.js';
import type { NamedBlocks } from '../head/named-blocks.js';

const MAX_FILTERS = 256;
/** A filter that nobody has asked for in this time is gone, as at geth. */
const FILTER_MILLIS = 5 * 60_000;

/** Filters and subscriptions. */
export class FeedMethods {
  private readonly filters = new Map<unknown, { readonly feed: Feed; askedAt: number }>();
  private readonly subscriptions = new Map<unknown, Feed>();

  /** @param blocks fails with the reason if there is no upstream */
  constructor(
    private readonly names: NamedBlocks,
    private readonly blocks: (method: string) => Blocks,
  ) {}

  methods(): Record<string, Method> {
    const { names, blocks, filters, subscriptions } = this;
    const install = (feed: Feed): Hex => {
      this.dropUnused();
      return added(filters, { feed, askedAt: Date.now() });
    };
    return {
      eth_newBlockFilter: async () => install(await Feed.ofHeaders(names, ({ hash }) => hash)),
      eth_newFilter: async ([filter]) => install(await Feed.ofLogs(blocks('eth_newFilter'), new LogFilter(filter))),
      eth_getFilterChanges: async ([id]) => this.filter(id).changes(),
      eth_getFilterLogs: async ([id]) => blocks('eth_getFilterLogs').logs(this.filter(id).filter ?? notFound()),
      eth_uninstallFilter: async ([id]) => filters.delete(id),
      async eth_subscribe([kind, filter]) {
        if (kind !== 'newHeads' && kind !== 'logs') {
          throw refused('eth_subscribe', 'there are subscriptions to newHeads and logs alone.');
        }
        const feed =
          kind === 'logs'
            ? Feed.ofLogs(blocks('eth_subscribe'), new LogFilter(filter ?? {}))
            : Feed.ofHeaders(names, HeaderJson.of);
        return added(subscriptions, await feed);
      },
      eth_unsubscribe: async ([id]) => subscriptions.delete(id),
    };
  }

  /** Tells all subscriptions what is new. One that fails loses nothing. */
  async notify(emit: (data: { subscription: unknown; result: unknown }) => void): Promise<void> {
    for (const [subscription, feed] of this.subscriptions) {
      for (const result of await feed.changes().catch(() => [])) {
        if (this.subscriptions.has(subscription)) {
          emit({ subscription, result });
        }
      }
    }
  }

  private filter(id: unknown): Feed {
    this.dropUnused();
    const filter = this.filters.get(id) ?? notFound();
    filter.askedAt = Date.now();
    return filter.feed;
  }

  private dropUnused(): void {
    for (const [id, { askedAt }] of this.filters) {
      if (Date.now() - askedAt > FILTER_MILLIS) {
        this.filters.delete(id);
      }
    }
  }
}

function added<T>(all: Map<unknown, T>, one: T): Hex {
  if (all.size >= MAX_FILTERS) {
    throw failed(`There are ${MAX_FILTERS} of them already. End some.`);
  }
  const id = quantity(bytesToBigInt(randomBytes(16)) | (1n << 127n));
  all.set(id, one);
  return id;
}

/** Libraries install a filter anew after these words. */
function notFound(): never {
  throw failed('filter not found');
}
