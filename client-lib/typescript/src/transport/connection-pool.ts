import { asFailure, MorphogenError } from '../failure.js';
import { type Call, type Door, type Listener, nameOf } from './call.js';
import { Connection } from './connection.js';
import { Multiplexer } from './multiplexer.js';
import type { Reachability } from './reachability.js';
import { stretched } from './tor.js';

/** Leaves room for a call's other fields within 16 KiB. */
const MAX_SHARED_REQUEST_BYTES = 16_000;

/**
 * Makes calls with one request to the processes of a party. They share a connection, since browsers open connections to a
 * host one after another. A request that is too long for that gets its own.
 */
export class ConnectionPool {
  private readonly connections = new Map<Connection, { readonly url: string; readonly shared?: Multiplexer }>();
  private readonly children = new Set<ConnectionPool>();
  private isClosed = false;

  /** @param reachability given if the processes are nodes */
  constructor(
    readonly door: Door,
    private readonly reachability?: Reachability,
  ) {}

  /** Begins a call whose request is short. The listener is never called before this returns. */
  start(url: string, method: string, request: Uint8Array, listener: Listener): Call {
    const known = [...this.connections.values()].find((one) => one.url === url && one.shared?.hasRoom);
    return (known?.shared ?? this.connectShared(url, method)).start(method, request, listener);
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
      const isShared = request.length <= MAX_SHARED_REQUEST_BYTES;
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
        if (result !== undefined && !isShared) {
          finish();
        }
      };
      const listener = { received, ended: finish };
      const call = isShared
        ? this.start(url, method, request, listener)
        : this.startAlone(url, method, request, listener);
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

  private connectShared(url: string, method: string): Multiplexer {
    const listener: Listener = {
      received: (message) => shared.received(message),
      ended: (failure) => shared.ended(failure),
    };
    const connection = this.connect(url, method, listener, true);
    const shared = new Multiplexer(connection);
    this.connections.set(connection, { url, shared });
    return shared;
  }

  private startAlone(url: string, method: string, request: Uint8Array, listener: Listener): Pick<Call, 'close'> {
    const connection = this.connect(url, method, listener, false);
    this.connections.set(connection, { url });
    connection.send(request);
    return {
      close: () => {
        this.connections.delete(connection);
        connection.close();
      },
    };
  }

  private connect(url: string, method: string, listener: Listener, isShared: boolean): Connection {
    if (this.isClosed) {
      throw clientClosed();
    }
    const events: Listener = {
      received: (message) => listener.received(message),
      ended: (failure) => {
        this.connections.delete(connection);
        listener.ended(failure);
      },
    };
    const connection = new Connection(this.door, url, method, events, { reachability: this.reachability, isShared });
    return connection;
  }
}

export function clientClosed(): MorphogenError {
  return new MorphogenError('UNAVAILABLE', 'The client is closed.');
}
