import { hexToBytes } from '@ethereumjs/util';
import type { Block } from '../read/account.js';
import { HeaderChain } from './blocks/header-chain.js';
import { hashOfBytes } from './blocks/rlp-shape.js';
import { Upstream } from './blocks/upstream.js';
import { type Client, connect } from '../client.js';
import { usualNotes } from '../read/corruption.js';
import { Evm } from './evm/evm.js';
import { type Requests, Vouching } from '../view/headers.js';
import { Latest } from './head/chain-head.js';
import type { Events } from '../provider.js';
import { asProviderError, refused } from './rpc/rpc-error.js';
import { isOfTheWallet } from './methods/forwarding.js';
import type { Method } from './methods/account-methods.js';
import { bytesOf, listOf, quantity } from './rpc/parameters.js';
import { PrivateState } from './state/private-state.js';
import type { StateSource } from './state/source.js';
import { Blocks } from './history/block-queries.js';
import { chainMethods, type History } from './methods/chain-methods.js';
import { FeedMethods } from './methods/filter-methods.js';
import { NamedBlocks } from './head/named-blocks.js';
import { Relay } from './history/relay.js';
import { SentStore } from './history/sent-store.js';
import { requestsOf, requireValid, type WalletSettings } from './settings.js';
import { privateMethods } from './methods/state-methods.js';
import { Transactions } from './history/transaction-queries.js';

/** An EIP-1193 provider that answers as a node would. */
export interface WalletProvider extends Requests, Events {
  /** For reads without JSON-RPC. They go out as they are, not in bursts. */
  readonly client: Client;
  /** Ends the pause after a wrong seal. Call this only because the user decides so. */
  resume(): void;
  /** Stops following the chain, and closes all connections. */
  close(): void;
}

type Listener = (...args: any[]) => void;

/** New blocks are looked for on a clock, so the requests for headers tell nobody what the user does. */
const TICK_MILLIS = 500;

