import { EVMError, type EVMResult, type EVMRunCallOpts } from '@ethereumjs/evm';
import type { Hex } from '../../hex.js';
import { word } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import { endOfFrame } from './failures.js';
import type { JumpForcing } from './frame.js';
import { MissingLeaves, RANK, type Rank } from './missing-leaves.js';
import { type AccountLeaf, CODE_OF, type Leaf, type Leaves, type Value, type WarmUp } from './leaves.js';
import type { RequestText } from './request-text.js';
import { isTokenView, placeholderResult, UNKNOWN_ACCOUNT, UNKNOWN_CODE } from './placeholders.js';
import { type ChainState, hexOf } from './state.js';

const MAX_LEAVES = 65_536;
const MAX_CODE_BYTES = 64 << 20;
const MAX_MISSING = 16_384;
const MAX_FORCED_JUMPS = 64;
/** Past a forced check, a guessed zero can underflow into a loop of seconds. A frame gets this much between new reads. */
const MAX_FORCED_INSTRUCTIONS = 200_000;
/**
 * A speculative execution reads unfetched slots as zero. A call frame is stopped after this many such reads, or Uniswap
 * V3 would scan hundreds of seemingly empty tick bitmap words. If the frame has read a larger number of verified slots,
 * that number is the limit.
 */
const MAX_GUESSES_PER_FRAME = 40;
/**
 * A call frame that has read this many verified slots is probably scanning an array. The unfetched slots that the frame
 * reads next are then fetched with top priority.
 */
const ARRAY_SCAN_SLOTS = 128;
/** Number of leading storage slots that usually hold a contract's simple state variables. */
const FIRST_SLOTS = 8n;
/**
 * Limits how many instructions a call may run after its first read of unfetched state. The limit is `base`, plus
 * `perMissing` for each unfetched account, slot or code that the call has read.
 */
const SPECULATION_BUDGET = { base: 20_000_000, perMissing: 30_000 };

const ZERO_ADDRESS: Hex = `0x${'00'.repeat(20)}`;

/** Thrown to stop speculative execution, so that the missing state is fetched and the call restarted. */
export class SpeculationStopped extends Error {}

/** Tracks how much one call frame's execution depends on placeholders for state that is not fetched yet. */
interface FrameSpeculation {
  /**
   * Whether the path to this call frame depended on placeholders for unfetched state, so that the real execution may
   * never reach it, or the frame has forced a jump.
   */
  isDoubtful: boolean;
  readonly isDelegated: boolean;
  readonly isCreation: boolean;
  /** The prefetched accounts and slots of the contracts on the call stack. Only public contracts have any. */
  readonly warmUps: readonly WarmUp[];
  provenSlots: number;
  /** Number of storage slots that this call frame speculatively read as zero, because they are not fetched yet. */
  guessedSlots: number;
  /**
   * Whether this call frame used a placeholder for unfetched code, or the result of a subcall that used placeholders.
   */
  hasGuessedResult: boolean;
  /**
   * A contract's address, set when this call frame reads one of the contract's lowest storage slots and the slot is
   * unfetched. If the frame then fails, slots 0 to FIRST_SLOTS - 1 may be fetched as a guess at what the frame needs.
   */
  unread?: Hex;
}

/**
 * Serves state to one speculative execution, without ever waiting for a fetch. A read of an unfetched account, slot or
 * code is recorded as missing, and returns a placeholder or a value cached at another block. Must not be logged.
 */
export class Reads implements ChainState, JumpForcing {
  /** All state read so far. Omits accounts and slots that were served from a public contract's prefetched state. */
  readonly all = new Set<Leaf>();
  readonly missing = new MissingLeaves();
  private path: FrameSpeculation = {
    isDoubtful: false,
    isDelegated: false,
    isCreation: false,
    warmUps: [],
    ...untouched(),
  };
  private readonly codes = new Set<Uint8Array>();
  private codeBytes = 0;
  private provenUntil = 0;
  forcedJumps = 0;
  private progress = { size: 0, instructions: 0 };

  constructor(
    private readonly leaves: Leaves,
    private readonly text: RequestText,
  ) {}

  get isProven(): boolean {
    return this.missing.size === 0;
  }

  /** A run that lacks a leaf gives neither a result nor an error, so a forced jump can only change what is fetched. */
  get mayForceJump(): boolean {
    const { isDoubtful, guessedSlots, hasGuessedResult } = this.path;
    return (
      (isDoubtful || guessedSlots > 0 || hasGuessedResult) && !this.isProven && this.forcedJumps < MAX_FORCED_JUMPS
    );
  }

