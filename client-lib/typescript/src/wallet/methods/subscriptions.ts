import { yieldIfDue } from '../../yielding.js';
import { Filter } from '../history/filter.js';
import type { Method } from '../rpc/parameters.js';
import { failed, SkippedBlocks } from '../rpc/rpc-error.js';
import type { FilterMethods } from './filter-methods.js';

const MAX_SUBSCRIPTIONS = 256;

export interface Notification {
  readonly subscription: unknown;
  readonly result: unknown;
}

/** Handles eth_subscribe and eth_unsubscribe for one provider. */
export class Subscriptions {
  private readonly running = new Map<unknown, Filter>();
  private isNotifying = false;

  /** @param report tells the program of a loss, since a notification cannot carry an error */
  constructor(
    private readonly filters: FilterMethods,
    private readonly send: (notification: Notification) => void,
    private readonly report: (loss: SkippedBlocks, subscription: string) => void,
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

  /** Sends each subscription its new events. One that skips blocks goes on, so that no traffic depends on a loss. */
  async notify(): Promise<void> {
    if (!this.isNotifying) {
      this.isNotifying = true;
      for (const [subscription, filter] of this.running) {
        await this.drain(subscription, filter);
      }
      this.isNotifying = false;
    }
  }

  endAll(why: string): void {
    this.running.forEach((_, subscription) => this.report(new SkippedBlocks(why), subscription as string));
    this.running.clear();
  }

  /** Sends all that one poll fetches, so that a subscription with many matches loses none after sleep. */
  private async drain(subscription: unknown, filter: Filter): Promise<void> {
    for (let isPolled = false; this.running.has(subscription); isPolled = true) {
      try {
        const results = isPolled ? filter.takeBacklog() : await filter.changes();
        if (results.length === 0) {
          return;
        }
        results.forEach((result) => this.running.has(subscription) && this.send({ subscription, result }));
      } catch (error) {
        // After any other failure, the filter has kept its place.
        if (!(error instanceof SkippedBlocks)) {
          return;
        }
        this.report(error, subscription as string);
      }
      await yieldIfDue();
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
