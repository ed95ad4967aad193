import { setImmediate as settled } from 'node:timers/promises';
import type { MorphogenError } from '../../src/failure.js';
import { usualNotes } from '../../src/read/corruption.js';
import type { Clock } from '../../src/wallet/clock.js';
import { ChainId } from '../../src/wallet/head/chain-id.js';
import { Consensus, consensusSettingsOf } from '../../src/wallet/light-client/consensus.js';
import { WalletNode } from '../../src/wallet/wallet-node.js';
import { GENESIS_MILLIS, StoryChain } from '../story/chain.js';
import { storyEvm } from '../story/evm.js';
import { StoryParties } from '../story/parties.js';
import { Beacon } from './beacon.js';
import { TEST_CHAIN } from './vectors.js';

export const HOLDER = `0x${'a1'.repeat(20)}`;
const SLOT_MILLIS = 12_000;

function ignore(): void {}

/** A wallet with the light client, the parties of the wallet's stories, and a fake clock. Block N is of slot N. */
export class LightWallet {
  readonly parties: StoryParties;
  readonly problems: MorphogenError[] = [];
  private readonly consensus: Consensus;
  private readonly node: WalletNode;
  private readonly timers = new Set<{ due: number; task: () => void }>();
  private millis = 0;
  /** When the provider's timer fired last. Requests move the clock too, but not the timer. */
  private tickedAt = 0;

  /** @param fields the number of a header's fields: 23 with access lists, 21 without */
  static async start(settings: object = {}, fields = 23, config: object = {}): Promise<LightWallet> {
    const chain = new StoryChain({ [HOLDER]: { balance: 1 } }, fields);
    const wallet = new LightWallet(chain, await Beacon.start(GENESIS_MILLIS, chain.tip.header.hash, config), settings);
    await wallet.pass(0);
    return wallet;
  }

  private constructor(
    readonly chain: StoryChain,
    readonly beacon: Beacon,
    settings: object,
  ) {
    const clock: Clock = {
      now: () => this.millis,
      wallTime: () => GENESIS_MILLIS + this.millis,
      after: (millis, task) => {
        const timer = { due: this.millis + millis, task };
        this.timers.add(timer);
        return () => void this.timers.delete(timer);
      },
    };
    const parties = (this.parties = new StoryParties(
      chain,
      () => clock.wallTime(),
      async () => {},
    ));
    const notes = usualNotes();
    const checked = consensusSettingsOf(beacon.settings);
    const consensus = (this.consensus = new Consensus(checked, settings, TEST_CHAIN, parties, notes, clock));
    const peers = { parties, consensus, notes, chainId: new ChainId(TEST_CHAIN, parties), evm: storyEvm(clock) };
    const absent = { headers: undefined, upstream: undefined, fallback: undefined };
    const listeners = { notify: ignore, tell: ignore, warn: ignore, report: ignore };
    this.node = new WalletNode(
      { ...peers, ...absent, ...listeners },
      { ...settings, roundPause: 20, timeoutMillis: 0 },
      clock,
    );
  }

  /** The codes of the problems and warnings so far. */
  get codes(): string[] {
    return this.problems.map(({ facts }) => facts.consensus);
  }

  /** Mines blocks without signing them, and returns the hash of the last. No time passes. */
  mine(plan: object = {}, count = 1): string {
    Array.from({ length: count }).forEach(() => this.chain.mine(plan));
    return this.chain.tip.header.hash;
  }

  /** Has the committee sign the chain's tip in the following slot, and lets time pass until then. */
  async sign(finalized?: unknown): Promise<void> {
    const { number, hash } = this.chain.tip.header;
    this.beacon.add(number + 1, hash, finalized);
    await this.pass(((number + 2) * SLOT_MILLIS - this.tickedAt) / 1000);
  }

  /** Lets time pass, and does what the provider's timer would do then, until the wallet knows the poll's result. */
  async pass(seconds: number): Promise<void> {
    this.tickedAt += 1000 * seconds;
    await this.runTimersUntil(this.tickedAt);
    await this.node.tick();
    await this.consensus.poll();
    this.problems.push(...this.consensus.takeNews());
    // The wallet looks at the light client again after half a second.
    await this.runTimersUntil(this.millis + 500);
    await this.node.tick();
    await settled();
  }

  balance(block = 'latest'): Promise<unknown> {
    return this.request('eth_getBalance', HOLDER, block);
  }

  async request(method: string, ...params: unknown[]): Promise<any> {
    const answer = this.node.request(method, params);
    let isAnswered = false;
    void Promise.allSettled([answer]).then(() => (isAnswered = true));
    for (;;) {
      await this.runTimersUntil(this.millis + 20);
      if (isAnswered) {
        return answer;
      }
    }
  }

  private async runTimersUntil(end: number): Promise<void> {
    for (;;) {
      await settled();
      const dues = [...this.timers].map(({ due }) => due);
      const next = [...this.timers].find(({ due }) => due <= Math.min(end, ...dues));
      this.millis = Math.max(this.millis, next?.due ?? end);
      if (next === undefined) {
        return;
      }
      this.timers.delete(next);
      next.task();
    }
  }
}