  countForcedJump(): void {
    this.forcedJumps++;
    this.path.isDoubtful = true;
    this.path.guessedSlots ||= 1;
  }

  account(address: Hex): AccountLeaf | null {
    const fromWarmUp = this.leaves.warmUpOf(address) === undefined ? this.fromWarmUp(address, address) : undefined;
    if (fromWarmUp !== undefined) {
      return fromWarmUp as AccountLeaf | null;
    }
    const known = this.leaves.find(address);
    this.recordRead(address);
    if (known?.blockHash !== this.leaves.blockHash) {
      this.addMissingAccount(address, address);
    }
    if (known !== undefined) {
      return known.value as AccountLeaf | null;
    }
    // UNKNOWN_ACCOUNT has code, so it would make a contract creation fail with an address collision. During a creation,
    // therefore assume that an unfetched account does not exist, unless the RPC request contains its address.
    return this.path.isCreation && address !== ZERO_ADDRESS && !this.text.names(address) ? null : UNKNOWN_ACCOUNT;
  }

  slot(address: Hex, slot: Hex): bigint {
    const { path } = this;
    const leaf = address + slot;
    const fromWarmUp = this.fromWarmUp(address, leaf);
    if (fromWarmUp !== undefined) {
      return fromWarmUp as bigint;
    }
    const known = this.leaves.find(leaf);
    const isNew = this.recordRead(leaf);
    if (known?.blockHash === this.leaves.blockHash) {
      path.provenSlots += isNew ? 1 : 0;
      return known.value as bigint;
    }
    const lookahead = path.provenSlots < ARRAY_SCAN_SLOTS ? 0 : path.provenSlots / 4;
    const isSure = !path.isDoubtful && !path.hasGuessedResult && path.guessedSlots <= lookahead;
    this.addMissing(leaf, isSure ? RANK.sure : RANK.guess);
    if (known !== undefined) {
      return known.value as bigint;
    }
    path.guessedSlots += isNew || path.guessedSlots === 0 ? 1 : 0;
    if (BigInt(slot) < FIRST_SLOTS) {
      path.unread = address;
    }
    if (path.guessedSlots >= Math.max(MAX_GUESSES_PER_FRAME, path.provenSlots)) {
      throw endOfFrame(EVMError.errorMessages.REVERT);
    }
    return 0n;
  }

  code(address: Hex, hash: Hex): Uint8Array {
    const isPublic = this.leaves.warmUpOf(address) !== undefined || this.fromWarmUp(address, address) !== undefined;
    const code = this.leaves.code(hash, isPublic);
    if (code !== undefined && !this.codes.has(code)) {
      this.codes.add(code);
      this.codeBytes += code.length;
    }
    this.recordRead(CODE_OF + address);
    if (code === undefined) {
      this.addMissingAccount(CODE_OF + address, address);
      this.path.hasGuessedResult = true;
    }
    return code ?? UNKNOWN_CODE;
  }

  /**
   * Runs a call frame. A subcall that read unfetched state may wrongly fail or return nothing. The calling contract
   * then gets a placeholder result, so that execution continues and discovers what later subcalls read.
   */
  async within({ message, ...first }: EVMRunCallOpts, run: () => Promise<EVMResult>): Promise<EVMResult> {
    const { to, data = new Uint8Array(), delegatecall = false } = message ?? first;
    const caller = this.path;
    const path = this.pathOf(to && hexOf(to), data, delegatecall);
    this.path = path;
    if (to !== undefined && path.warmUps !== caller.warmUps) {
      // The callee's prefetched state may be from another block. If so, this read marks the callee's account as
      // missing, and the call later restarts with the right block's state.
      this.account(hexOf(to));
    }
    const result = await run().finally(() => (this.path = caller));
    if (path.guessedSlots === 0 && !path.hasGuessedResult) {
      return result;
    }
    caller.hasGuessedResult = true;
    caller.guessedSlots += delegatecall && path.guessedSlots > 0 ? 1 : 0;
    const { exceptionError, returnValue } = result.execResult;
    if (exceptionError !== undefined && path.unread !== undefined && path.guessedSlots === 1) {
      this.guessFirstSlots(path.unread);
    }
    if (message === undefined || to === undefined || (exceptionError === undefined && returnValue.length > 0)) {
      return result;
    }
    return { execResult: { returnValue: placeholderResult(data), executionGasUsed: 0n, gasRefund: message.gasRefund } };
  }

