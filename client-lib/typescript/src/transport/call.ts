import type { MorphogenError } from '../failure.js';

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

/** A call with one request, on a connection that calls share. */
export interface Call {
  /** Resolves when the process shows that the connection lives. */
  ping(): Promise<void>;
  /** Ends the call. The listener hears nothing more. */
  close(): void;
}

/** Returns a process's name for messages. */
export function nameOf({ party }: Door, url: string): string {
  return `Party ${party}, ${url}`;
}
