import { utf8ToBytes } from '@noble/hashes/utils.js';
import { asFailure, misbehaves, MorphogenError, reported } from '../failure.js';
import { type Door, type Listener, nameOf, type WebSocketClass } from './call.js';
import type { NodeConnection, Reachability } from './reachability.js';

const PROTOCOL = 'morphogen';
const SHARED_PROTOCOL = 'morphogen.shared';
export const MAX_MESSAGE_BYTES = 4 << 20;

interface Options {
  /** Decides when a connection to a node may be tried. */
  readonly reachability?: Reachability | undefined;
  /** Whether calls share the connection. */
  readonly isShared?: boolean;
}

/**
 * A WebSocket to a process of a party. Sends nothing until the process has stated its party: one that speaks for both
 * parties would get both keys of a pair.
 */
export class Connection implements NodeConnection {
  readonly name: string;
  private socket: InstanceType<WebSocketClass> | undefined;
  private waiting: Uint8Array[] = [];
  private state: 'opening' | 'open' | 'ended' = 'opening';
  /** Only Node.js tells why a connection has failed. */
  private cause: string | undefined;

  /**
   * Opens the connection. The listener is never called before this returns.
   *
   * @param url where the process is, e.g. `wss://node.example:7201`
   * @param method full name of the method, e.g. `morphogen.v1.QueryService/Query`
   */
  constructor(
    private readonly door: Door,
    private readonly url: string,
    private readonly method: string,
    private readonly listener: Listener,
    private readonly options: Options = {},
  ) {
    this.name = nameOf(door, url);
    if (options.reachability === undefined) {
      this.start();
    } else {
      options.reachability.add(this);
    }
  }

  get isOpen(): boolean {
    return this.state === 'open';
  }

  start(): void {
    const protocols = [...protocolsOf(this.door.token), ...(this.options.isShared ? [SHARED_PROTOCOL] : [])];
    try {
      this.socket = new this.door.webSocket(`${this.url}/${this.method}`, protocols);
    } catch (error) {
      return queueMicrotask(() => this.end(this.forbidden(error)));
    }
    this.socket.binaryType = 'arraybuffer';
    this.socket.onmessage = ({ data }) => this.read(data);
    // A close follows each error. In Node.js, one that nobody listens to ends the process.
    this.socket.onerror = (event) => (this.cause ||= event?.message || event?.error?.code);
    this.socket.onclose = ({ code }) => this.end(code === 1000 && this.state === 'open' ? undefined : this.lost());
  }

  /** Sends a message, or keeps it until the process has stated its party. Does nothing after the end. */
  send(message: Uint8Array): void {
    if (this.state === 'open') {
      this.socket!.send(message as Uint8Array<ArrayBuffer>);
    } else if (this.state === 'opening') {
      this.waiting.push(message);
    }
  }

  /** Closes the connection. The listener hears nothing more. */
  close(): void {
    this.state = 'ended';
    this.waiting = [];
    this.socket?.close();
    this.options.reachability?.remove(this);
  }

  /** Closes the connection, and tells the listener. */
  end(failure?: MorphogenError): void {
    if (this.state === 'opening' && this.socket && failure) {
      this.options.reachability?.handshakeFailed(failure);
    }
    if (this.state !== 'ended') {
      this.close();
      this.listener.ended(failure);
    }
  }

  private read(data: unknown): void {
    if (this.state === 'ended') {
      return;
    }
    this.options.reachability?.heard(this);
    try {
      if (this.state === 'opening') {
        this.open(data);
      } else if (typeof data === 'string') {
        const { reason, message, facts } = JSON.parse(data);
        this.end(reported(this.name, `${reason}`, `${message}`, { ...facts }));
      } else {
        this.receive(new Uint8Array(data as ArrayBuffer));
      }
    } catch (error) {
      const isKnown = error instanceof MorphogenError;
      this.end(isKnown ? error : misbehaves(this.door.party, `${this.url} violated the protocol`));
    }
  }

  private open(first: unknown): void {
    // An empty text makes this throw.
    const { party, shared } = JSON.parse(typeof first === 'string' ? first : '');
    if (party !== this.door.party) {
      throw misbehaves(this.door.party, `${this.url} speaks for another party`, {
        found: party === 0 || party === 1 ? `${party}` : 'none',
      });
    }
    if (this.options.isShared && shared !== true) {
      throw misbehaves(this.door.party, `${this.url} does not let calls share a connection`);
    }
    this.state = 'open';
    this.waiting.splice(0).forEach((message) => this.send(message));
  }

  private receive(message: Uint8Array): void {
    if (message.length > MAX_MESSAGE_BYTES) {
      throw misbehaves(this.door.party, `${this.url} has sent more than 4 MiB at once`);
    }
    this.listener.received(message);
  }

  private forbidden(error: unknown): MorphogenError {
    return (error as Error | undefined)?.name === 'SecurityError' && this.url.startsWith('ws:')
      ? new MorphogenError(
          'REQUEST_INVALID',
          `${this.name}: an https page needs parties with TLS, onion services too. ` +
            'Name the party with https://, or serve the page from http://NAME.onion.',
        )
      : asFailure(error);
  }

  private lost(): MorphogenError {
    const what = this.state === 'open' ? 'the connection was lost' : 'there is no connection';
    const why = globalThis.navigator?.onLine === false ? 'this machine is offline' : this.cause;
    return new MorphogenError('UNAVAILABLE', `${this.name}: ${what}${why ? ` (${why})` : ''}.`);
  }
}

function protocolsOf(token: string): string[] {
  if (token === '') {
    return [PROTOCOL];
  }
  const base64 = btoa(String.fromCharCode(...utf8ToBytes(token)));
  return [PROTOCOL, `token.${base64.replace(/\+/g, '-').replace(/\//g, '_').replace(/=+$/, '')}`];
}
