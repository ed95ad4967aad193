// A warm-up prefetches the state that a public contract reads for every user, such as a proxy's implementation. A
// warm-up does not use PIR, so the parties see what it fetches. The fetches must therefore depend only on the
// contracts, the block and verified state: never on the user's calls, nor on guessed values.
import { createAddressFromString, hexToBytes, KECCAK256_NULL_S } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import type { Engine } from './engine.js';
import type { Environment } from './environment.js';
import { type AccountLeaf, CODE_OF, type Found, isValue, kindOf, type Leaf, type Value, valueOf } from './leaves.js';
import { Meter } from './meter.js';
import { type ChainState, RunState } from './state.js';
import type { Turns } from './time-slices.js';
import {
  decodeTraces,
  type EncodedTraces,
  encodeTraces,
  fingerprintOf,
  isVolatile,
  type Trace,
} from './warm-up-trace.js';

/** Traces of another release are not followed, since its calls or its EVM may differ. */
export const RELEASE = '0.9.0';

const MAX_GAS = 200_000n;
/** This also bounds the rounds, since each round adds a leaf to every unfinished warm-up. */
const MAX_LEAVES = 32;
/** Prefetching stops once the fetched bytecode exceeds this total size. */
const MAX_CODE_BYTES = 96 << 20;

/**
 * The dummy address for dry runs of token calls, used as the sender and as the argument of `balanceOf`. The zero
 * address would not do: some tokens reject it, and some proxies treat it as their admin.
 */
const HOLDER: Hex = `0x${'77'.repeat(20)}`;
const SENDER = createAddressFromString(HOLDER);
/** Calldata of `balanceOf(HOLDER)`, `decimals()`, `symbol()` and `name()`. */
const CALLS = [`70a08231${HOLDER.slice(2).padStart(64, '0')}`, '313ce567', '95d89b41', '06fdde03'].map((data) =>
  hexToBytes(`0x${data}`),
);

/** Thrown to stop a call that needs an unfetched account or slot, or that reads too much state. */
const STOPPED = new Error('a warm-up lacks a leaf, or has read too many');

/** A dry run of one of a token's views, which shows what state to prefetch. */
interface Call {
  readonly contract: Hex;
  readonly data: Uint8Array;
  /** The accounts, slots and code read so far; shared by all calls to one contract. */
  readonly leaves: Set<Leaf>;
  /** The trace of the last run that reached its end, perhaps at an earlier start, or with zero for an unfetched slot. */
  trace: Trace | undefined;
  /** Whether the trace holds at this block only. */
  isVolatile: boolean;
}

/**
 * Finds the state to prefetch for public contracts, by calling a token's views on each at one block. Each round fetches
 * the missing state in one batch, then executes the unfinished calls again. Single-use.
 */
export class WarmUps {
  private readonly values = new Map<Leaf, Value>();
  readonly codes = new Map<Hex, Uint8Array>();
  private codeBytes = 0;
  private readonly missing = new Set<Leaf>();

  constructor(
    private readonly engine: Engine,
    private readonly environment: Environment,
    private readonly turns: Turns,
  ) {}

  /** Returns, by contract, the accounts, slots and code that those calls read. Updates `traces`. */
  async run(
    contracts: readonly Hex[],
    read: (missing: readonly Leaf[]) => Promise<Found>,
    traces: EncodedTraces,
  ): Promise<Record<Hex, Leaf[]>> {
    const rules = `${RELEASE} ${this.environment.fork}`;
    const all = [...new Set(contracts)].map((contract) => {
      const leaves = new Set<Leaf>([contract]);
      const kept = decodeTraces(contract, traces[contract] ?? '', rules);
      const calls = CALLS.map((data, i): Call => ({ contract, data, leaves, trace: kept[i], isVolatile: false }));
      return { contract, leaves, calls };
    });
    let open = all.flatMap(({ calls }) => calls);
    all.forEach(({ contract }) => this.addMissingAccount(contract));
    while (this.missing.size > 0 && this.codeBytes <= MAX_CODE_BYTES) {
      const found = await read([...this.missing]);
      await this.turns.spend(async () => {
        await this.add(found);
        const unfinished = [];
        for (const call of open) {
          if (await this.advance(call)) {
            unfinished.push(call);
          }
        }
        open = unfinished;
      });
    }
    for (const { contract, calls } of all) {
      const lasting = calls.map((call) => (call.isVolatile ? undefined : call.trace));
      traces[contract] = encodeTraces(contract, lasting, rules);
    }
    return Object.fromEntries(all.map(({ contract, leaves }) => [contract, [...leaves]]));
  }

