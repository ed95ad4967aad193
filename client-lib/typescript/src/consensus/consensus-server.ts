import type { BeaconApi } from './beacon-api.js';
import type { ChainConfig } from './chain-config.js';
import type { Problem, Warning } from './problem.js';
import { compareSpec } from './spec-comparison.js';

const SPEC_INTERVAL_MILLIS = 3_600_000;
/** A server that was replaced may never be asked again, so its warning has to end by itself. */
const FAILURE_SHOWN_MILLIS = 3_600_000;

/** One consensus client, with what the light client remembers of it. Times are Unix milliseconds. */
export class ConsensusServer {
  configWarning: Warning | undefined;
  private specAskedAt = -Infinity;
  private finalityQuarter: number | undefined;
  private failure: Warning | undefined;
  private failedAt = -Infinity;

  /** @param label begins messages about this server, in place of its URL, which may hold a key */
  constructor(
    readonly api: BeaconApi,
    private readonly config: ChainConfig,
    readonly label: string,
  ) {}

  async compareSpecIfDue(now: number): Promise<void> {
    if (Math.abs(now - this.specAskedAt) >= SPEC_INTERVAL_MILLIS) {
      this.specAskedAt = now;
      try {
        const warning = compareSpec(this.config, await this.api.spec());
        this.configWarning = warning && { ...warning, message: this.label + warning.message };
      } catch {
        // Nothing rests on the server's config, and many proxies serve only the light-client routes.
      }
    }
  }

  /** Returns true once in each quarter of an epoch. */
  claimFinalityPoll(slot: number): boolean {
    const before = this.finalityQuarter;
    this.finalityQuarter = Math.floor((4 * slot) / this.config.slotsPerEpoch);
    return this.finalityQuarter !== before;
  }

  /** The first reason stands while failures go on, so that a server cannot flood the user by varying them. */
  recordFailure(why: Problem, now: number): void {
    const message = `The light client had to use another server within the last hour. ${this.label}${why.message}`;
    this.failure = this.failureWarning(now) ?? { code: 'SERVER_FAILED', message };
    this.failedAt = now;
  }

  failureWarning(now: number): Warning | undefined {
    return Math.abs(now - this.failedAt) < FAILURE_SHOWN_MILLIS ? this.failure : undefined;
  }
}
