import { yieldIfDue } from '../../yielding.js';
import { Filter } from '../history/filter.js';
import type { Method } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import type { FilterMethods } from './filter-methods.js';

const MAX_SUBSCRIPTIONS = 256;

export interface Notification {
  readonly subscription: unknown;
  readonly result: unknown;
}

/** Handles eth_subscribe and eth_unsubscribe for one provider. */
export class Subscriptions {
  private readonly running = new Map<unknown, Filter>();

  constructor(
    private readonly filters: FilterMethods,
    private readonly send: (notification: Notification) => void,
  ) {}

  get areOpen(): boolean {
    return this.running.size > 0;
  }

  methods(): Record<string, Method> {
    return {
      eth_subscribe: async (parameters) => this.subscribe(await this.filters.ofSubscription(parameters)),
      eth_unsubscribe: async ([id]) => this.running.delete(id),
    };
  }

  /** Sends each subscription its new events. A failed poll loses only blocks that can no longer be had. */
  async notify(): Promise<void> {
    for (const [subscription, filter] of this.running) {
      // All that a poll has fetched is sent, so that a subscription with many matches loses none after sleep.
      let results = await filter.changes().catch(() => []);
      while (results.length > 0) {
        for (const result of results) {
          if (this.running.has(subscription)) {
            this.send({ subscription, result });
          }
        }
        await yieldIfDue();
        results = await filter.takeBacklog().catch(() => []);
      }
    }
  }

  private subscribe(filter: Filter): string {
    if (this.running.size >= MAX_SUBSCRIPTIONS) {
      throw failed(`There are ${MAX_SUBSCRIPTIONS} subscriptions already. Cancel some.`);
    }
    const id = Filter.newId();
    this.running.set(id, filter);
    return id;
  }
}
