import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, concatBytes } from '@noble/hashes/utils.js';
import { asFailure, misbehaves, MorphogenError } from '../failure.js';
import { type PartyView, readView } from '../view/view.js';
import { type Call, type Door, nameOf } from './call.js';
import { clientClosed, ConnectionPool } from './connection-pool.js';
import { Heartbeat } from './heartbeat.js';
import { fetchRequest, readPiece, watchRequest } from './messages.js';
import { Reachability } from './reachability.js';
import { urlIn } from './separation.js';
import { firstAnswer } from './side-by-side.js';
import { isOnion, stretched } from './tor.js';

const GET = 'morphogen.v1.ClusterViewService/Get';
const WATCH = 'morphogen.v1.ClusterViewService/Watch';
const FETCH = 'morphogen.v1.SnapshotService/Fetch';
const EMPTY_REQUEST = new Uint8Array(0);
const VIEW_TIMEOUT_MILLIS = 10_000;
/** Without a view for so long, the next coordinator is asked too. */
const HEDGE_MILLIS = 1_000;
const MANIFEST_MILLIS = 30_000;
const MAX_MANIFEST_BYTES = 64 << 20;
/** A party sends a view with each block. After this time without one, another coordinator may know more. */
const SILENCE_MILLIS = 60_000;
/** How long a view counts as new if no coordinator sends further ones. */
const ALONE_MILLIS = 6_000;
/** The time in which a new view reaches all coordinators. */
const LAG_MILLIS = 10_000;
/** The pauses for a party that is cut off allow a dozen connections in the first minute. */
const FIRST_RETRY_MILLIS = 500;
const MAX_RETRY_MILLIS = 6_000;

interface Watch {
  readonly url: string;
  readonly call: Call;
  readonly heartbeat: Heartbeat;
  readonly since: number;
}

/**
 * Follows the cluster view of one party at one of its coordinators. It asks another one only when a lookup needs the
 * view and the last one is old, so nothing goes on in the background but the watch and its heartbeat.
 */
export class Party {
  private newest: PartyView | undefined;
  readonly reachability = new Reachability();
  private readonly pool: ConnectionPool;
  /** From when on a coordinator is asked if the view is needed. */
  private dueAt = 0;
  /** When the watch last showed life, by the wall clock: only that goes on while the machine sleeps. */
  private aliveAt = 0;
  private watch: Watch | undefined;
  private asking: Promise<void> | undefined;
  /** Set while no coordinator answers. */
  private outage: { readonly firstCause: MorphogenError; retries: number } | undefined;
  private viewsReceived = 0;
  private lastLackedZooKeeper = false;
  private isClosed = false;
  /** Since when all coordinators have sent older views than the newest, and how many have. */
  private older = { since: 0, count: 0 };

  /** Those of `stored`, once the configured ones have failed at the start. */
  private recalled: readonly string[] = [];
  /** With those of the view, and the recalled ones. The last to answer comes first. */
  private coordinators: readonly string[];
  /** When no coordinator that answered had ZooKeeper. For a while after that, lookups do not wait for the next try. */
  private settledAt = -Infinity;

  /**
   * @param configured where the coordinators are, e.g. `wss://party.example:7200`
   * @param stored where they were at an earlier start, each as host:port
   */
  constructor(
    private readonly door: Door,
    private readonly configured: readonly string[],
    private stored: readonly string[] = [],
  ) {
    this.coordinators = configured;
    this.pool = new ConnectionPool(door);
  }

  /** Replaces the coordinators that the view has named, each as host:port. */
  learn(names: readonly string[]): void {
    const { configured, coordinators, door } = this;
    const urls = [...names, ...this.recalled].map(
      (name) => new URL(urlIn(configured[0].split(':')[0], name, door.tor)).origin,
    );
    const all = [...configured, ...urls.filter((url) => door.tor || !isOnion(url))];
    this.coordinators = [...new Set([...coordinators.filter((url) => all.includes(url)), ...all])];
    if (this.watch !== undefined && this.prefersAnother(this.newest)) {
      this.stopWatching();
      this.dueAt = 0;
    }
  }

  /**
   * Returns the party's newest view. If no coordinator can be reached, that is the last one, since nodes answer its
   * epochs without coordinators.
   */
  async view(): Promise<PartyView> {
    if (this.isClosed) {
      throw clientClosed();
    }
    if (this.watch !== undefined && Date.now() - this.aliveAt > SILENCE_MILLIS) {
      this.dropConnections(this.watch.url, Infinity);
    }
    if (performance.now() >= this.dueAt) {
      this.asking ??= (this.stored.length > 0 ? this.askAtStart() : this.askCoordinators()).finally(
        () => (this.asking = undefined),
      );
      this.asking.catch(() => {});
      if (Math.abs(Date.now() - this.settledAt) >= SILENCE_MILLIS) {
        await this.asking;
      }
    }
    if (this.newest === undefined) {
      throw this.outage!.firstCause;
    }
    return this.newest;
  }

