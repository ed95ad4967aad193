import { EVMError, type EVMResult, type EVMRunCallOpts } from '@ethereumjs/evm';
import type { Hex } from '../../hex.js';
import { word } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import { endOfFrame } from './failures.js';
import { Lacks, RANK, type Rank } from './lacks.js';
import { type AccountLeaf, CODE_OF, type Leaf, type Leaves, type Value, type WarmUp } from './leaves.js';
import type { RequestText } from './request-text.js';
import { isTokenView, resultFor, UNKNOWN_ACCOUNT, UNKNOWN_CODE } from './stand-ins.js';
import { type ChainState, hexOf } from './state.js';

const MAX_LEAVES = 65_536;
const MAX_CODE_BYTES = 64 << 20;
const MAX_LACKS = 16_384;
/** On zeros, Uniswap V3 walks through hundreds of empty words. A frame that has read more slots may guess as many. */
const MAX_GUESSES_OF_A_FRAME = 40;
/** A frame that has read so many slots is taken to go through a list, and its next guesses are needed. */
const SLOTS_OF_A_LIST = 128;
/** A contract's plain variables mostly lie in so many first slots. */
const FIRST_SLOTS = 8n;
/** How far an attempt goes after its first guess, in instructions: so far, and further for each lack that it finds. */
const GUESSING = { base: 20_000_000, perLack: 30_000 };

const NOBODY: Hex = `0x${'00'.repeat(20)}`;

/** Ends an attempt that has guessed enough. */
export class EnoughGuesses extends Error {}

/** A frame, and how far its path rests on guesses. */
interface Path {
  /** Whether it would probably not have begun on the real values. */
  readonly isDoubtful: boolean;
  readonly isDelegated: boolean;
  readonly isCreation: boolean;
  /** Those of the listed contracts that it runs within. */
  readonly warmUps: readonly WarmUp[];
  provenSlots: number;
  /** How many slots it has taken for zero. */
  guessedSlots: number;
  /** Whether it has run unknown code, or has got a result that rests on a guess. */
  hasGuessedResult: boolean;
  /** The contract of which it has guessed one of the first slots. */
  unread?: Hex;
}

/**
 * What one attempt reads. It never waits: where a leaf is not proven it notes the lack, and goes on with the value that
 * the leaf had last, or else with a stand-in. Secret.
 */
export class Reads implements ChainState {
  /** Without the accounts and slots that a warm-up has served. */
  readonly all = new Set<Leaf>();
  readonly lacks = new Lacks();
  private path: Path = { isDoubtful: false, isDelegated: false, isCreation: false, warmUps: [], ...untouched() };
  private readonly codes = new Set<Uint8Array>();
  private codeBytes = 0;
  private provenUntil = 0;

  constructor(
    private readonly leaves: Leaves,
    private readonly text: RequestText,
  ) {}

  get isProven(): boolean {
    return this.lacks.size === 0;
  }

  account(address: Hex): AccountLeaf | null {
    const known = this.leaves.find(address);
    const isProven = known?.blockHash === this.leaves.blockHash;
    const served = known?.warmUp === undefined ? this.served(address, address) : undefined;
    if (served !== undefined) {
      return served as AccountLeaf | null;
    }
    this.note(address);
    if (!isProven) {
      this.lack(address, address);
    }
    if (known !== undefined) {
      return known.value as AccountLeaf | null;
    }
    // With a stand-in's code at the address that it is to get, a deployless lens would not begin.
    return this.path.isCreation && address !== NOBODY && !this.text.names(address) ? null : UNKNOWN_ACCOUNT;
  }

  slot(address: Hex, slot: Hex): bigint {
    const { path } = this;
    const leaf = address + slot;
    const served = this.served(address, leaf);
    if (served !== undefined) {
      return served as bigint;
    }
    const known = this.leaves.find(leaf);
    const isNew = this.note(leaf);
    if (known?.blockHash === this.leaves.blockHash) {
      path.provenSlots += isNew ? 1 : 0;
      return known.value as bigint;
    }
    const inList = path.provenSlots < SLOTS_OF_A_LIST ? 0 : path.provenSlots / 4;
    const isSure = !path.isDoubtful && !path.hasGuessedResult && path.guessedSlots <= inList;
    this.addLack(leaf, isSure ? RANK.sure : RANK.guess);
    if (known !== undefined) {
      return known.value as bigint;
    }
    path.guessedSlots += isNew || path.guessedSlots === 0 ? 1 : 0;
    if (BigInt(slot) < FIRST_SLOTS) {
      path.unread = address;
    }
    if (path.guessedSlots >= Math.max(MAX_GUESSES_OF_A_FRAME, path.provenSlots)) {
      throw endOfFrame(EVMError.errorMessages.REVERT);
    }
    return 0n;
  }

