import { utf8ToBytes } from '@noble/hashes/utils.js';
import { asFailure, misbehaves, MorphogenError, reported } from '../failure.js';
import { stretched } from './tor.js';

/** As much of a WebSocket as a client needs. Browsers have it; in Node.js, the package `ws` does. */
export type WebSocketClass = new (url: string, protocols: string[]) => Socket;

/** The two kinds of WebSocket have events of different types. */
interface Socket {
  binaryType: string;
  onclose: ((event: any) => void) | null;
  onerror: ((event: any) => void) | null;
  onmessage: ((event: any) => void) | null;
  send(data: Uint8Array<ArrayBuffer>): void;
  close(): void;
}

/** How to reach the processes of one party. */
export interface Door {
  readonly party: number;
  /** What the party's operator has given to this client; empty if nothing. */
  readonly token: string;
  readonly webSocket: WebSocketClass;
  /** Whether its connections go through Tor. */
  readonly tor?: boolean;
}

/** What becomes of a call. */
export interface Listener {
  /** Called for each message that the process sends. */
  received(message: Uint8Array): void;
  /**
   * Called once, when the call has ended, unless the client has ended it. There is no failure if the process has ended
   * it.
   */
  ended(failure?: MorphogenError): void;
}

const PROTOCOL = 'morphogen';
const MOST_BYTES = 4 << 20;

/**
 * A call to a process of a party, over a WebSocket of its own. Sends nothing until the process has stated its party:
 * one that speaks for both parties would get both keys of a pair.
 */
export class Call {
  private readonly socket: InstanceType<WebSocketClass>;
  private waiting: Uint8Array[] = [];
  private state: 'opening' | 'open' | 'ended' = 'opening';

  /**
   * Opens the connection.
   *
   * @param url where the process is, e.g. `wss://node.example:7201`
   * @param method full name of the method, e.g. `morphogen.v1.QueryService/Query`
   */
  constructor(
    private readonly door: Door,
    private readonly url: string,
    method: string,
    private readonly listener: Listener,
  ) {
    this.socket = new door.webSocket(`${url}/${method}`, protocolsOf(door.token));
    this.socket.binaryType = 'arraybuffer';
    this.socket.onmessage = ({ data }) => this.read(data);
    // A close follows each error. In Node.js, one that nobody listens to ends the process.
    this.socket.onerror = () => {};
    this.socket.onclose = ({ code }) => this.end(code === 1000 && this.state === 'open' ? undefined : this.lost());
  }

  /** The process's name for messages. */
  get name(): string {
    return `Party ${this.door.party}, ${this.url}`;
  }

  /** Sends a message, or keeps it until the process has stated its party. Does nothing after the end. */
  send(message: Uint8Array): void {
    if (this.state === 'open') {
      this.socket.send(message as Uint8Array<ArrayBuffer>);
    } else if (this.state === 'opening') {
      this.waiting.push(message);
    }
  }

  /** Ends the call. The listener hears nothing more. */
  close(): void {
    this.state = 'ended';
    this.waiting = [];
    this.socket.close();
  }

  private read(data: unknown): void {
    if (this.state === 'ended') {
      return;
    }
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
      this.end(isKnown ? error : misbehaves(this.door.party, `${this.url} has sent what the protocol does not allow`));
    }
  }

  private open(first: unknown): void {
    // An empty text makes this throw.
    const { party } = JSON.parse(typeof first === 'string' ? first : '');
    if (party !== this.door.party) {
      throw misbehaves(this.door.party, `${this.url} speaks for another party`, {
        found: party === 0 || party === 1 ? `${party}` : 'none',
      });
    }
    this.state = 'open';
    this.waiting.forEach((message) => this.send(message));
    this.waiting = [];
  }

  private receive(message: Uint8Array): void {
    if (message.length > MOST_BYTES) {
      throw misbehaves(this.door.party, `${this.url} has sent more than 4 MiB at once`);
    }
    this.listener.received(message);
  }

  private end(failure?: MorphogenError): void {
    if (this.state !== 'ended') {
      this.close();
      this.listener.ended(failure);
    }
  }

  private lost(): MorphogenError {
    return new MorphogenError('UNAVAILABLE', `${this.name}: the connection was refused or lost.`);
  }
}

function protocolsOf(token: string): string[] {
  if (token === '') {
    return [PROTOCOL];
  }
  const base64 = btoa(String.fromCharCode(...utf8ToBytes(token)));
  return [PROTOCOL, `token.${base64.replace(/\+/g, '-').replace(/\//g, '_').replace(/=+$/, '')}`];
}

/**
 * Sends one request and reads the messages that come, until `take` returns something other than undefined, and returns
 * that. Fails with DEADLINE_PASSED if it takes too long. If the process ends the call before, returns what `atEnd` does, or
 * else fails with UNAVAILABLE.
 */
export function ask<T>(
  door: Door,
  url: string,
  method: string,
  request: Uint8Array,
  millis: number,
  take: (message: Uint8Array) => T | undefined,
  atEnd?: () => T,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const finish = (settle: () => void) => {
      clearTimeout(timer);
      call.close();
      settle();
    };
    const early = () => new MorphogenError('UNAVAILABLE', `${call.name}: ended the call early.`);
    const call = new Call(door, url, method, {
      received(message) {
        try {
          const result = take(message);
          if (result !== undefined) {
            finish(() => resolve(result));
          }
        } catch (error) {
          finish(() => reject(asFailure(error)));
        }
      },
      ended: (failure) =>
        finish(() => (failure === undefined && atEnd ? resolve(atEnd()) : reject(failure ?? early()))),
    });
    const limit = stretched(millis, door);
    const late = () => new MorphogenError('DEADLINE_PASSED', `${call.name}: no answer within ${limit} ms.`);
    const timer = setTimeout(() => finish(() => reject(late())), limit);
    call.send(request);
  });
}
