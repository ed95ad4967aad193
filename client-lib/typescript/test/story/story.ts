import assert from 'node:assert/strict';
import { setImmediate as settled } from 'node:timers/promises';
import type { Clock } from '../../src/wallet/clock.js';
import type { Evm } from '../../src/wallet/evm/evm.js';
import { ChainId } from '../../src/wallet/head/chain-id.js';
import { onStatedChain } from '../../src/wallet/methods/evm-calls.js';
import { quantity, word } from '../../src/wallet/rpc/parameters.js';
import { WalletNode } from '../../src/wallet/wallet-node.js';
import { andAncestors, GENESIS_MILLIS, StoryChain } from './chain.js';
import { storyConsensus } from './consensus.js';
import { storyEvm } from './evm.js';
import { StoryParties } from './parties.js';
import { StorySending } from './sending.js';
import { StoryUpstream } from './upstream.js';
import { waveRuns } from './wave-runs.js';

function has(value: any, part: any): boolean {
  if (typeof part !== 'object' || part === null) {
    return value === part;
  }
  const hasLength = !Array.isArray(part) || value?.length === part.length;
  return hasLength && Object.entries(part).every(([name, member]) => has(value?.[name], member));
}

const repeated = (call: any): any[] => Array.from({ length: call.times ?? 1 }, () => call);

/** Plays a story to a wallet; the README beside the vectors has the language. */
export class Story {
  private readonly chain: StoryChain;
  readonly parties: StoryParties;
  private readonly upstream: StoryUpstream;
  private readonly timers = new Set<{ due: number; task: () => void }>();
  private readonly problems: string[] = [];
  readonly suspects: string[] = [];
  /** The answers from which the wallet fills in its transactions. */
  readonly transactionFields: string[] = [];
  /** What another caller has seen. */
  readonly seenByOther: string[] = [];
  private upstreamAsked: string[] = [];
  private settings: any = {};
  private source = 'honest';
  private readonly sending = new StorySending();
  private relayError: unknown;
  private relayChain: unknown = null;
  private relayed = 0;
  private sourceAsked = 0;
  private chainId!: ChainId;
  private millis = 0;
  /** How far the wall clock has moved without the monotonic one. */
  private wallOffset = 0;
  private addresses = 0;
  private filter = '';
  private earlierFilter = '';
  private client = new AbortController();
  private isInWave = false;
  private isStarting = false;
  wallet: WalletNode;

  constructor(
    { state, fields = 23, blocks = 1, serving = false, settings }: any,
    private readonly notes = new Map<string, string>(),
    private readonly evmOf: (clock: Clock) => Pick<Evm, 'answer' | 'warmUp'> = storyEvm,
  ) {
    this.chain = new StoryChain(this.expanded(state), fields);
    this.upstream = new StoryUpstream(this.chain, () => this.millis);
    this.parties = new StoryParties(this.chain, this.wallTime, async (step) => {
      this.isInWave = true;
      await this.play(step);
      this.isInWave = false;
    });
    this.parties.serve = serving;
    for (let i = 0; i < blocks; i++) {
      this.chain.mine({});
      this.millis += 12_000;
    }
    this.wallet = this.start(settings);
  }

  private readonly wallTime = () => GENESIS_MILLIS + this.millis + this.wallOffset;

  async playAll(steps: readonly unknown[]): Promise<void> {
    await this.pass(0);
    for (const step of steps) {
      await this.play(step);
    }
    this.wallet.close();
  }

