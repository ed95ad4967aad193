import { once } from 'node:events';
import { after, afterEach, before } from 'node:test';
import { fromBinary } from '@bufbuild/protobuf';
import { WebSocket } from 'ws';
import { SharedRequestSchema } from '../../src/generated/morphogen/v1/shared_calls_pb.js';
import { type Client, connect, type PartyNames, type Settings } from '../../src/index.js';
import type { AnyNotes } from '../../src/read/note-cache.js';
import { connectProvider, type WalletProvider, type WalletSettings } from '../../src/wallet/index.js';
import { FakeParty } from './party.js';
import type { FakeState } from './state.js';

/** Two parties that serve a state during all tests of a file, and clients that are closed after each test. */
export class TwoParties {
  readonly parties: FakeParty[] = [];
  private readonly clients: { close(): void }[] = [];
  private readonly sockets = new Set<WebSocket>();
  /** The methods of all calls that clients have begun, in order. */
  readonly calls: string[] = [];

  constructor(state: FakeState) {
    before(async () => {
      this.parties.push(await FakeParty.start(0, state), await FakeParty.start(1, state));
    });
    afterEach(() => {
      this.clients.splice(0).forEach((client) => client.close());
      this.parties.forEach((party) => (party.behaviour = {}));
    });
    after(() => this.parties.forEach((party) => party.close()));
  }

  async connect(settings: Partial<Settings<PartyNames, AnyNotes>> = {}): Promise<Client> {
    const client = await connect({ ...this.settings(), ...settings });
    this.clients.push(client);
    return client;
  }

  async provider(settings: Partial<WalletSettings<PartyNames, AnyNotes>> = {}): Promise<WalletProvider> {
    const provider = await connectProvider({ ...this.settings(), ...settings });
    this.clients.push(provider);
    return provider;
  }

  private settings(): Settings {
    const [zero, one] = this.parties;
    const { sockets, calls } = this;
    class Counted extends WebSocket {
      private isShared = false;

      constructor(url: string, protocols: string[]) {
        super(url, protocols);
        sockets.add(this);
        calls.push(url.slice(url.lastIndexOf('/') + 1));
        this.on('close', () => sockets.delete(this));
        this.once('message', (first: Buffer) => (this.isShared = JSON.parse(first.toString()).shared === true));
      }

      override send(message: Uint8Array): void {
        const { callId = 0n, method = '' } = this.isShared ? fromBinary(SharedRequestSchema, message) : {};
        // The first call was noted with its connection.
        if (callId > 1n && method !== '') {
          calls.push(method.slice(method.lastIndexOf('/') + 1));
        }
        super.send(message);
      }
    }
    return { parties: [[zero.url], [one.url]], webSocket: Counted };
  }

  /** Breaks all connections, and returns when the clients have noticed. */
  async breakConnections(): Promise<void> {
    const begun = [...this.sockets].filter((socket) => socket.readyState === WebSocket.CONNECTING);
    await Promise.all(begun.map((socket) => once(socket, 'open')));
    const noticed = [...this.sockets].map((socket) => once(socket, 'close'));
    this.parties.forEach((party) => party.disconnect());
    await Promise.all(noticed);
  }
}
