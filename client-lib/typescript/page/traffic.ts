import type { WebSocketClass } from '../src/transport/call.js';

/** A message between this page and a node of a party. */
export interface Message {
  readonly party: number;
  readonly direction: 'sent' | 'received';
  readonly bytes: Uint8Array;
}

/** Notes what goes to the parties' nodes and comes back, and who owes an answer, so that the page can show it. */
export class Traffic {
  private messages: Message[] = [];
  /** For each party, since when the process at each host and port has been awaited. */
  private readonly awaited = [new Map<string, number>(), new Map<string, number>()];

  /** Forgets all messages, before a question is asked. */
  clear(): void {
    this.messages = [];
  }

  /** Returns all bytes that a party was sent, or has returned. */
  bytes(party: number, direction: Message['direction']): Uint8Array {
    const parts = this.messages.filter((message) => message.party === party && message.direction === direction);
    const all = new Uint8Array(parts.reduce((length, { bytes }) => length + bytes.length, 0));
    parts.reduce((at, { bytes }) => (all.set(bytes, at), at + bytes.length), 0);
    return all;
  }

  /** Returns the parties of which a process has been awaited for so long. */
  silentParties(millis: number): number[] {
    return [0, 1].filter((party) =>
      [...this.awaited[party].values()].some((since) => performance.now() - since >= millis),
    );
  }

  /** Returns a class of WebSockets for the connections to a party. */
  watched(party: number): WebSocketClass {
    const awaited = this.awaited[party];
    const expect = (host: string) => awaited.set(host, awaited.get(host) ?? performance.now());
    const note = (url: string, direction: Message['direction'], bytes: Uint8Array) => {
      if (url.endsWith('/morphogen.v1.QueryService/Query')) {
        this.messages.push({ party, direction, bytes });
      }
    };
    return class extends WebSocket {
      constructor(url: string, protocols: string[]) {
        super(url, protocols);
        expect(new URL(url).host);
        this.addEventListener('message', ({ data }) => {
          awaited.delete(new URL(url).host);
          if (data instanceof ArrayBuffer) {
            note(url, 'received', new Uint8Array(data));
          }
        });
      }

      override send(data: Uint8Array<ArrayBuffer>): void {
        expect(new URL(this.url).host);
        note(this.url, 'sent', data.slice());
        super.send(data);
      }
    };
  }
}