  private start(more: object): WalletNode {
    const { headers, consensus, upstream, ...settings } = (this.settings = { ...this.settings, ...more });
    const { chain, notes, timers } = this;
    // As in a new page, the monotonic clock has another origin.
    const origin = this.millis;
    const clock: Clock = {
      now: () => this.millis - origin,
      wallTime: this.wallTime,
      after: (millis, task) => {
        const timer = { due: this.millis + millis, task };
        timers.add(timer);
        return () => void timers.delete(timer);
      },
    };
    const askSource = async ({ method, params }: any) => {
      this.sourceAsked++;
      assert.notEqual(this.source, 'away');
      return chain.answer(chain.byLabel.get(this.source) ?? chain.tip, method, params);
    };
    const stateRootOf = async (_: number, hash: string) => {
      assert.notEqual(this.source, 'away');
      return andAncestors(chain.tip).find(({ header }) => header.hash === hash)?.header.stateRoot;
    };
    const askUpstream = async ({ method, params }: any) => {
      this.upstreamAsked.push(`${method} ${params}`);
      return this.upstream.call(method, params);
    };
    this.chainId = new ChainId(settings.chainId, this.parties);
    const peers = {
      chainId: this.chainId,
      parties: this.parties,
      headers: headers === 'function' ? stateRootOf : (headers || undefined) && { request: askSource },
      consensus: consensus && storyConsensus(chain, this.parties, () => this.source, clock),
      upstream: upstream && { request: askUpstream },
      fallback: { request: ({ method }: any) => this.askRelay(method) },
      dropped: ({ message }: { message: string }) => void (this.sending.notice = message),
      evm: onStatedChain(this.evmOf(clock), this.chainId),
      notes: { getItem: (key: string) => notes.get(key) ?? null, setItem: notes.set.bind(notes) },
      notify: () => {},
      tell: ({ failure }: { failure?: string }) => void this.problems.push(failure ?? ''),
      warn: ({ contract }: { contract: string }) => void this.suspects.push(contract),
      report: ({ message }: Error) => void this.problems.push(message),
    };
    return new WalletNode(
      peers,
      {
        ...settings,
        publicContracts: this.expanded(settings.publicContracts ?? 'none'),
        roundPause: 20,
        timeoutMillis: settings.upstreamWaitMillis ?? 0,
      },
      clock,
    );
  }

  private async askRelay(method: string): Promise<unknown> {
    if (method === 'eth_getTransactionByHash') {
      return this.sending.lookUp();
    }
    if (method === 'eth_chainId') {
      return this.relayChain ?? Promise.reject(new Error('It only sends.'));
    }
    this.relayed++;
    assert.notEqual(this.relayError, 'away');
    return this.relayError ? Promise.reject(this.relayError) : '0x';
  }

  async play(given: any): Promise<void> {
    if (given.call ?? given.calls) {
      return this.ask(given);
    }
    const step = this.expanded(given);
    const [[name, value]] = Object.entries<any>(step);
    switch (name) {
      case 'mine':
        for (let i = 0; i < (typeof value === 'number' ? value : 1); i++) {
          this.chain.mine(step);
          await this.pass(step.seconds ?? 12);
        }
        return;
      case 'parties':
        this.parties.behaviour = value;
        return this.pass(4);
      case 'source':
        this.source = value;
        return this.pass(4);
      case 'sourceAsked':
        assert.ok(this.sourceAsked <= value, `${this.sourceAsked} requests`);
        this.sourceAsked = 0;
        return;
      case 'relay':
        this.relayError = value;
        return;
      case 'relayChain':
        this.relayChain = value;
        return;
      case 'relayed':
        return assert.equal(this.relayed, value);
      case 'sentUnderDefault':
        this.notes.set('morphogen-sent-1', this.notes.get(`morphogen-sent-${value}`)!);
        return void this.notes.delete(`morphogen-sent-${value}`);
      case 'chainWarning':
        return assert.equal((this.chainId.warning() ?? 'none').slice(0, value.length), value);
      case 'serving':
        this.parties.serve = value;
        return this.pass(4);
      case 'upstream':
        return this.upstream.behave(value);
      case 'upstreamSaw':
        return this.upstream.requireSeen(value);
      case 'wait':
        return this.pass(value);
      case 'sleep':
        Array.from({ length: value }).forEach(() => this.chain.mine(step));
        this.wallOffset += step.stopsClock ? 12_000 * value : 0;
        return this.pass(step.stopsClock ? 0 : 12 * value);
      case 'clock':
        this.wallOffset += 1000 * value;
        return this.pass(4);
      case 'restart':
        this.wallet.close();
        this.wallet = this.start(value);
        return this.pass(0);
      case 'leave':
        return this.client.abort();
      case 'resume':
        return this.wallet.resume();
      case 'problem':
        return assert.match(this.problems.join(), new RegExp(value));
      case 'lagging':
        return assert.equal(/Party (\d) shows new blocks/.exec(this.problems.join())?.[1] ?? 'false', `${value}`);
      case 'suspects':
        return assert.deepEqual(this.suspects, value);
      case 'stored':
        return assert.equal(Boolean(this.notes.get('morphogen-reads-1') || this.notes.get('morphogen-code')), value);
      default:
        return this.sending.play(name, value, this.wallet, this.notes);
    }
  }

