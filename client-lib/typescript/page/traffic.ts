import type { WebSocketClass } from '../src/transport/call.js';

/** A message between this page and a node of a party. */
export interface Message {
  readonly party: number;
  readonly direction: 'sent' | 'received';
  readonly bytes: Uint8Array;
}

/** Notes what goes to the parties' nodes and comes back, so that the page can show it. */
export class Traffic {
  private messages: Message[] = [];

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

  /** Returns a class of WebSockets whose questions are noted. */
  watched(): WebSocketClass {
    const messages = (message: Message) => this.messages.push(message);
    return class extends WebSocket {
      private party = -1;

      constructor(url: string, protocols: string[]) {
        super(url, protocols);
        if (url.endsWith('/morphogen.v1.QueryService/Query')) {
          this.addEventListener('message', ({ data }) => this.read(data));
        }
      }

      override send(data: Uint8Array<ArrayBuffer>): void {
        if (this.party >= 0) {
          messages({ party: this.party, direction: 'sent', bytes: data.slice() });
        }
        super.send(data);
      }

      /** The first message is text and says which party this is. */
      private read(data: unknown): void {
        if (data instanceof ArrayBuffer) {
          messages({ party: this.party, direction: 'received', bytes: new Uint8Array(data) });
        } else if (this.party < 0) {
          this.party = JSON.parse(`${data}`).party;
        }
      }
    };
  }
}
