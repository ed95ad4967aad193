import type { Call, Door } from './call.js';
import { stretched } from './tor.js';

const STEP_MILLIS = 1_000;
const INTERVAL_STEPS = 4;
const PING_TIMEOUT_STEPS = 3;
const GRACE_STEPS = 1;

export interface HeartbeatEvents {
  /** Settles when a new connection to the same process has answered or failed. */
  tryNewConnection(): Promise<unknown>;
  alive(): void;
  /** @param since the time from which it has been silent, as `performance.now()` tells it */
  dead(since: number): void;
}

/**
 * Finds out that a watch's connection is dead, as all are after a change of network. Silence alone does not show it, since
 * the line may be slow or the process paused. But then a ping's answer still arrives before that of a later, new connection.
 *
 * Time is counted in steps of a timer, and a busy thread misses steps. So the client's own computing, which may depend on
 * what it has found, opens no connection.
 */
export class Heartbeat {
  private readonly timer = setInterval(() => this.step(), STEP_MILLIS);
  private steps = 0;
  private ping: { readonly step: number; deadAt: number; silentSince: number } | undefined;

  constructor(
    private readonly door: Door,
    private readonly watch: Call,
    private readonly events: HeartbeatEvents,
  ) {}

  stop(): void {
    clearInterval(this.timer);
    this.ping = undefined;
  }

  private step(): void {
    const { ping, door } = this;
    this.steps++;
    if (ping === undefined) {
      if (this.steps % INTERVAL_STEPS === 0) {
        void this.sendPing();
      }
    } else if (this.steps === ping.step + stretched(PING_TIMEOUT_STEPS, door)) {
      // The step that is under way is no whole one.
      const tried = (): number => (ping.deadAt = this.steps + 1 + stretched(GRACE_STEPS, door));
      this.events.tryNewConnection().then(tried, tried);
    } else if (this.steps >= ping.deadAt) {
      this.events.dead(ping.silentSince);
    }
  }

  private async sendPing(): Promise<void> {
    // The network may change while the ping is under way.
    const ping = { step: this.steps, deadAt: Infinity, silentSince: performance.now() + STEP_MILLIS };
    this.ping = ping;
    await this.watch.ping();
    if (this.ping === ping) {
      this.ping = undefined;
      this.events.alive();
    }
  }
}
