import type { Client } from '../client.js';
import { Connector } from '../connector.js';
import type { Hex } from '../hex.js';
import type { PartyNames } from '../transport/party-name.js';
import { type AnyNotes, openNotes } from '../read/note-cache.js';
import { stretched } from '../transport/tor.js';
import { type Events, type Headers, IF_CURRENT, type Requests } from '../view/headers.js';
import { warnOnce } from '../warning.js';
import { SYSTEM_CLOCK } from './clock.js';
import { ChainId } from './head/chain-id.js';
import type { DroppedTransaction, PendingTransaction } from './history/pending-transactions.js';
import type { Consensus } from './light-client/consensus.js';
import { eventsOnChain } from './methods/chain-guard.js';
import { onStatedChain } from './methods/evm-calls.js';
import { PartyLink } from './party-link.js';
import { requestsOf } from './rpc/node-requests.js';
import { quantity } from './rpc/parameters.js';
import { ProviderError } from './rpc/rpc-error.js';
import { requireValid, type WalletSettings } from './settings.js';
import { type Continuity, type Peers, WalletNode } from './wallet-node.js';
import { openHosts } from './state/stored-hosts.js';
import { WalletNotes } from './wallet-notes.js';
import { ProviderEvm } from './worker/provider-evm.js';

/**
 * An EIP-1193 provider that answers as an execution client would. It emits `connect` when both parties answer,
 * `disconnect` when one cannot be reached, and five non-standard events:
 *
 * - `problem` (a MorphogenError): a party sent a wrong answer, `notes` failed, or the light client has a problem or a
 *   warning, whose code is in `facts.consensus`. Fires even if no request failed.
 * - `suspectContract` (a SuspectContract): a contract may be signalling data to the parties by triggering lookups.
 * - `droppedTransaction` (a DroppedTransaction): a transaction's nonce is free again, which cancels nothing.
 * - `publicContracts` (a ListProgress): the progress of prefetching public contracts without PIR.
 * - `idle`: a period of use has ended. With `tor`, the connections are closed now, and the next request opens new ones.
 *
 * Show `problem`, `suspectContract` and `droppedTransaction` to the user.
 */
export interface WalletProvider extends Requests, Events {
  /** Sends an EIP-1193 request. Aborting `signal` cancels the request's state reads. */
  request(call: Parameters<Requests['request']>[0], options?: { signal?: AbortSignal | undefined }): Promise<any>;
  /**
   * The underlying PIR client. Its reads bypass the provider's traffic shaping (dummy lookups and cover traffic). With
   * `startOffline`, it may be replaced before the first `connect` event. With `tor`, a provider whose client has been
   * taken keeps its connections when it is idle.
   */
  readonly client: Client;
  /**
   * Ends the back-off after a corrupt answer. Call only at the user's request: the back-off limits what a malicious
   * party can learn by tampering.
   */
  resume(): void;
  /** Returns the user's transactions that have not been seen in a block, and count as pending. Asks nobody. */
  pendingTransactions(): PendingTransaction[];
  /** Frees the nonce of a pending transaction, which cancels nothing. Returns undefined if none has this hash. */
  forgetTransaction(hash: string): DroppedTransaction | undefined;
  /** Stops following the chain, and closes all connections. */
  close(): void;
}

type Listener = (...args: any[]) => void;

/**
 * The polling interval for new blocks. The interval is fixed, so that the parties cannot infer the user's activity from
 * the timing of header requests.
 */
const TICK_MILLIS = 500;
const TIMEOUT_MILLIS = 12_000;
/** EIP-1193 gives `disconnect` the close codes of WebSockets. */
const TRY_AGAIN_LATER = 1013;
/** The wallet in `fallback` has a connection too, such as a session with a phone, so listeners hear of both. */
const SHARED_EVENTS = ['connect', 'disconnect'];

/**
 * Connects to both parties, and returns an EIP-1193 provider that executes calls locally. The upstream, which supplies
 * old blocks, is not trusted.
 *
 * @example
 * const ethereum = await connectProvider({ parties: ['pir.a.example', 'pir.b.example'] });
 * const balance = await createPublicClient({ transport: custom(ethereum) }).getBalance({ address });
 */
