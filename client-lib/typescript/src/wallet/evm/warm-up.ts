// A warm-up prefetches the state that a well-known contract reads for every user, such as a proxy's implementation. Its
// reads bypass PIR, so they must depend only on the contracts, the block and the fetched state: never on the user's
// calls, nor on placeholders for unfetched state.
import { createAddressFromString, hexToBytes, KECCAK256_NULL_S } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import type { Engine } from './engine.js';
import type { Environment } from './environment.js';
import { type AccountLeaf, CODE_OF, type Found, isValue, type Leaf, type Value, valueOf } from './leaves.js';
import { Meter } from './meter.js';
import { type ChainState, RunState } from './state.js';
import type { Turns } from './time-slices.js';

const MAX_GAS = 200_000n;
const MAX_LEAVES = 32;
const MAX_ROUNDS = 10;
/** Maximum total size of the bytecode prefetched for the well-known contracts that are read without PIR. */
const MAX_CODE_BYTES = 96 << 20;

/**
 * The dummy sender and `balanceOf` argument. Not the zero address, which some tokens reject and some proxies treat as
 * their admin.
 */
const HOLDER: Hex = `0x${'77'.repeat(20)}`;
const SENDER = createAddressFromString(HOLDER);
/** Calldata of `balanceOf(HOLDER)` and `decimals()`. */
const CALLS = [`0x70a08231${HOLDER.slice(2).padStart(64, '0')}` as const, '0x313ce567' as const].map(hexToBytes);

/** Thrown to stop a call when it needs an unfetched account or slot (a "leaf"), or would read more than MAX_LEAVES. */
const STOPPED = new Error('a warm-up lacks a leaf, or has read too many');

/** A `balanceOf` or `decimals` call that is run to discover which of a contract's state to prefetch. */
interface Call {
  readonly contract: Hex;
  readonly data: Uint8Array;
  /** The accounts, slots and code read so far; shared by a contract's `balanceOf` and `decimals` calls. */
  readonly leaves: Set<Leaf>;
  /**
   * The unfetched slot that the call's last execution read as zero, if that execution finished. If the slot really is
   * zero, the call need not run again.
   */
  endsWithZeroAt?: Leaf | undefined;
}

/**
 * Finds the state to prefetch for well-known contracts, by running their `balanceOf` and `decimals` at one block. It
 * alternates between executing all calls and fetching, in one batch, the state that they lack. Single-use.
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

  /** Returns, by contract, the accounts, slots and code that its `balanceOf` and `decimals` read. */
  async run(
    contracts: readonly Hex[],
    read: (missing: readonly Leaf[]) => Promise<Found>,
  ): Promise<Record<Hex, Leaf[]>> {
    const all = [...new Set(contracts)].map((contract) => ({ contract, leaves: new Set<Leaf>([contract]) }));
    let open: Call[] = all.flatMap((one) => CALLS.map((data) => ({ ...one, data })));
    all.forEach(({ contract }) => this.addMissingAccount(contract));
    for (let round = 1; this.missing.size > 0; round++) {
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
      if (round === MAX_ROUNDS || this.codeBytes > MAX_CODE_BYTES) {
        break;
      }
    }
    return Object.fromEntries(all.map(({ contract, leaves }) => [contract, [...leaves]]));
  }

  private async add(found: Found): Promise<void> {
    const missing = [...this.missing];
    this.missing.clear();
    if (missing.some((leaf) => found[leaf] === undefined)) {
      throw new Error('a warm-up has not got all that it asked for');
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

  /** Executes a call on the state fetched so far. Returns whether it found missing state, and so must run again. */
  private async advance(call: Call): Promise<boolean> {
    const { contract, data, leaves, endsWithZeroAt } = call;
    // The last execution assumed that an unfetched slot was zero. If it really is, skip re-execution. That is the usual
    // case, since `balanceOf` is called for a dummy address.
    if (endsWithZeroAt !== undefined && this.values.get(endsWithZeroAt) === 0n) {
      if (leaves.size < MAX_LEAVES) {
        leaves.add(endsWithZeroAt);
      }
      return false;
    }
    const chain = new PublicReads(this.values, this.codes, leaves);
    const evm = this.engine.newEvm({
      state: new RunState(chain),
      meter: new Meter(() => this.turns.pace()),
      hashOf: (number) => this.environment.hashOf(number, chain),
    });
    const block = this.environment.blockFor({ feeCap: 0n });
    const to = createAddressFromString(contract);
    await this.turns.pace();
    const [{ status }] = await Promise.allSettled([
      evm.runCall({ to, caller: SENDER, data, block, gasLimit: MAX_GAS, skipNonceIncrement: true }),
    ]);
    const { missing } = chain;
    if (missing?.length === HOLDER.length) {
      this.addMissingAccount(missing as Hex);
    } else if (missing !== undefined) {
      this.missing.add(missing);
    }
    call.endsWithZeroAt = status === 'fulfilled' ? missing : undefined;
    return missing !== undefined;
  }

  private addMissingAccount(address: Hex): void {
    this.missing.add(address).add(CODE_OF + address);
  }
}

/**
 * The state reader of a call that discovers what to prefetch without PIR. It reads the first unfetched slot as zero,
 * and stops the call at any new read after that, so that no fetch depends on this assumption.
 */
class PublicReads implements ChainState {
  missing: Leaf | undefined;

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
      return 0n;
    }
    return this.take(leaf, this.values.get(leaf)) as bigint;
  }

  /** Code is always fetched together with its account, so it is already available. */
  code(address: Hex, hash: Hex): Uint8Array {
    return this.take(CODE_OF + address, this.codes.get(hash));
  }

  private take<T>(leaf: Leaf, value: T | undefined): T {
    if (!this.leaves.has(leaf) && (!this.isProven || this.leaves.size === MAX_LEAVES)) {
      throw STOPPED;
    }
    if (value === undefined) {
      this.missing = leaf;
      throw STOPPED;
    }
    this.leaves.add(leaf);
    return value;
  }
}
