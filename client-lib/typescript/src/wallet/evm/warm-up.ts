// What is read here is read in the clear. So it follows from the contracts, the block and the answers alone: nothing
// that a call has read spares or steers a read, and nothing is asked for that rests on a guess.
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
/** Of all contracts together. */
const MAX_CODE_BYTES = 96 << 20;

/** Sender and holder. Not zero, which some tokens refuse and some proxies take for their admin. */
const HOLDER: Hex = `0x${'77'.repeat(20)}`;
const SENDER = createAddressFromString(HOLDER);
/** balanceOf and decimals. */
const CALLS = [`0x70a08231${HOLDER.slice(2).padStart(64, '0')}` as const, '0x313ce567' as const].map(hexToBytes);

/** Ends a run early. */
const STOPPED = new Error('a warm-up lacks a leaf, or has read too many');

/** One of a contract's two calls. */
interface Call {
  readonly contract: Hex;
  readonly data: Uint8Array;
  /** What both have read. */
  readonly leaves: Set<Leaf>;
  /** The slot that it lacked, if it came to its end by taking that for zero. */
  endsWithZeroAt?: Leaf | undefined;
}

/** The warm-ups of listed contracts at one block, all in step. Used once. */
export class WarmUps {
  private readonly values = new Map<Leaf, Value>();
  readonly codes = new Map<Hex, Uint8Array>();
  private codeBytes = 0;
  private readonly lacks = new Set<Leaf>();

  constructor(
    private readonly engine: Engine,
    private readonly environment: Environment,
    private readonly turns: Turns,
  ) {}

  /** Returns what each contract's warm-up has read. */
  async run(contracts: readonly Hex[], read: (lacks: readonly Leaf[]) => Promise<Found>): Promise<Record<Hex, Leaf[]>> {
    const all = [...new Set(contracts)].map((contract) => ({ contract, leaves: new Set<Leaf>([contract]) }));
    let open: Call[] = all.flatMap((one) => CALLS.map((data) => ({ ...one, data })));
    all.forEach(({ contract }) => this.lackAccount(contract));
    for (let round = 1; this.lacks.size > 0; round++) {
      const found = await read([...this.lacks]);
      await this.turns.spend(async () => {
        await this.add(found);
        const unfinished = [];
        for (const call of open) {
          if (await this.lacksMore(call)) {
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
    const lacks = [...this.lacks];
    this.lacks.clear();
    if (lacks.some((leaf) => found[leaf] === undefined)) {
      throw new Error('a warm-up has not got all that it asked for');
    }
    lacks.filter(isValue).forEach((leaf) => this.values.set(leaf, valueOf(found[leaf])));
    for (const leaf of lacks.filter((name) => !isValue(name))) {
      const account = this.values.get(leaf.slice(CODE_OF.length)) as AccountLeaf | null;
      if (account !== null && account.codeHash !== KECCAK256_NULL_S && !this.codes.has(account.codeHash)) {
        const code = hexToBytes(found[leaf] as Hex);
        this.codes.set(account.codeHash, code);
        this.codeBytes += code.length;
        await this.turns.pace();
      }
    }
  }

  /** Runs a call as far as it gets. Returns whether it is worth another round. */
  private async lacksMore(call: Call): Promise<boolean> {
    const { contract, data, leaves, endsWithZeroAt } = call;
    // So it is with most tokens, since the holder has none.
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
    const { lack } = chain;
    if (lack?.length === HOLDER.length) {
      this.lackAccount(lack as Hex);
    } else if (lack !== undefined) {
      this.lacks.add(lack);
    }
    call.endsWithZeroAt = status === 'fulfilled' ? lack : undefined;
    return lack !== undefined;
  }

  private lackAccount(address: Hex): void {
    this.lacks.add(address).add(CODE_OF + address);
  }
}

/** What one run reads. It takes the first slot that it lacks for zero, and stops at any leaf that is new after that. */
class PublicReads implements ChainState {
  lack: Leaf | undefined;

  constructor(
    private readonly values: ReadonlyMap<Leaf, Value>,
    private readonly codes: ReadonlyMap<Hex, Uint8Array>,
    private readonly leaves: Set<Leaf>,
  ) {}

  get isProven(): boolean {
    return this.lack === undefined;
  }

  account(address: Hex): AccountLeaf | null {
    return address === HOLDER ? null : (this.take(address, this.values.get(address)) as AccountLeaf | null);
  }

  slot(address: Hex, slot: Hex): bigint {
    const leaf = address + slot;
    if (!this.values.has(leaf) && this.leaves.size < MAX_LEAVES && (this.lack ??= leaf) === leaf) {
      return 0n;
    }
    return this.take(leaf, this.values.get(leaf)) as bigint;
  }

  /** It has come with its account. */
  code(address: Hex, hash: Hex): Uint8Array {
    return this.take(CODE_OF + address, this.codes.get(hash));
  }

  private take<T>(leaf: Leaf, value: T | undefined): T {
    if (!this.leaves.has(leaf) && (!this.isProven || this.leaves.size === MAX_LEAVES)) {
      throw STOPPED;
    }
    if (value === undefined) {
      this.lack = leaf;
      throw STOPPED;
    }
    this.leaves.add(leaf);
    return value;
  }
}