  /** Stops a speculative execution that has run too many instructions for the amount of missing state it has found. */
  requireProgress(instructions: number): void {
    if (this.isProven) {
      this.provenUntil = instructions;
    } else if (
      instructions - this.provenUntil >
      SPECULATION_BUDGET.base + SPECULATION_BUDGET.perMissing * this.missing.size
    ) {
      throw new SpeculationStopped();
    }
    const { size } = this.all;
    if (this.forcedJumps === 0 || !this.path.isDoubtful || size > this.progress.size) {
      this.progress = { size, instructions };
    } else if (instructions - this.progress.instructions > MAX_FORCED_INSTRUCTIONS) {
      throw endOfFrame(EVMError.errorMessages.REVERT);
    }
  }

  /**
   * Creates the record of how much a subcall depends on placeholders for unfetched state. Two kinds of subcall, typical
   * of a Multicall, count as independent of earlier subcalls' results: token getters such as `balanceOf`, and calls to
   * an address that appears in the RPC request.
   */
  private pathOf(to: Hex | undefined, data: Uint8Array, isDelegated: boolean): FrameSpeculation {
    const { isDoubtful, guessedSlots, hasGuessedResult, warmUps } = this.path;
    const isIndependent = (): boolean =>
      to !== undefined && to !== ZERO_ADDRESS && !isDelegated && (isTokenView(data) || this.text.names(to));
    const own = to && this.leaves.warmUpOf(to);
    return {
      isDoubtful: isDoubtful || guessedSlots > 0 || (hasGuessedResult && !isIndependent()),
      isDelegated,
      isCreation: to === undefined,
      warmUps: own === undefined || warmUps.includes(own) ? warmUps : [...warmUps, own],
      ...untouched(),
    };
  }

  /**
   * Returns an account or slot that was prefetched without PIR for a public contract on the call stack. Returns
   * undefined if `address` appears in the RPC request and is not itself a public contract. That rule stops an attack: a
   * malicious contract gets Alice's account prefetched, and a party that sees a wallet skip a lookup concludes that the
   * wallet is Alice's.
   */
  private fromWarmUp(address: Hex, leaf: Leaf): Value | undefined {
    const value = this.path.warmUps.find((warmUp) => warmUp.has(leaf))?.get(leaf);
    const mayServe = (): boolean => this.leaves.warmUpOf(address) !== undefined || !this.text.names(address);
    return value !== undefined && mayServe() ? value : undefined;
  }

  /** Records a read of an account, slot or code, and returns whether it is the first read of it. */
  private recordRead(leaf: Leaf): boolean {
    if (this.all.has(leaf)) {
      return false;
    }
    if (this.all.size === MAX_LEAVES || this.codeBytes > MAX_CODE_BYTES) {
      throw failed(`The call reads more than ${MAX_LEAVES} leaves or ${MAX_CODE_BYTES >> 20} MiB of code. Split it.`);
    }
    this.all.add(leaf);
    return true;
  }

  /** Queues an account or its code for fetching, with a priority that reflects how surely the call needs it. */
  private addMissingAccount(leaf: Leaf, address: Hex): void {
    const { isDoubtful, isDelegated, guessedSlots, hasGuessedResult } = this.path;
    if (address === ZERO_ADDRESS && !this.isProven) {
      // Do not fetch the zero address: it probably came from an unfetched slot that was speculatively read as zero.
      return;
    }
    const isSure = !isDoubtful && guessedSlots === 0 && (!hasGuessedResult || this.text.names(address));
    this.addMissing(leaf, !isSure ? RANK.guess : isDelegated ? RANK.implementation : RANK.sure);
  }

  private addMissing(leaf: Leaf, rank: Rank): void {
    if (this.missing.size >= MAX_MISSING) {
      throw new SpeculationStopped();
    }
    this.missing.add(leaf, rank);
  }

  /**
   * Queues a contract's first storage slots for fetching, in case the call needs them. A contract may revert when an
   * unfetched slot, such as a reentrancy lock, reads as zero. The revert hides which slots the contract reads next.
   */
  private guessFirstSlots(address: Hex): void {
    for (let slot = 0n; slot < FIRST_SLOTS; slot++) {
      const leaf = address + word(slot);
      if (this.leaves.find(leaf)?.blockHash !== this.leaves.blockHash) {
        this.addMissing(leaf, RANK.spare);
      }
    }
  }
}

function untouched(): Pick<FrameSpeculation, 'provenSlots' | 'guessedSlots' | 'hasGuessedResult'> {
  return { provenSlots: 0, guessedSlots: 0, hasGuessedResult: false };
}
