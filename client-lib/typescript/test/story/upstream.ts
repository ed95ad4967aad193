import assert from 'node:assert/strict';
import { quantity, word } from '../../src/wallet/rpc/parameters.js';
import { andAncestors, type StoryChain } from './chain.js';

/** The upstream of a story, with the limits and faults that the story gives it. */
export class StoryUpstream {
  private behaviour: any = {};
  private answered: string[] = [];
  private pages: string[] = [];
  private calls = 0;
  private refused = 0;
  private second = -1;
  private inSecond = 0;

  constructor(
    private readonly chain: StoryChain,
    private readonly millis: () => number,
  ) {}

  behave(given: unknown): void {
    this.behaviour = given;
  }

  call(method: string, params: any[]): unknown {
    const second = Math.floor(this.millis() / 1000);
    this.calls++;
    this.inSecond = second === this.second ? this.inSecond + 1 : 1;
    this.second = second;
    if (this.inSecond > (this.behaviour.perSecond ?? Infinity)) {
      throw this.refusal(this.behaviour.error);
    }
    const fault = this.behaviour[method];
    const [first = ''] = params;
    if (fault && (method === 'eth_getLogs' ? this.exceeds(first, fault) : this.concerns(first, fault))) {
      if (fault.error) {
        throw this.refusal(fault.error);
      }
      return fault.result;
    }
    this.answered.push(JSON.stringify([method, params]));
    if (method === 'eth_getLogs') {
      assert.deepEqual(Object.keys(first), ['address', 'fromBlock', 'toBlock']);
      this.pages.push(`${Number(first.fromBlock)}-${Number(first.toBlock)}`);
      return this.logs(first);
    }
    return method === 'eth_gasPrice' ? '0x1' : this.chain.answer(this.chain.tip, method, params);
  }

  /** Checks what has come since the last check. */
  requireSeen({ minCalls = 0, maxCalls = Infinity, maxRefused = Infinity, nothingTwice, pages }: any): void {
    assert.ok(minCalls <= this.calls && this.calls <= maxCalls, `${this.calls} calls, not ${minCalls} to ${maxCalls}`);
    assert.ok(this.refused <= maxRefused, `${this.refused} refused`);
    assert.ok(!nothingTwice || new Set(this.answered).size === this.answered.length, 'something was fetched twice');
    assert.deepEqual(this.pages, pages ?? this.pages);
    this.calls = this.refused = 0;
    this.answered = [];
    this.pages = [];
  }

  private exceeds(filter: any, { maxBlocks = 0, maxLogs = -1 }: any): boolean {
    return filter.toBlock - filter.fromBlock + 1 > maxBlocks && this.logs(filter).length > maxLogs;
  }

  private concerns(name: string, { from = 0, to = Infinity }: any): boolean {
    const number = this.chain.byHash.get(name)?.header.number ?? (Number(name) || 0);
    return from <= number && number <= to;
  }

  /** A block with a body has one log of `@a1` here, whose topic is the block's number. */
  private logs({ address, fromBlock, toBlock }: any): object[] {
    return andAncestors(this.chain.tip)
      .reverse()
      .filter(({ plan }) => plan.body && address === `0x${'a1'.repeat(20)}`)
      .filter(({ header }) => Number(fromBlock) <= header.number && header.number <= Number(toBlock))
      .map(({ header: { number, hash, fields } }) => ({
        address,
        topics: [word(BigInt(number))],
        data: '0x',
        blockNumber: quantity(number),
        blockHash: hash,
        blockTimestamp: fields.timestamp,
        transactionHash: word(0n),
        transactionIndex: '0x0',
        logIndex: '0x0',
        extra: 1,
      }));
  }

  private refusal({ message = '', retryAfter, ...rest }: any): Error {
    this.refused++;
    const headers = new Headers(retryAfter === undefined ? {} : { 'retry-after': `${retryAfter}` });
    return Object.assign(new Error(message), rest, { headers });
  }
}
