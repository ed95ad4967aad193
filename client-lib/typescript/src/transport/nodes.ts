import { AvoidedNodes } from './avoided-nodes.js';
import { awaitRetry, retryAfter } from './busy-retries.js';
import type { Door, Listener } from './call.js';
import { Connection } from './connection.js';
import { clientClosed, ConnectionPool } from './connection-pool.js';
import { asFailure, misbehaves, MorphogenError } from '../failure.js';
import { Hedging, MARGIN_MILLIS, type Shape } from './hedging.js';
import {
  cancelRequest,
  type EpochName,
  overflowRequest,
  readAnswer,
  readOverflowEntries,
  type WayRows,
  withId,
} from './messages.js';
import { Reachability } from './reachability.js';
import { urlIn } from './separation.js';
import { firstAnswer } from './side-by-side.js';
import { stretched } from './tor.js';
import type { Replica } from '../view/view.js';
import { randomFraction } from '../read/batch.js';

const IDLE_MILLIS = 60_000;
const MAX_ATTEMPTS = 3;

/** A query without its id, and what is public of it. */
export interface Query {
  readonly message: Uint8Array;
  readonly shape: Shape;
  readonly lanes: number;
  readonly folds: number;
  /** How long the client's own earlier queries may delay this one. No hedge is sent for that. */
  readonly queuedMillis?: number;
}

/** The nodes of one party, with a connection to each that was asked within the last minute. */
export class Nodes {
  private readonly streams = new Map<string, NodeStream>();
  private readonly avoided = new AvoidedNodes();
  /** Spreads clients over the replicas. */
  private readonly usualFirst = Math.floor(randomFraction() * 2 ** 30);
  private readonly hedging: Hedging;
  private readonly pool: ConnectionPool;
  private isClosed = false;

  /** @param scheme `wss` or `ws`, as the party's coordinators have it */
  constructor(
    private readonly door: Door,
    private readonly scheme: string,
    private readonly reachability = new Reachability(),
  ) {
    this.pool = new ConnectionPool(door, reachability);
    this.hedging = new Hedging(stretched(MARGIN_MILLIS, door));
  }

  /**
   * Returns the replicas to ask, one after another: from a random one on, but those with a connection first, and those that
   * failed recently last. If the view calls none ready, all of them, because it may be older than what they hold.
   *
   * @param first for a wave: which replica to begin with, counted round
   */
  attempts(replicas: readonly Replica[], first?: number): string[] {
    // Without Tor, DNS would be asked for an onion address.
    const reachable = replicas.filter(({ web }) => web !== '' && (this.door.tor || !/\.onion\.?:\d+$/i.test(web)));
    const ready = reachable.filter(({ isReady }) => isReady);
    const rank = (web: string) =>
      this.avoided.contains(web) ? 2 : first !== undefined || this.streams.has(web) ? 0 : 1;
    // In the view's order, one number uses all nodes of a party.
    const all = [...new Set((ready.length > 0 ? ready : reachable).map(({ web }) => web))];
    return all
      .map((_, i) => all[((first ?? this.usualFirst) + i) % all.length])
      .sort((one, other) => rank(one) - rank(other))
      .slice(0, MAX_ATTEMPTS);
  }

  /** Connects to one of these replicas, since a browser takes some milliseconds for that. */
  prepare(replicas: readonly Replica[]): void {
    this.attempts(replicas)
      .slice(0, 1)
      .forEach((node) => this.stream(node));
  }

  /**
   * Sends a query to one of these nodes, and the same bytes to the next if that one fails or is late; the first answer counts.
   * Each gets an equal part of the remaining time. When none is left to ask, those that were busy are asked again at the time
   * that they have named.
   */
  async ask(nodes: readonly string[], query: Query, millis: number): Promise<readonly WayRows[]> {
    const end = performance.now() + stretched(millis, this.door);
    const hedgeMillis = this.hedging.begin(query.shape) + (query.queuedMillis ?? 0);
    const refusals = new Map<string, MorphogenError>();
    for (let asked = nodes, retries = 0; ; retries++) {
      try {
        return await this.askOnce(asked, query, { end, hedgeMillis }, refusals);
      } catch (error) {
        const [busy] = [...refusals]
          .filter(([, why]) => retryAfter(why) < Infinity)
          .sort(([, one], [, other]) => retryAfter(one) - retryAfter(other));
        if (busy === undefined || !asFailure(error).isForAnotherReplica) {
          throw error;
        }
        await awaitRetry(busy[1], retries, end);
        asked = [busy[0]];
      }
    }
  }

