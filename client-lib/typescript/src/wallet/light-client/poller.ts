import type { ChainConfig } from '../../consensus/chain-config.js';
import type { LightClient } from '../../consensus/light-client.js';
import type { Clock } from '../clock.js';
import { OFFLINE_PAUSE_MILLIS } from '../head/head-poller.js';

const POLLS_PER_SLOT = 3;
const MIN_RETRY_MILLIS = 4000;

/** Polls a light client in every third of a slot, and less often after repeated failures. No request of the wallet moves it. */
export class Poller {
  private running: Promise<void> | undefined;
  private polledThird: number | undefined;
  private failedAt = -Infinity;
  private hasFailed = false;

  /** @param isOffline tells whether the machine seems to have no network */
  constructor(
    private readonly client: LightClient,
    private readonly config: ChainConfig,
    private readonly isOffline: () => boolean,
    private readonly clock: Clock,
  ) {}

  /** Begins a poll if one is due, and resolves when the running poll has ended. */
  async tick(): Promise<void> {
    const { config, clock } = this;
    const third = Math.floor((POLLS_PER_SLOT * (clock.wallTime() - config.timeOf(0))) / config.slotMillis);
    const pause = Math.max(config.slotMillis, this.isOffline() ? OFFLINE_PAUSE_MILLIS : MIN_RETRY_MILLIS);
    if (this.running === undefined && third !== this.polledThird && clock.now() - this.failedAt >= pause) {
      this.polledThird = third;
      this.running = this.poll().finally(() => (this.running = undefined));
    }
    await this.running;
  }

  private async poll(): Promise<void> {
    await this.client.poll();
    const { problem } = this.client;
    const hasFailed = problem !== undefined && problem.code !== 'STALLED';
    // After sleep, the first request often meets a dead connection.
    this.failedAt = hasFailed && this.hasFailed ? this.clock.now() : -Infinity;
    this.hasFailed = hasFailed;
  }
}