  /** Lets time pass, and does what the provider's timer would do then. */
  private async pass(seconds: number): Promise<void> {
    this.millis += 1000 * seconds;
    await this.wallet.tick();
    await settled();
  }

  private async ask(step: any): Promise<void> {
    Object.assign(this.parties, { waves: [], times: [], inFlight: 0, events: step.waves ?? {} });
    this.upstreamAsked = [];
    const all = Array.from({ length: step.times ?? 1 }, () => step.calls?.flatMap(repeated) ?? [step]).flat();
    const [begin, seenBefore] = [this.millis, this.seenByOther.length];
    const calls = step.together
      ? this.callTogether(all, begin)
      : all.reduce((before, one) => before.then(() => this.call(one, begin)), Promise.resolve());
    await (this.settings.coverSeconds ? this.sendCover(step.ticks ?? 0, calls) : this.sendWaves(calls));
    await calls;
    await settled();
    const { waves, replicas: used, times, lists, fetched, clear, inFlight } = this.parties;
    const gaps = [...new Set(times.slice(1).map((time, i) => time - times[i]))];
    const replicas = [...new Set(used.slice(used.length - waves.length).map((replica) => replica - used[0]))];
    this.seenByOther.push(...this.seenByOther.splice(seenBefore).sort());
    if (step.other) {
      this.seenByOther.push(`${waves.length} waves`);
    }
    const seen = {
      bursts: waveRuns(waves),
      gaps,
      lists,
      fetched,
      clear,
      replicas,
      inFlight,
      upstreamAsked: this.upstreamAsked.length,
    };
    for (const [name, value] of Object.entries(seen).filter(([one]) => one in step)) {
      assert.deepEqual(value, step[name], `${JSON.stringify(step)} gave ${JSON.stringify(value)}`);
    }
    assert.ok(!step.upstreamNever || !this.upstreamAsked.join().includes(this.expanded(step.upstreamNever)));
    Object.assign(this.parties, { lists: [], fetched: [], clear: [] });
  }

  /** Starts each call when the one before has ended or waits, so that their order is that of the story. */
  private async callTogether(all: readonly any[], begin: number): Promise<void> {
    const calls: Promise<void>[] = [];
    this.isStarting = true;
    for (const one of all) {
      calls.push(this.call(one, begin));
      await Promise.race([Promise.allSettled(calls.slice(-1)), settled()]);
    }
    this.isStarting = false;
    await Promise.all(calls);
  }

  /** Lets time pass whenever nothing else can happen, until the calls are answered and the last burst is over. */
  private async sendWaves(calls: Promise<void>): Promise<void> {
    let areAnswered = false;
    void Promise.allSettled([calls]).then(() => (areAnswered = true));
    for (;;) {
      await settled();
      if (this.isStarting || this.runTimerBefore(Infinity)) {
        continue;
      }
      if (this.parties.hanging.length > 0) {
        this.parties.hanging.shift()!();
      } else if (areAnswered && !this.isInWave) {
        return;
      }
    }
  }

  /** Lets the given number of ticks pass, in which the calls must be answered. The waves that hang end afterwards. */
  private async sendCover(ticks: number, calls: Promise<void>): Promise<void> {
    let areAnswered = false;
    void Promise.allSettled([calls]).then(() => (areAnswered = true));
    const end = this.millis + 1000 * ticks * this.settings.coverSeconds;
    do {
      do {
        await settled();
      } while (this.isInWave || this.isStarting);
      await this.pass(0);
    } while (this.runTimerBefore(end));
    this.millis = end;
    this.parties.hanging.splice(0).forEach((endWave) => endWave());
    await settled();
    assert.ok(areAnswered, `the calls, after ${ticks} ticks`);
  }

