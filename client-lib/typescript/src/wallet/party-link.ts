import type { Client } from '../client.js';
import type { Connector } from '../connector.js';
import { asFailure, MorphogenError } from '../failure.js';
import { plainReader } from '../read/plain-reader.js';
import type { PartiesWithPlainReads } from './head/parties.js';
import { partiesOf } from './head/party-connection.js';
import { isOffline, outageOf } from './head/first-cause.js';

/** The pause after a failed attempt in which a party has answered. The transport paces all other attempts. */
const RETRY_MILLIS = 4000;

/** A provider's link to both parties. Until they have first answered, each poll of the chain head tries to connect. */
export class PartyLink {
  readonly parties: PartiesWithPlainReads;
  private hasConnected = false;
  private failure: MorphogenError | undefined;
  private retryAt = -Infinity;
  /** How many parties could not be reached in the last attempt that failed. */
  private unreachableCount = 0;

  constructor(private readonly connector: Connector) {
    this.parties = {
      ...partiesOf(connector.client),
      inTheClear: (block) => plainReader(this.client, block),
      unreachable: () => this.client.unreachableParties(),
      window: async () => {
        await this.connect();
        return this.parties.window();
      },
    };
  }

  get client(): Client {
    return this.connector.client;
  }

  get isConnected(): boolean {
    return this.hasConnected && this.outage === undefined;
  }

  /** Why there is no connection; undefined while there is one, or the first attempt has not ended. */
  get outage(): string | undefined {
    return this.hasConnected
      ? outageOf(this.parties)
      : this.failure && (outageOf(this.parties) ?? this.failure.message);
  }

  /** Connects now, or fails with the first cause. */
  async requireConnection(): Promise<void> {
    await this.connect().catch((error: unknown) => {
      const [outage, { reason, message, facts }] = [outageOf(this.parties), asFailure(error)];
      throw outage === undefined ? error : new MorphogenError(reason, `${outage} ${message}`, facts);
    });
  }

  private async connect(): Promise<void> {
    if (this.failure !== undefined && performance.now() < this.retryAt) {
      // The parties come back one after the other, and the pause must not add to the back-off of the second.
      this.client.retryUnreachable();
      if (this.parties.unreachable().length >= this.unreachableCount) {
        throw this.failure;
      }
    }
    try {
      await this.connector.connect();
    } catch (error) {
      this.failure = asFailure(error);
      this.unreachableCount = this.parties.unreachable().length;
      this.retryAt = performance.now() + (isOffline(this.parties) ? 0 : RETRY_MILLIS);
      throw error;
    }
    // The connector may have replaced its client.
    Object.assign(this.parties, partiesOf(this.client));
    this.hasConnected = true;
    this.retryAt = -Infinity;
  }

  close(): void {
    this.connector.close();
  }
}