  code(address: Hex, hash: Hex): Uint8Array {
    const isPublic = this.leaves.find(address)?.warmUp !== undefined || this.served(address, address) !== undefined;
    const code = this.leaves.code(hash, isPublic);
    if (code !== undefined && !this.codes.has(code)) {
      this.codes.add(code);
      this.codeBytes += code.length;
    }
    this.note(CODE_OF + address);
    if (code === undefined) {
      this.lack(CODE_OF + address, address);
      this.path.hasGuessedResult = true;
    }
    return code ?? UNKNOWN_CODE;
  }

  /** Runs a frame. If a guess has made it fail, its caller gets a result that lets it go on to its other calls. */
  async within({ message, ...first }: EVMRunCallOpts, run: () => Promise<EVMResult>): Promise<EVMResult> {
    const { to, data = new Uint8Array(), delegatecall = false } = message ?? first;
    const caller = this.path;
    const path = this.pathOf(to && hexOf(to), data, delegatecall);
    this.path = path;
    if (to !== undefined && path.warmUps !== caller.warmUps) {
      // If its warm-up is of another block, the account lacks, and all that is served is a guess.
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
    return { execResult: { returnValue: resultFor(data), executionGasUsed: 0n, gasRefund: message.gasRefund } };
  }

  /** Ends an attempt that works on guesses and finds little. */
  requireProgress(instructions: number): void {
    if (this.isProven) {
      this.provenUntil = instructions;
    } else if (instructions - this.provenUntil > GUESSING.base + GUESSING.perLack * this.lacks.size) {
      throw new EnoughGuesses();
    }
  }

  /** The inner calls of a Multicall, a checker or a lens do not depend on one another's results. */
  private pathOf(to: Hex | undefined, data: Uint8Array, isDelegated: boolean): Path {
    const { isDoubtful, guessedSlots, hasGuessedResult, warmUps } = this.path;
    const isIndependent = (): boolean =>
      to !== undefined && to !== NOBODY && !isDelegated && (isTokenView(data) || this.text.names(to));
    const own = to && this.leaves.find(to)?.warmUp;
    return {
      isDoubtful: isDoubtful || guessedSlots > 0 || (hasGuessedResult && !isIndependent()),
      isDelegated,
      isCreation: to === undefined,
      warmUps: own === undefined || warmUps.includes(own) ? warmUps : [...warmUps, own],
      ...untouched(),
    };
  }

  /**
   * Returns a leaf from the warm-up of a contract that is being called. No warm-up spares the lookup of an unlisted
   * address that the request names: a listed contract could test guessed addresses by reading them in its own.
   */
  private served(address: Hex, leaf: Leaf): Value | undefined {
    const value = this.path.warmUps.find((warmUp) => warmUp.has(leaf))?.get(leaf);
    const mayServe = (): boolean => this.leaves.find(address)?.warmUp !== undefined || !this.text.names(address);
    return value !== undefined && mayServe() ? value : undefined;
  }

  /** Returns whether the leaf is read for the first time. */
  private note(leaf: Leaf): boolean {
    if (this.all.has(leaf)) {
      return false;
    }
    if (this.all.size === MAX_LEAVES || this.codeBytes > MAX_CODE_BYTES) {
      throw failed(`The call reads more than ${MAX_LEAVES} leaves or ${MAX_CODE_BYTES >> 20} MiB of code. Split it.`);
    }
    this.all.add(leaf);
    return true;
  }

  /** Notes an account or a code. */
  private lack(leaf: Leaf, address: Hex): void {
    const { isDoubtful, isDelegated, guessedSlots, hasGuessedResult } = this.path;
    if (address === NOBODY && !this.isProven) {
      // Here lead the pointers that were taken for zero.
      return;
    }
    const isSure = !isDoubtful && guessedSlots === 0 && (!hasGuessedResult || this.text.names(address));
    this.addLack(leaf, !isSure ? RANK.guess : isDelegated ? RANK.implementation : RANK.sure);
  }

  private addLack(leaf: Leaf, rank: Rank): void {
    if (this.lacks.size >= MAX_LACKS) {
      throw new EnoughGuesses();
    }
    this.lacks.add(leaf, rank);
  }

  /** A contract that refuses a zero, as a locked pool does, does not show what it would read next. */
  private guessFirstSlots(address: Hex): void {
    for (let slot = 0n; slot < FIRST_SLOTS; slot++) {
      const leaf = address + word(slot);
      if (this.leaves.find(leaf)?.blockHash !== this.leaves.blockHash) {
        this.addLack(leaf, RANK.spare);
      }
    }
  }
}

function untouched(): Pick<Path, 'provenSlots' | 'guessedSlots' | 'hasGuessedResult'> {
  return { provenSlots: 0, guessedSlots: 0, hasGuessedResult: false };
}
