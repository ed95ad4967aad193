import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, concatBytes } from '@noble/hashes/utils.js';
import { asFailure, misbehaves, MorphogenError } from '../failure.js';
import { type PartyView, readView } from '../view/view.js';
import { ask, Call, type Door } from './call.js';
import { fetchRequest, readPiece } from './messages.js';
import { firstAnswer } from './side-by-side.js';
import { stretched } from './tor.js';

const GET = 'morphogen.v1.ClusterViewService/Get';
const WATCH = 'morphogen.v1.ClusterViewService/Watch';
const FETCH = 'morphogen.v1.SnapshotService/Fetch';
const EMPTY_REQUEST = new Uint8Array(0);
const PATIENCE_MILLIS = 10_000;
/** Without a view for so long, the next coordinator is asked too. */
const HEDGE_MILLIS = 1_000;
const MANIFEST_MILLIS = 30_000;
const MOST_MANIFEST_BYTES = 64 << 20;
/** A party sends a view with each block. After this time without one, another coordinator may know more. */
const SILENCE_MILLIS = 60_000;
/** How long a view counts as new if no coordinator sends further ones. */
const ALONE_MILLIS = 6_000;
/** The time in which a new view reaches all coordinators. */
const LAG_MILLIS = 10_000;

/**
 * Follows the cluster view of one party at one of its coordinators. It asks another one only when a lookup needs the
 * view and the last one is old, so nothing goes on in the background but the watch itself.
 */
export class Party {
  private newest: PartyView | undefined;
  private heardAt = 0;
  private watch: Call | undefined;
  private isClosed = false;
  /** Since when all coordinators have sent older views than the newest, and how many have. */
  private older = { since: 0, count: 0 };

  /** @param coordinators where they are, e.g. `wss://party.example:7200`; the one that has answered last comes first */
  constructor(
    private readonly door: Door,
    private coordinators: readonly string[],
  ) {}

  /**
   * Returns the party's newest view. If no coordinator can be reached, that is the last one, since nodes answer its
   * epochs without coordinators.
   */
  async view(): Promise<PartyView> {
    if (this.isClosed) {
      throw new MorphogenError('UNAVAILABLE', 'The client is closed.');
    }
    const age = Date.now() - this.heardAt;
    if (this.newest !== undefined && age < (this.watch === undefined ? ALONE_MILLIS : SILENCE_MILLIS)) {
      return this.newest;
    }
    try {
      const { process } = await firstAnswer(this.coordinators, {
        ask: (url, isOver) => this.follow(url, isOver),
        hedgeMillis: stretched(HEDGE_MILLIS, this.door),
        mayHedge: () => true,
        goesOn: (_, failure) => failure.isForAnotherCoordinator && !this.isClosed,
      });
      this.coordinators = [process, ...this.coordinators.filter((url) => url !== process)];
    } catch (error) {
      if (this.newest === undefined || !asFailure(error).isForAnotherCoordinator) {
        throw error;
      }
    }
    return this.newest!;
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
    const asked = await Promise.allSettled(this.coordinators.map((url) => this.get(url)));
    return asked.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
  }

  /** Goes on with this view, since the other party agrees with it and not with the newest one. */
  prefer(view: PartyView): void {
    this.newest = view;
  }

  /** Returns the text of a snapshot's manifest, whose SHA-256 names the snapshot. */
  async manifest(snapshot: string): Promise<string> {
    let last: MorphogenError | undefined;
    for (const url of this.coordinators) {
      try {
        const bytes = await this.fetch(url, snapshot);
        if (bytesToHex(sha256(bytes)) !== snapshot) {
          throw misbehaves(this.door.party, 'its manifest does not have the SHA-256 that names it');
        }
        return new TextDecoder().decode(bytes);
      } catch (error) {
        last = asFailure(error);
      }
    }
    throw last;
  }

  /** Returns where the party's coordinators are; nowhere once it is closed. */
  doors(): { readonly door: Door; readonly url: string }[] {
    return this.isClosed ? [] : this.coordinators.map((url) => ({ door: this.door, url }));
  }

  close(): void {
    this.isClosed = true;
    this.watch?.close();
  }

  private get(url: string): Promise<PartyView> {
    return ask(this.door, url, GET, EMPTY_REQUEST, PATIENCE_MILLIS, (view) => readView(this.door.party, view));
  }

  private fetch(url: string, snapshot: string): Promise<Uint8Array> {
    const pieces: Uint8Array[] = [];
    let length = 0;
    return ask(this.door, url, FETCH, fetchRequest(snapshot, 'manifest.json', 0), MANIFEST_MILLIS, (message) => {
      const { offset, data, totalBytes } = readPiece(message);
      if (offset !== length || totalBytes > MOST_MANIFEST_BYTES) {
        throw misbehaves(this.door.party, 'it sends its manifest out of order, or too long a one');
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
      // A coordinator with too many watchers still answers once.
      if (asFailure(error).reason !== 'BUSY') {
        throw error;
      }
      if (!this.accept(await this.get(url))) {
        throw this.isBehind(url);
      }
    }
  }

  private watchIfNewest(url: string, isOver: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (failure?: MorphogenError): void => {
        clearTimeout(timer);
        call.close();
        if (this.watch === call) {
          this.watch = undefined;
        }
        reject(failure ?? new MorphogenError('UNAVAILABLE', `${call.name}: sends no views.`));
      };
      const received = (message: Uint8Array): void => {
        const isNewest = this.accept(readView(this.door.party, message));
        if (this.watch === call) {
          return;
        }
        if (!isNewest || this.isClosed) {
          return end(this.isBehind(url));
        }
        clearTimeout(timer);
        this.watch?.close();
        this.watch = call;
        resolve();
      };
      const call = new Call(this.door, url, WATCH, { received, ended: end });
      const limit = stretched(PATIENCE_MILLIS, this.door);
      const late = () => new MorphogenError('DEADLINE_PASSED', `${call.name}: no view within ${limit} ms.`);
      const timer = setTimeout(() => end(late()), limit);
      isOver.addEventListener('abort', () => this.watch === call || end());
      call.send(EMPTY_REQUEST);
    });
  }

  private isBehind(url: string): MorphogenError {
    return new MorphogenError('UNAVAILABLE', `Party ${this.door.party}, ${url}: its view is not the newest.`);
  }

  /** Takes a view on if it is the newest; returns false if other coordinators should be asked first. */
  private accept(view: PartyView): boolean {
    const isOlder =
      this.newest !== undefined && (view.cluster !== this.newest.cluster || view.version < this.newest.version);
    // A party that serves nothing after a restart: its nodes still answer for what it served before.
    const isEmpty = isOlder && view.generations.length === 0;
    if (isOlder && !isEmpty && !this.hasRestarted()) {
      return false;
    }
    this.heardAt = Date.now();
    if (!isEmpty) {
      this.newest = view;
      this.older = { since: 0, count: 0 };
    }
    return true;
  }

  /**
   * Returns whether the party counts its views from the start again: all coordinators had time to get the newest, and
   * none did.
   */
  private hasRestarted(): boolean {
    this.older = { since: this.older.since || Date.now(), count: this.older.count + 1 };
    return this.older.count > this.coordinators.length && Date.now() - this.older.since >= LAG_MILLIS;
  }
}