  /** Whether every coordinator has failed since one last sent a view. */
  get isCutOff(): boolean {
    return this.outage !== undefined;
  }

  /** Asks a coordinator in the background, if that is due. The next call of `view` reports a failure that lasts. */
  refresh(): void {
    this.view().catch(() => {});
  }

  /** Returns the number that the party states. Only one that states the expected number is followed. */
  async statedNumber(): Promise<number> {
    try {
      return (await this.view()).party;
    } catch (error) {
      const other = 1 - this.door.party;
      if (asFailure(error).facts.found !== `${other}`) {
        throw error;
      }
      return other;
    }
  }

  /** The chain id in the party's newest view. */
  get chainId(): number | undefined {
    return this.newest?.chainId;
  }

  /** Returns the views of all coordinators that answer. */
  async allViews(): Promise<PartyView[]> {
    const asked = await Promise.allSettled(this.doors().map(({ url }) => this.get(url)));
    return asked.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
  }

  /** Goes on with this view, since the other party agrees with it and not with the newest one. */
  prefer(view: PartyView): void {
    this.newest = view;
  }

  /** Returns the text of a snapshot's manifest, whose SHA-256 names the snapshot. */
  async manifest(snapshot: string): Promise<string> {
    let last = this.outage?.firstCause ?? clientClosed();
    for (const { url } of this.doors()) {
      try {
        const bytes = await this.fetch(url, snapshot);
        if (bytesToHex(sha256(bytes)) !== snapshot) {
          throw misbehaves(this.door.party, 'its manifest does not match its SHA-256');
        }
        return new TextDecoder().decode(bytes);
      } catch (error) {
        last = asFailure(error);
      }
    }
    throw last;
  }

  /**
   * Returns where the party's coordinators are; nowhere while it is cut off, or once it is closed.
   *
   * @param isApart leaves out the view's addresses, which would tie a connection to this client
   */
  doors(isApart = false): { readonly pool: ConnectionPool; readonly url: string }[] {
    const urls = isApart ? this.configured : this.coordinators;
    return this.isClosed || this.isCutOff ? [] : urls.map((url) => ({ pool: this.pool, url }));
  }

  close(): void {
    this.isClosed = true;
    this.stopWatching();
    this.pool.close();
  }

  /** A stored name could mark this client, so it is used only once no configured host has a view to go on with. */
  private async askAtStart(): Promise<void> {
    const { stored, configured } = this;
    await this.askCoordinators();
    this.stored = [];
    if (!this.isClosed && (!this.newest?.generations.length || this.newest.isZooKeeperAway === true)) {
      this.recalled = stored;
      this.learn([]);
      const others = this.coordinators.filter((url) => !configured.includes(url));
      if (others.length > 0) {
        this.stopWatching();
        this.coordinators = [...others, ...configured];
        this.newest = this.outage = undefined;
        await this.askCoordinators();
      }
    }
  }

  /** Asks all coordinators; or, if all have failed, the one whose turn it is. */
  private async askCoordinators(): Promise<void> {
    const { coordinators, outage, viewsReceived } = this;
    const began = performance.now();
    const asked = outage === undefined ? coordinators : [coordinators[outage.retries++ % coordinators.length]];
    try {
      const { process } = await firstAnswer(asked, {
        ask: (url, isOver) => this.follow(url, isOver),
        hedgeMillis: stretched(HEDGE_MILLIS, this.door),
        mayHedge: () => true,
        goesOn: (_, failure) => failure.isForAnotherCoordinator && !this.isClosed,
      });
      this.coordinators = [...new Set([process, ...this.coordinators])];
      this.settledAt = -Infinity;
    } catch (error) {
      const failure = asFailure(error);
      if (!failure.isForAnotherCoordinator) {
        this.outage = undefined;
        throw error;
      }
      if (this.viewsReceived === viewsReceived) {
        this.outage ??= { firstCause: failure, retries: 0 };
        this.reachability.watchFailed(failure);
        const pause = Math.min(FIRST_RETRY_MILLIS * 2 ** this.outage.retries, MAX_RETRY_MILLIS);
        this.dueAt = began + pause * (1 + Math.random() / 8);
      } else if (this.lastLackedZooKeeper) {
        this.settledAt = Date.now();
        this.dueAt = performance.now() + LAG_MILLIS;
      }
    }
  }

  private get(url: string, pool = this.pool): Promise<PartyView> {
    return pool.ask(url, GET, EMPTY_REQUEST, VIEW_TIMEOUT_MILLIS, (view) => readView(this.door.party, view));
  }

  private fetch(url: string, snapshot: string): Promise<Uint8Array> {
    const pieces: Uint8Array[] = [];
    let length = 0;
    return this.pool.ask(url, FETCH, fetchRequest(snapshot, 'manifest.json', 0), MANIFEST_MILLIS, (message) => {
      const { offset, data, totalBytes } = readPiece(message);
      if (offset !== length || totalBytes > MAX_MANIFEST_BYTES) {
        throw misbehaves(this.door.party, 'its manifest is out of order or too long');
      }
      pieces.push(data);
      length += data.length;
      return length >= totalBytes ? concatBytes(...pieces) : undefined;
    });
  }