export async function connectProvider(settings: WalletSettings<PartyNames, AnyNotes>): Promise<WalletProvider> {
  const light = settings.consensus === undefined ? undefined : await import('./light-client/consensus.js');
  const consensusSettings = light?.consensusSettingsOf(settings.consensus!, settings.tor);
  requireValid(settings);
  const notes = await openNotes(settings.notes);
  let consensus: Consensus | undefined;
  // Reads through `client` rest on the light client too.
  const verified: Headers = Object.assign((number: number, hash: Hex) => consensus?.stateRootOf(number, hash), {
    [IF_CURRENT]: (number: number, hash: Hex) => consensus?.currentStateRootOf(number, hash),
  });
  const headers = settings.consensus === undefined ? settings.headers : verified;
  const hosts = await openHosts(notes, settings);
  const connect = (): PartyLink => new PartyLink(new Connector({ ...settings, notes, headers }, hosts));
  const link = connect();
  try {
    if (!settings.startOffline) {
      await link.requireConnection();
    }
    const chainId = new ChainId(settings.chainId, link.parties);
    if (light && consensusSettings) {
      consensus = new light.Consensus(consensusSettings, settings, chainId.value, link.parties, notes, SYSTEM_CLOCK);
    }
    const kept = new WalletNotes(notes, chainId);
    await kept.load(consensus ? [consensus.noteKey] : []);
    await consensus?.start(Boolean(settings.startOffline));
    return new Provider(link, connect, chainId, kept, consensus, settings);
  } catch (error) {
    link.close();
    throw error;
  }
}

class Provider implements WalletProvider {
  private readonly walletEvents: Events;
  private readonly peers: Omit<Peers, 'parties'>;
  private node: WalletNode;
  private readonly evm: ProviderEvm;
  /**
   * Listeners for the events that this provider emits. Listeners for other events, such as accountsChanged, go to the
   * wallet in the `fallback` setting.
   */
  private readonly listeners = new Map<string, Set<Listener>>([
    ['connect', new Set()],
    ['disconnect', new Set()],
    ['droppedTransaction', new Set()],
    ['idle', new Set()],
    ['message', new Set()],
    ['problem', new Set()],
    ['publicContracts', new Set()],
    ['suspectContract', new Set()],
  ]);
  private readonly timer: ReturnType<typeof setInterval>;
  private announced: 'connect' | 'disconnect' | undefined;
  /** Whether the connections are closed whenever the wallet is idle. */
  private endsWhenIdle: boolean;
  private isResting = false;
  private wasIdle = false;
  private openRequests = 0;

  constructor(
    private link: PartyLink,
    private readonly connect: () => PartyLink,
    private readonly chainId: ChainId,
    private readonly kept: WalletNotes,
    consensus: Consensus | undefined,
    private readonly settings: WalletSettings<PartyNames, AnyNotes>,
  ) {
    this.endsWhenIdle = Boolean(settings.tor);
    const fallback: (Requests & Partial<Events>) | undefined = requestsOf(settings.fallback);
    this.walletEvents = eventsOnChain(chainId, fallback, () => this.link.isConnected);
    const { fork, ccipRead, singleCaller, coverSeconds } = settings;
    const rules = { chainId: chainId.value, fork, ccipRead, singleCaller, sendsCover: coverSeconds !== undefined };
    this.evm = new ProviderEvm(rules, settings.evmWorker, SYSTEM_CLOCK);
    this.peers = {
      chainId,
      headers: settings.headers,
      consensus,
      upstream: requestsOf(settings.upstream),
      fallback: fallback && kept.storingBefore(fallback),
      evm: onStatedChain(this.evm, chainId),
      notes: kept.notes,
      notify: (data) => this.emit('message', { type: 'eth_subscription', data }),
      tell: (progress) => this.emit('publicContracts', progress),
      warn: (suspect) => this.emit('suspectContract', suspect),
      dropped: (transaction) => this.emit('droppedTransaction', transaction),
      report: (problem) => {
        warnOnce(problem.message);
        this.emit('problem', problem);
      },
    };
    kept.reportTo(this.peers.report);
    this.node = this.newNode();
    this.evm.start();
    // The first announcement waits for the timer, since nobody can listen yet.
    this.timer = setInterval(() => {
      this.noticeIdleness();
      if (!this.isResting) {
        this.announce();
        consensus?.takeNews().forEach(this.peers.report);
        this.tick();
      }
    }, TICK_MILLIS);
    // In Node.js, the timer must not keep the process alive.
    (this.timer as unknown as { unref?: () => void }).unref?.();
    this.tick();
  }

