import type { TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { WebSocketClass } from '../../src/transport/call.js';
import type { FakeParty } from './party.js';
import { Random } from './random.js';

const STEP_MILLIS = 50;

/** The network between a client and a fake party, in memory and on a virtual clock. */
export class VirtualNetwork {
  now = 0;
  /** How far the wall clock is ahead of the monotonic one. */
  wallOffset = 0;
  /** The time that a message takes, each way. */
  delayMillis = STEP_MILLIS;
  scanMillis = 0;
  /** What becomes of new connections. */
  state: 'online' | 'refusing' | 'silent' = 'online';
  /** The hosts that are switched off. */
  readonly off = new Set<string>();
  /** The URL of each connection that was tried. */
  readonly tried: string[] = [];
  /** Resets each connection that still works. */
  private readonly working = new Set<() => void>();
  private readonly timers = new Set<{ at: number; readonly task: () => void; readonly period: number }>();

  constructor({ mock }: TestContext) {
    const set = (task: () => void, millis: number, period: number): object => {
      const timer = { at: this.now + millis, task, period };
      this.timers.add(timer);
      return timer;
    };
    mock.method(globalThis, 'setTimeout', (task: () => void, millis = 0) => set(task, millis, 0));
    mock.method(globalThis, 'setInterval', (task: () => void, millis: number) => set(task, millis, millis));
    mock.method(globalThis, 'clearTimeout', (timer: never) => this.timers.delete(timer));
    mock.method(globalThis, 'clearInterval', (timer: never) => this.timers.delete(timer));
    mock.method(performance, 'now', () => this.now);
    mock.method(Date, 'now', () => this.now + this.wallOffset);
    // Back-offs have jitter.
    const random = new Random(1);
    mock.method(Math, 'random', () => random.below(1000) / 1000);
  }

  /** Lets the open connections fall silent. */
  change(): void {
    this.working.clear();
  }

  reset(): void {
    this.working.forEach((reset) => reset());
  }

  async pass(millis: number): Promise<void> {
    for (const end = this.now + millis; this.now < end;) {
      this.now += STEP_MILLIS;
      for (const timer of this.timers) {
        if (timer.at <= this.now) {
          timer.at = this.now + timer.period;
          if (timer.period === 0) {
            this.timers.delete(timer);
          }
          timer.task();
        }
      }
      await setImmediate();
    }
  }

  /** Lets time pass until the work has ended, and returns how much. */
  async time(work: Promise<unknown>): Promise<number> {
    const start = this.now;
    const state = { hasEnded: false };
    void Promise.allSettled([work]).then(() => (state.hasEnded = true));
    while (!state.hasEnded) {
      await this.pass(STEP_MILLIS);
    }
    await work;
    return this.now - start;
  }

  /** Returns WebSockets for which every host is a process of this party. */
  socketsTo(party: FakeParty): WebSocketClass {
    const connect = this.connect.bind(this, party);
    return class {
      binaryType = '';
      onclose = null;
      onerror = null;
      onmessage = null;
      send!: (message: Uint8Array) => void;
      close!: () => void;

      constructor(url: string, offers: string[]) {
        connect(this, url, offers);
      }
    };
  }

  private connect(party: FakeParty, socket: InstanceType<WebSocketClass>, url: string, offers: string[]): void {
    const closed = (code: number): void => {
      this.working.delete(reset);
      socket.onclose?.({ code });
    };
    const reset = (): void => {
      socket.onerror?.({ message: 'ECONNRESET' });
      closed(1006);
    };
    const carry = (task: () => void, more = 0): void =>
      void setTimeout(
        () => this.working.has(reset) && !this.off.has(new URL(url).hostname) && task(),
        this.delayMillis + more,
      );
    let receive: (message: Uint8Array) => void;
    const accept = (): void => {
      const { hostname, pathname } = new URL(url);
      receive = party.accept(hostname, pathname.slice(1), offers, {
        send: (sent) =>
          carry(() => socket.onmessage?.({ data: typeof sent === 'string' ? sent : sent.slice().buffer })),
        close: (code) => carry(() => closed(code)),
      });
    };
    this.tried.push(url);
    if (this.state !== 'silent') {
      this.working.add(reset);
    }
    socket.send = (message) => carry(() => receive(message), url.endsWith('/Query') ? this.scanMillis : 0);
    socket.close = () => carry(() => closed(1000), this.delayMillis);
    carry(this.state === 'online' ? accept : reset, 2 * this.delayMillis);
  }
}