  /** @param refusals gets the last failure of each node */
  private async askOnce(
    nodes: readonly string[],
    query: Query,
    { end, hedgeMillis }: { readonly end: number; readonly hedgeMillis: number },
    refusals: Map<string, MorphogenError>,
  ): Promise<readonly WayRows[]> {
    const { process, answer, millis, overtaken } = await firstAnswer(nodes, {
      ask: async (node, isOver, left) => {
        const rows = await this.stream(node).ask(query.message, Math.max(0, end - performance.now()) / left, isOver);
        // Rows in other lanes or folds would spoil the sum, and another replica may do better.
        if (rows.some((way) => way.lanes !== query.lanes || way.folds !== query.folds)) {
          throw new MorphogenError('UNAVAILABLE', `${node}: answered with the wrong lanes or folds.`);
        }
        return rows;
      },
      hedgeMillis,
      // A replica that has just failed would only use up the allowance.
      mayHedge: (next) => !this.avoided.hasJustFailed(next) && this.hedging.tryHedge(),
      goesOn: (node, failure) => {
        refusals.set(node, failure);
        if (failure.reason === 'DEADLINE_PASSED') {
          this.avoided.wasSilent(node);
        } else if (failure.isForAnotherReplica) {
          this.avoided.failed(node);
        }
        return failure.isForAnotherReplica && performance.now() < end;
      },
    });
    this.hedging.answered(query.shape, millis);
    this.avoided.answered(process);
    overtaken.forEach((node) => this.avoided.wasSilent(node));
    return answer;
  }

  /** Returns the list of an epoch's keys without a row, which is public, from one node. */
  overflow(node: string, at: EpochName, millis: number): Promise<Uint8Array> {
    return this.callOnce(node, 'Overflow', overflowRequest(at), millis, readOverflowEntries);
  }

  /**
   * Calls a method with one answer, apart from the queries, and again when a busy node says. Its failure leaves the choice
   * of replicas as it is.
   */
  async callOnce<T>(
    node: string,
    method: string,
    request: Uint8Array,
    millis: number,
    read: (answer: Uint8Array) => T,
  ): Promise<T> {
    const end = performance.now() + millis;
    for (let left = millis, retries = 0; !this.isClosed; left = end - performance.now(), retries++) {
      try {
        return await this.pool.ask(this.urlOf(node), `morphogen.v1.QueryService/${method}`, request, left, read);
      } catch (error) {
        await awaitRetry(asFailure(error), retries, end);
      }
    }
    throw clientClosed();
  }

  close(): void {
    this.isClosed = true;
    this.pool.close();
    this.streams.forEach((stream) => stream.end(clientClosed()));
  }

  private urlOf(node: string): string {
    return urlIn(this.scheme, node, this.door.tor);
  }

  private stream(node: string): NodeStream {
    if (this.isClosed) {
      throw clientClosed();
    }
    const known = this.streams.get(node);
    if (known !== undefined) {
      return known;
    }
    const opened = new NodeStream(this.door, this.urlOf(node), this.reachability, () => this.streams.delete(node));
    this.streams.set(node, opened);
    return opened;
  }
}

/**
 * A connection with queries to one node. It ends after a minute without queries, and as soon as one is not answered in
 * time: a browser does not tell that a connection is dead, as it is after the computer has slept.
 */
class NodeStream implements Listener {
  private readonly connection: Connection;
  private readonly waiting = new Map<number, (outcome: readonly WayRows[] | MorphogenError) => void>();
  private lastId = 0;
  private idle: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly door: Door,
    private readonly url: string,
    reachability: Reachability,
    private readonly onEnd: () => void,
  ) {
    this.connection = new Connection(door, url, 'morphogen.v1.QueryService/Query', this, { reachability });
    this.waitForQueries();
  }

  /** A query that is over is cancelled. The node still answers it, or else counts as dead. */
  ask(query: Uint8Array, millis: number, isOver: AbortSignal): Promise<readonly WayRows[]> {
    const id = ++this.lastId;
    clearTimeout(this.idle);
    const late = () => new MorphogenError('DEADLINE_PASSED', `${this.connection.name}: no answer in time.`);
    const timer = setTimeout(() => this.end(late()), millis);
    const answer = new Promise<readonly WayRows[]>((resolve, reject) => {
      this.waiting.set(id, (outcome) => {
        clearTimeout(timer);
        return outcome instanceof MorphogenError ? reject(outcome) : resolve(outcome);
      });
    });
    this.connection.send(withId(id, query));
    isOver.addEventListener('abort', () => this.connection.send(cancelRequest(id)));
    return answer;
  }

  received(message: Uint8Array): void {
    const { id, outcome } = readAnswer(this.connection.name, message);
    if (id < 1 || id > this.lastId) {
      throw misbehaves(this.door.party, `${this.url} sent an unsolicited answer`);
    }
    this.settle(id, outcome);
  }

  ended(failure?: MorphogenError): void {
    this.onEnd();
    const why = failure ?? new MorphogenError('UNAVAILABLE', `${this.connection.name}: closed the connection.`);
    [...this.waiting.keys()].forEach((id) => this.settle(id, why));
    clearTimeout(this.idle);
  }

  end(why: MorphogenError): void {
    this.connection.close();
    this.ended(why);
  }

  private settle(id: number, outcome: readonly WayRows[] | MorphogenError): void {
    const settle = this.waiting.get(id);
    this.waiting.delete(id);
    settle?.(outcome);
    if (this.waiting.size === 0) {
      this.waitForQueries();
    }
  }

  private waitForQueries(): void {
    clearTimeout(this.idle);
    this.idle = setTimeout(() => this.end(new MorphogenError('UNAVAILABLE', 'idle')), IDLE_MILLIS);
  }
}