  get client(): Client {
    this.wake();
    this.endsWhenIdle = false;
    return this.link.client;
  }

  // An arrow function, like `on` and `removeListener`, because client libraries call these unbound.
  readonly request = async (
    { method, params }: { method: string; params?: unknown },
    options?: { signal?: AbortSignal | undefined },
  ): Promise<any> => {
    const needsParties = this.node.needsParties(method);
    if (needsParties && this.endsWhenIdle) {
      // Timers may have been suspended.
      this.noticeIdleness();
    }
    // A prompt that kept the period open would show the parties when the user answers it.
    this.openRequests += Number(needsParties);
    try {
      if (needsParties && this.isResting) {
        // The listeners of `idle` go first, since they choose the next circuits.
        await Promise.resolve();
        this.wake();
      }
      return await this.node.request(method, params, options?.signal);
    } finally {
      this.openRequests -= Number(needsParties);
      this.announce();
      if (/_send/.test(method)) {
        // The transaction is out, so a failure of the storage is only reported.
        await this.kept.saveSent();
      }
    }
  };

  readonly on = (event: string, listener: Listener): this => {
    this.listeners.get(event)?.add(listener);
    if (this.isOfWallet(event)) {
      this.walletEvents.on(event, listener);
    }
    return this;
  };

  readonly removeListener = (event: string, listener: Listener): this => {
    this.listeners.get(event)?.delete(listener);
    if (this.isOfWallet(event)) {
      this.walletEvents.removeListener(event, listener);
    }
    return this;
  };

  resume(): void {
    this.node.resume();
    this.link.client.resume();
  }

  pendingTransactions(): PendingTransaction[] {
    return this.node.pending.list();
  }

  forgetTransaction(hash: string): DroppedTransaction | undefined {
    return this.node.pending.forget(hash);
  }

  close(): void {
    clearInterval(this.timer);
    this.endsWhenIdle = false;
    this.node.close();
    this.peers.consensus?.close();
    this.evm.close();
    this.link.close();
  }

  private newNode(continuity?: Continuity): WalletNode {
    const { settings, peers, link } = this;
    const timeoutMillis = stretched(TIMEOUT_MILLIS, settings);
    return new WalletNode(
      { ...peers, parties: link.parties },
      { ...settings, timeoutMillis },
      SYSTEM_CLOCK,
      continuity,
    );
  }

  private tick(): void {
    warnOnce(this.chainId.warning());
    void this.node.tick();
  }

  /**
   * Emits `idle` when a period of use has ended. With `tor`, it also closes the wallet, so that the next period has an
   * identity of its own. New connections alone would not do: by the headers and state diffs that it lacks, the old wallet
   * would tell when it stopped.
   */
  private noticeIdleness(): void {
    const isIdle = this.isResting || (this.openRequests === 0 && this.node.isIdle);
    if (isIdle && !this.wasIdle) {
      if (this.endsWhenIdle) {
        this.isResting = true;
        this.node.close();
        this.link.close();
      }
      this.emit('idle', {});
    }
    this.wasIdle = isIdle || (this.wasIdle && this.node.isIdle);
  }

  private wake(): void {
    if (this.isResting && this.endsWhenIdle) {
      this.isResting = this.wasIdle = false;
      this.link = this.connect();
      this.chainId.follow(this.link.parties);
      this.node = this.newNode(this.node.continuity);
      this.tick();
    }
  }

  private isOfWallet(event: string): boolean {
    return SHARED_EVENTS.includes(event) || !this.listeners.has(event);
  }

  /** Emits `connect` or `disconnect` if the connection to the parties has changed. */
  private announce(): void {
    if (this.isResting) {
      return;
    }
    const { outage, isConnected } = this.link;
    if (outage !== undefined && this.announced !== 'disconnect') {
      this.emit((this.announced = 'disconnect'), new ProviderError(TRY_AGAIN_LATER, outage));
    } else if (isConnected && this.chainId.isKnown && this.announced !== 'connect') {
      this.emit((this.announced = 'connect'), { chainId: quantity(this.chainId.value) });
    }
  }

  /** Calls each listener in its own microtask, so that a throwing listener does not affect the others. */
  private emit(event: string, value: object): void {
    this.listeners.get(event)!.forEach((listener) => queueMicrotask(() => listener(value)));
  }
}
