import { asFailure, MorphogenError } from '../failure.js';
import { type Call, type Door, type Listener, nameOf } from './call.js';
import { Connection } from './connection.js';
import { Multiplexer } from './multiplexer.js';
import type { Reachability } from './reachability.js';
import { stretched } from './tor.js';

/** Leaves room for a call's other fields within 16 KiB. */
const MAX_SHARED_REQUEST_BYTES = 16_000;

/**
 * Makes calls with one request to the processes of a party. They share a connection where the process allows it, since
 * browsers open connections to a host one after another. Otherwise each has its own.
 */
export class ConnectionPool {
  private readonly connections = new Map<Connection, { readonly url: string; shared?: Multiplexer }>();
  private readonly children = new Set<ConnectionPool>();
  private isClosed = false;

  /** @param reachability given if the processes are nodes */
  constructor(
    readonly door: Door,
    private readonly reachability?: Reachability,
  ) {}

  /** Begins a call. The listener is never called before this returns. */
  start(url: string, method: string, request: Uint8Array, listener: Listener): Call {
    if (this.isClosed) {
      throw clientClosed();
    }
    const known = [...this.connections.values()].find((one) => one.url === url && one.shared?.hasRoom);
    return known !== undefined && request.length <= MAX_SHARED_REQUEST_BYTES
      ? known.shared!.start(method, request, listener)
      : this.connect(url, method, request, listener);
  }

  /**
   * Sends one request and reads the messages that come, until `take` returns something other than undefined, and returns
   * that. Fails with DEADLINE_PASSED if it takes too long. If the process ends the call before, returns what `atEnd` does,
   * or else fails with UNAVAILABLE.
   */
  ask<T>(
    url: string,
    method: string,
    request: Uint8Array,
    millis: number,
    take: (message: Uint8Array) => T | undefined,
    atEnd?: () => T,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      let result: T | undefined;
      const name = nameOf(this.door, url);
      const finish = (failure?: MorphogenError): void => {
        clearTimeout(timer);
        call.close();
        if (result !== undefined || (failure === undefined && atEnd)) {
          resolve(result ?? atEnd!());
        } else {
          reject(failure ?? new MorphogenError('UNAVAILABLE', `${name}: ended the call early.`));
        }
      };
      const received = (message: Uint8Array): void => {
        try {
          result ??= take(message);
        } catch (error) {
          return finish(asFailure(error));
        }
        // On a shared connection the call's end follows at once, and servers limit how many calls are cancelled.
        if (result !== undefined && !call.isShared()) {
          finish();
        }
      };
      const call = this.start(url, method, request, { received, ended: finish });
      const limit = stretched(millis, this.door);
      const late = (): MorphogenError =>
        new MorphogenError('DEADLINE_PASSED', `${name}: no answer within ${limit} ms.`);
      const timer = setTimeout(() => finish(late()), limit);
    });
  }

  /** Runs a task whose calls share no connection with any others. */
  async apart<T>(task: (own: ConnectionPool) => Promise<T>): Promise<T> {
    const own = new ConnectionPool(this.door);
    this.children.add(own);
    try {
      return await task(own);
    } finally {
      this.children.delete(own);
      own.close();
    }
  }

  /** Ends all connections, and fails their calls. */
  drop(why: MorphogenError): void {
    [...this.connections.keys()].forEach((connection) => connection.end(why));
  }

  close(): void {
    this.isClosed = true;
    this.drop(clientClosed());
    this.children.forEach((own) => own.close());
  }

  private connect(url: string, method: string, request: Uint8Array, listener: Listener): Call {
    const entry: { url: string; shared?: Multiplexer } = { url };
    let call: Call | undefined;
    const negotiated = (isShared: boolean): void => {
      if (isShared) {
        entry.shared = new Multiplexer(connection);
        call = entry.shared.start(method, request, listener);
      } else {
        connection.send(request);
      }
    };
    const events: Listener = {
      received: (message) => (entry.shared ?? listener).received(message),
      ended: (failure) => {
        this.connections.delete(connection);
        (entry.shared ?? listener).ended(failure);
      },
    };
    const close = (confirmed?: () => void): void => {
      this.connections.delete(connection);
      connection.close(confirmed);
    };
    const mayShare = request.length <= MAX_SHARED_REQUEST_BYTES;
    const options = { reachability: this.reachability, negotiated: mayShare ? negotiated : undefined };
    const connection = new Connection(this.door, url, method, events, options);
    this.connections.set(connection, entry);
    if (!mayShare) {
      connection.send(request);
    }
    return {
      isShared: () => call !== undefined,
      // Browsers send no ping frames. The closing handshake is the one thing that a server of release 0.5.0 answers.
      ping: () => call?.ping() ?? new Promise((resolve) => close(() => resolve())),
      close: () => (call === undefined ? close() : call.close()),
    };
  }
}

export function clientClosed(): MorphogenError {
  return new MorphogenError('UNAVAILABLE', 'The client is closed.');
}