/** Connects to both parties, and returns a provider that runs contracts here and believes no upstream. */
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
  private readonly names: NamedBlocks;
  private readonly state: PrivateState;
  private readonly history: History | undefined;
  private readonly feeds: FeedMethods;
  private readonly relay: Relay | undefined;
  private readonly methods: Readonly<Record<string, Method>>;
  private readonly listeners = new Set<Listener>();
  private readonly timer: ReturnType<typeof setInterval>;
  private last: Block | undefined;
  private busy = { withHead: false, withBlocks: false };

  constructor(
    readonly client: Client,
    private readonly settings: WalletSettings,
  ) {
    const { chainId = 1, searchBlocks = 256, historyBlocks = 8192, notes = usualNotes() } = settings;
    this.fallback = requestsOf(settings.fallback);
    const node = requestsOf(settings.upstream) ?? this.fallback;
    const upstream = node && new Upstream(node, chainId);
    const latest = new Latest(client, settings.maxAgeSeconds);
    const source = new Vouching(settings.headers);
    this.names = new NamedBlocks(latest, new HeaderChain(latest.headers, upstream, source), source, upstream);
    const sent = new SentStore(notes, `morphogen-sent-${chainId}`);
    const ownBlock = (hash: string): number | undefined =>
      sent.all().find(({ outcome, searched }) => outcome && searched?.hash === hash)?.searched?.number;
    const blocks = upstream && new Blocks(this.names, upstream, { searchBlocks, historyBlocks }, ownBlock);
    this.history = blocks && { blocks, transactions: new Transactions(blocks, sent) };
    this.relay = this.fallback && new Relay(this.fallback, sent, () => this.last?.number);
    this.feeds = new FeedMethods(this.names, (method) => this.historyFor(method).blocks);
    const parties: StateSource = {
      wave: ({ hash }, wave) => client.wave(hash, wave),
      accessList: (header) => client.accessList(header),
      headersFrom: (hash, most) => this.names.chain.knownFrom(hash, most),
      latest: () => this.names.newest().catch(() => undefined),
    };
    this.state = new PrivateState(parties, notes, chainId, settings.remember ?? true);
    this.methods = {
      ...privateMethods(this.state, this.names, new Evm({ chainId, fork: settings.fork }), sent),
      ...chainMethods((method) => this.historyFor(method)),
      ...this.feeds.methods(),
      eth_chainId: async () => quantity(chainId),
      net_version: async () => `${chainId}`,
      net_listening: async () => true,
      net_peerCount: async () => quantity(2),
      web3_clientVersion: async () => 'Morphogen',
      web3_sha3: async ([data]) => hashOfBytes(hexToBytes(bytesOf('data', data))),
      eth_blockNumber: async () => quantity((await this.names.latest()).number),
      eth_syncing: () => this.syncing(),
    };
    this.timer = setInterval(() => void this.tick(), TICK_MILLIS);
    // In Node.js, it must not keep a program running whose connections are closed.
    (this.timer as unknown as { unref?: () => void }).unref?.();
    void this.tick();
  }

  // Libraries call these without their object.
  readonly request = async ({ method, params }: { method: string; params?: unknown }): Promise<any> => {
    if (!Object.hasOwn(this.methods, method)) {
      return this.forward(method, params ?? []);
    }
    try {
      return await this.methods[method](listOf('params', params ?? []));
    } catch (error) {
      throw asProviderError(error);
    }
  };

  /** Subscriptions are this provider's. Accounts and chains are the wallet's, and so are the events about them. */
  readonly on = (event: string, listener: Listener): this => {
    if (event === 'message') {
      this.listeners.add(listener);
    } else {
      this.fallback?.on?.(event, listener);
    }
    return this;
  };

  readonly removeListener = (event: string, listener: Listener): this => {
    if (event === 'message') {
      this.listeners.delete(listener);
    } else {
      this.fallback?.removeListener?.(event, listener);
    }
    return this;
  };

  resume(): void {
    this.state.stream.resume();
    this.client.resume();
  }

  close(): void {
    clearInterval(this.timer);
    this.state.close();
    this.client.close();
  }

  private async forward(method: string, params: unknown): Promise<unknown> {
    if (!isOfTheWallet(method) && !this.settings.forward?.includes(method)) {
      throw refused(method, "the provider answers only what it can verify without telling anybody. See 'forward'.");
    }
    if (this.fallback === undefined || this.relay === undefined) {
      if (method === 'eth_accounts') {
        return [];
      }
      throw refused(method, "it needs a wallet or a node. Set 'fallback'.");
    }
    if (method === 'eth_sendRawTransaction') {
      return this.relay.sendRaw(bytesOf('transaction', listOf('params', params)[0]));
    }
    return method === 'eth_sendTransaction'
      ? this.relay.send(listOf('params', params))
      : this.fallback.request({ method, params });
  }

  private historyFor(method: string): History {
    if (this.history === undefined) {
      throw refused(method, "it needs an execution client, which will learn nothing but blocks. Set 'upstream'.");
    }
    return this.history;
  }

  private async syncing(): Promise<unknown> {
    try {
      await this.names.latest();
      return false;
    } catch (error) {
      const current = this.last?.number ?? 0;
      return {
        startingBlock: quantity(current),
        currentBlock: quantity(current),
        highestBlock: quantity(current + 1),
        reason: (asProviderError(error) as Error).message,
      };
    }
  }

  /** Whoever needs what fails here hears why when asking for it. */
  private async tick(): Promise<void> {
    this.state.tick();
    if (this.busy.withHead) {
      return;
    }
    this.busy.withHead = true;
    const latest = await this.names.newest().catch(() => undefined);
    this.busy.withHead = false;
    this.last = latest ?? this.last;
    if (latest !== undefined) {
      void this.state.lists.follow(latest);
    }
    if (latest === undefined || this.busy.withBlocks) {
      return;
    }
    this.busy.withBlocks = true;
    await this.follow(latest).catch(() => {});
    await this.feeds.notify((data) => this.emit({ type: 'eth_subscription', data }));
    this.busy.withBlocks = false;
  }

  private async follow(latest: Block): Promise<void> {
    await this.history?.blocks.store.retry(latest);
    await this.history?.blocks.follow(latest);
    await this.history?.transactions.advance(latest);
  }

  /** A listener that throws disturbs no other. */
  private emit(message: object): void {
    this.listeners.forEach((listener) => queueMicrotask(() => listener(message)));
  }
}