  private runTimerBefore(end: number): boolean {
    const [next] = [...this.timers].filter(({ due }) => due < end).sort((one, other) => one.due - other.due);
    if (next !== undefined) {
      this.timers.delete(next);
      this.millis = Math.max(this.millis, next.due);
      next.task();
    }
    return next !== undefined;
  }

  private async call(step: any, begin: number): Promise<void> {
    const [method, ...params] = this.expanded(step.call);
    this.client = new AbortController();
    const { result, code, message }: any = await this.wallet.request(method, params, this.client.signal).then(
      (answer) => ({ result: answer }),
      (error: any) => ({ code: error.code, message: error.message }),
    );
    const what = `${JSON.stringify(step)} gave ${JSON.stringify({ result, code, message })}`;
    if (step.other) {
      const when = `${this.parties.waves.length} waves, ${this.millis - begin} ms`;
      this.seenByOther.push(`${when}: ${JSON.stringify({ call: [method, params], result, code, message })}`);
    }
    if (method === 'eth_newFilter') {
      [this.earlierFilter, this.filter] = [this.filter, result];
    }
    if ('after' in step) {
      assert.equal(this.parties.waves.length, step.after, what);
    }
    assert.ok(
      this.parties.waves.length <= (step.within ?? Infinity),
      `${what} after ${this.parties.waves.length} waves`,
    );
    assert.equal(this.millis - begin, step.afterMillis ?? this.millis - begin, what);
    if (step.mayFail && code !== undefined) {
      return assert.doesNotMatch(`${code}`, /^-326/, what);
    }
    for (const [field, member] of Object.entries<string>(step.fills ?? {})) {
      const value = member ? result?.[member] : result;
      assert.ok(value, what);
      this.transactionFields.push(`${field} ${JSON.stringify(value)}`);
    }
    assert.equal(code, step.error?.[0], what);
    if (step.error) {
      assert.match(message, new RegExp(step.error[1], 'i'), what);
    } else if ('result' in step) {
      assert.deepEqual(result, this.expanded(step.result), what);
    } else {
      assert.ok(!step.has || has(result, this.expanded(step.has)), what);
    }
  }

  /** Replaces the short forms. */
  private expanded(value: any): any {
    if (typeof value === 'string') {
      return this.expandedText(value);
    }
    if (typeof value !== 'object' || value === null) {
      return value;
    }
    if (value.tokens) {
      const all = Array.from({ length: value.tokens }, (_, i) => `0x${'77'.repeat(18)}${(0x1100 + i).toString(16)}`);
      return value.after
        ? value.after + all.map((one) => word(BigInt(one)).slice(2)).join('')
        : [...all, ...this.expanded(value.and)];
    }
    if (value.copies) {
      return Array.from({ length: value.copies }, () => this.expanded(value.of));
    }
    if (value.zeros) {
      return value.between.join('00'.repeat(value.zeros));
    }
    if (value.range) {
      return Array.from({ length: value.range }, (_, i) =>
        value.of ? this.expandedText(`${value.of}/${i}`) : quantity(i),
      );
    }
    return Array.isArray(value)
      ? value.map((one) => this.expanded(one))
      : Object.fromEntries(this.expanded(Object.entries(value)));
  }

  private expandedText(text: string): string {
    const [, account, part] = /^(@..)\/(\w+)$/.exec(text) ?? [];
    if (account) {
      return part === 'code' ? `code ${this.expandedText(account)}` : this.expandedText(account) + word(BigInt(part));
    }
    const rest = text.slice(1);
    switch (text[0]) {
      case '@':
        return `0x${rest === 'next' ? (++this.addresses).toString(16).padStart(40, '0') : rest.repeat(20)}`;
      case '#':
        return this.chain.byLabel.get(rest)!.header.hash;
      case '!':
        return rest === 'earlier' ? this.earlierFilter : this.filter;
      case '%':
        return word(BigInt(rest));
      default:
        return text;
    }
  }
}
