import { type Client, connect } from '../client.js';
import type { Events } from '../provider.js';
import { usualNotes } from '../read/corruption.js';
import { plainReader } from '../read/plain-reader.js';
import { stretched } from '../transport/tor.js';
import type { Requests } from '../view/headers.js';
import { warnOnce } from '../warning.js';
import { SYSTEM_CLOCK } from './clock.js';
import { Evm } from './evm/evm.js';
import { partiesOf } from './head/party-connection.js';
import { requestsOf } from './rpc/node-requests.js';
import { requireValid, type WalletSettings } from './settings.js';
import { type Peers, WalletNode } from './wallet-node.js';

/**
 * An EIP-1193 provider that answers as a node would. Beside the events of EIP-1193 it has `problem`, with a
 * MorphogenError that the user should be shown: a party has sent a wrong answer, also if no request has failed for it.
 * And it has `publicContracts`, with a ListProgress, while the list of public contracts is read; and `suspectContract`, with a
 * SuspectContract that the user should be shown.
 */
export interface WalletProvider extends Requests, Events {
  /** A read of state stops when the signal fires. */
  request(call: Parameters<Requests['request']>[0], options?: { signal?: AbortSignal | undefined }): Promise<any>;
  /** For reads without JSON-RPC. They go out as they are, not in bursts or cover traffic. */
  readonly client: Client;
  /** Ends the back-off after a wrong seal. Call this only because the user decides so. */
  resume(): void;
  /** Stops following the chain, and closes all connections. */
  close(): void;
}

type Listener = (...args: any[]) => void;

/** New blocks are looked for on a clock, so the requests for headers tell nobody what the user does. */
const TICK_MILLIS = 500;
const TIMEOUT_MILLIS = 12_000;

/**
 * Connects to both parties, and returns a provider that runs contracts here and believes no upstream.
 *
 * @example
 * const ethereum = await connectProvider({ parties: [['https://a.example'], ['https://b.example']] });
 * const balance = await createPublicClient({ transport: custom(ethereum) }).getBalance({ address });
 */
export async function connectProvider(settings: WalletSettings): Promise<WalletProvider> {
  requireValid(settings);
  const client = await connect(settings);
  try {
    return new Provider(client, settings);
  } catch (error) {
    client.close();
    throw error;
  }
}

class Provider implements WalletProvider {
  private readonly fallback: (Requests & Partial<Events>) | undefined;
  private readonly node: WalletNode;
  /** Of this provider's own events. Accounts and chains are the wallet's, and so are the events about them. */
  private readonly listeners = new Map<string, Set<Listener>>([
    ['message', new Set()],
    ['problem', new Set()],
    ['publicContracts', new Set()],
    ['suspectContract', new Set()],
  ]);
  private readonly timer: ReturnType<typeof setInterval>;

  constructor(
    readonly client: Client,
    settings: WalletSettings,
  ) {
    this.fallback = requestsOf(settings.fallback);
    const peers: Peers = {
      parties: { ...partiesOf(client), inTheClear: (block) => plainReader(client, block) },
      headers: settings.headers,
      // It would see when the wallet asks for history.
      upstream: settings.coverSeconds ? undefined : (requestsOf(settings.upstream) ?? this.fallback),
      fallback: this.fallback,
      evm: new Evm({
        chainId: settings.chainId ?? 1,
        fork: settings.fork,
        sendsCover: settings.coverSeconds !== undefined,
      }),
      notes: settings.notes ?? usualNotes(),
      notify: (data) => this.emit('message', { type: 'eth_subscription', data }),
      tell: (progress) => this.emit('publicContracts', progress),
      warn: (suspect) => this.emit('suspectContract', suspect),
      report: (problem) => {
        warnOnce(problem.message);
        this.emit('problem', problem);
      },
    };
    this.node = new WalletNode(
      peers,
      { ...settings, timeoutMillis: stretched(TIMEOUT_MILLIS, settings) },
      SYSTEM_CLOCK,
    );
    this.timer = setInterval(() => void this.node.tick(), TICK_MILLIS);
    // In Node.js, it must not keep a program running whose connections are closed.
    (this.timer as unknown as { unref?: () => void }).unref?.();
    void this.node.tick();
  }

  // Libraries call these without their object.
  readonly request = (
    { method, params }: { method: string; params?: unknown },
    options?: { signal?: AbortSignal | undefined },
  ): Promise<any> => this.node.request(method, params, options?.signal);

  readonly on = (event: string, listener: Listener): this => {
    if (this.listeners.has(event)) {
      this.listeners.get(event)!.add(listener);
    } else {
      this.fallback?.on?.(event, listener);
    }
    return this;
  };

  readonly removeListener = (event: string, listener: Listener): this => {
    if (this.listeners.has(event)) {
      this.listeners.get(event)!.delete(listener);
    } else {
      this.fallback?.removeListener?.(event, listener);
    }
    return this;
  };

  resume(): void {
    this.node.resume();
    this.client.resume();
  }

  close(): void {
    clearInterval(this.timer);
    this.node.close();
    this.client.close();
  }

  /** A listener that throws disturbs no other. */
  private emit(event: string, value: object): void {
    this.listeners.get(event)!.forEach((listener) => queueMicrotask(() => listener(value)));
  }
}