  /** Watches a coordinator in place of the one before, if its first view is the newest; fails otherwise. */
  private async follow(url: string, isOver: AbortSignal): Promise<void> {
    try {
      await this.watchIfNewest(url, isOver);
    } catch (error) {
      const { reason, message } = asFailure(error);
      // A coordinator with too many watchers still answers once.
      if (reason !== 'BUSY') {
        throw this.configured.includes(url) ? error : new MorphogenError('UNAVAILABLE', message);
      }
      if (!this.accept(await this.get(url))) {
        throw this.isBehind(url);
      }
    }
  }

  private watchIfNewest(url: string, isOver: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const name = nameOf(this.door, url);
      const end = (failure?: MorphogenError): void => {
        clearTimeout(timer);
        call.close();
        const why = failure ?? new MorphogenError('UNAVAILABLE', `${name}: sends no views.`);
        if (this.watch?.call === call) {
          // A coordinator that ends each watch at once is not asked in a loop.
          this.dueAt = this.watch.since + ALONE_MILLIS;
          this.stopWatching();
          this.reachability.watchFailed(why);
        }
        reject(why);
      };
      let view: PartyView | undefined;
      const received = (message: Uint8Array): void => {
        view = readView(this.door.party, message, view);
        const isNewest = this.accept(view);
        if (this.watch?.call === call && !this.prefersAnother(view)) {
          return;
        }
        if (!isNewest || this.isClosed) {
          return end(this.isBehind(url));
        }
        clearTimeout(timer);
        this.startWatching(url, call);
        resolve();
      };
      const call = this.pool.start(url, WATCH, watchRequest(), { received, ended: end });
      const limit = stretched(VIEW_TIMEOUT_MILLIS, this.door);
      const late = () => new MorphogenError('DEADLINE_PASSED', `${name}: no view within ${limit} ms.`);
      const timer = setTimeout(() => end(late()), limit);
      isOver.addEventListener('abort', () => this.watch?.call === call || end());
    });
  }

  private startWatching(url: string, call: Call): void {
    this.stopWatching();
    const heartbeat = new Heartbeat(this.door, call, {
      tryNewConnection: () => this.pool.apart((own) => this.get(url, own)),
      alive: () => (this.aliveAt = Date.now()),
      dead: (since) => {
        this.dropConnections(url, since);
        this.refresh();
      },
    });
    this.watch = { url, call, heartbeat, since: performance.now() };
    this.dueAt = this.watch.since + SILENCE_MILLIS;
  }

  private stopWatching(): void {
    this.watch?.heartbeat.stop();
    this.watch?.call.close();
    this.watch = undefined;
  }

  /** Gives up the watch, and the party's other connections that have been silent since this time. */
  private dropConnections(url: string, since: number): void {
    const message = `${nameOf(this.door, url)}: the connection fell silent: the network has changed or is down.`;
    const why = new MorphogenError('UNAVAILABLE', message);
    this.stopWatching();
    this.dueAt = 0;
    this.pool.drop(why);
    this.reachability.watchFailed(why);
    this.reachability.dropSilent(since);
  }

  private isBehind(url: string): MorphogenError {
    return new MorphogenError('UNAVAILABLE', `Party ${this.door.party}, ${url}: its view is not the newest.`);
  }

  /** Takes a view on if it is the newest; returns false if other coordinators should be asked first. */
  private accept(view: PartyView): boolean {
    this.viewsReceived++;
    this.lastLackedZooKeeper = this.prefersAnother(view);
    this.aliveAt = Date.now();
    this.outage = undefined;
    this.reachability.viewArrived();
    const isOlder =
      this.newest !== undefined && (view.cluster !== this.newest.cluster || view.version < this.newest.version);
    // A party that serves nothing after a restart: its nodes still answer for what it served before.
    const isEmpty = isOlder && view.generations.length === 0;
    if (isOlder && !isEmpty && (this.prefersAnother(view) || !this.hasRestarted())) {
      return false;
    }
    this.dueAt = performance.now() + (this.watch === undefined ? ALONE_MILLIS : SILENCE_MILLIS);
    if (!isEmpty) {
      this.newest = view;
      this.older = { since: 0, count: 0 };
    }
    return !this.prefersAnother(view);
  }

  private prefersAnother(view: PartyView | undefined): boolean {
    return view?.isZooKeeperAway === true && this.coordinators.length > 1;
  }

  /**
   * Returns whether the party counts its views from the start again: all coordinators had time to get the newest, and
   * none did.
   */
  private hasRestarted(): boolean {
    this.older = { since: this.older.since || performance.now(), count: this.older.count + 1 };
    return this.older.count > this.coordinators.length && performance.now() - this.older.since >= LAG_MILLIS;
  }
}