  private async add(found: Found): Promise<void> {
    const missing = [...this.missing];
    this.missing.clear();
    if (missing.some((leaf) => found[leaf] === undefined)) {
      throw new Error('a warm-up did not get all it asked for');
    }
    missing.filter(isValue).forEach((leaf) => this.values.set(leaf, valueOf(found[leaf])));
    for (const leaf of missing.filter((name) => !isValue(name))) {
      const account = this.values.get(leaf.slice(CODE_OF.length)) as AccountLeaf | null;
      if (account !== null && account.codeHash !== KECCAK256_NULL_S && !this.codes.has(account.codeHash)) {
        const code = hexToBytes(found[leaf] as Hex);
        this.codes.set(account.codeHash, code);
        this.codeBytes += code.length;
        await this.turns.pace();
      }
    }
  }

  /** Executes a call on the state fetched so far. Returns true if the call needs more state and must run again. */
  private async advance(call: Call): Promise<boolean> {
    await this.turns.pace();
    const chain = new PublicReads(this.values, this.codes, call.leaves);
    if (call.trace === undefined || !chain.follow(call.trace)) {
      await this.execute(call, chain);
    }
    const { missing } = chain;
    if (missing?.length === HOLDER.length) {
      this.addMissingAccount(missing as Hex);
    } else if (missing !== undefined) {
      this.missing.add(missing);
    }
    return missing !== undefined;
  }

  private async execute(call: Call, chain: PublicReads): Promise<void> {
    const { contract, data } = call;
    call.isVolatile = false;
    const evm = this.engine.newEvm({
      state: new RunState(chain),
      meter: new Meter(() => this.turns.pace()),
      hashOf: (number) => this.environment.hashOf(number, chain),
      watch: (frame) => (call.isVolatile ||= isVolatile(frame)),
    });
    const block = this.environment.blockFor({ feeCap: 0n });
    const to = createAddressFromString(contract);
    const [{ status }] = await Promise.allSettled([
      evm.runCall({ to, caller: SENDER, data, block, gasLimit: MAX_GAS, skipNonceIncrement: true }),
    ]);
    call.trace = status === 'fulfilled' ? chain.trace : undefined;
  }

  private addMissingAccount(address: Hex): void {
    this.missing.add(address).add(CODE_OF + address);
  }
}

/**
 * Serves state to a dry run that finds which accounts and slots to prefetch. The first unfetched slot reads as zero.
 * That zero may be wrong and must not decide what is fetched, so any new read after it stops the dry run.
 */
class PublicReads implements ChainState {
  missing: Leaf | undefined;
  readonly trace = new Map<Leaf, string>();

  constructor(
    private readonly values: ReadonlyMap<Leaf, Value>,
    private readonly codes: ReadonlyMap<Hex, Uint8Array>,
    private readonly leaves: Set<Leaf>,
  ) {}

  get isProven(): boolean {
    return this.missing === undefined;
  }

  account(address: Hex): AccountLeaf | null {
    return address === HOLDER ? null : (this.take(address, this.values.get(address)) as AccountLeaf | null);
  }

  slot(address: Hex, slot: Hex): bigint {
    const leaf = address + slot;
    if (!this.values.has(leaf) && this.leaves.size < MAX_LEAVES && (this.missing ??= leaf) === leaf) {
      this.trace.set(leaf, fingerprintOf(0n));
      return 0n;
    }
    return this.take(leaf, this.values.get(leaf)) as bigint;
  }

  /** Returns an account's code. Code is never missing here, because each account is fetched together with its code. */
  code(address: Hex, hash: Hex): Uint8Array {
    return this.take(CODE_OF + address, this.codes.get(hash));
  }

  /** Reads what the traced call would. Returns false at a value that has changed: the call must then be executed. */
  follow(trace: Trace): boolean {
    for (const [leaf, fingerprint] of trace) {
      if (!this.leaves.has(leaf) && this.leaves.size === MAX_LEAVES) {
        break;
      }
      const value = kindOf(leaf) === 'code' ? null : this.values.get(leaf);
      if (value === undefined) {
        this.missing = leaf;
        break;
      }
      this.leaves.add(leaf);
      if (fingerprintOf(value) !== fingerprint) {
        return false;
      }
    }
    return true;
  }

  private take<T extends Value | Uint8Array>(leaf: Leaf, value: T | undefined): T {
    if (!this.leaves.has(leaf) && (!this.isProven || this.leaves.size === MAX_LEAVES)) {
      throw STOPPED;
    }
    if (value === undefined) {
      this.missing = leaf;
      throw STOPPED;
    }
    this.leaves.add(leaf);
    if (!this.trace.has(leaf)) {
      this.trace.set(leaf, fingerprintOf(value));
    }
    return value;
  }
}
