import { hexToBytes } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { word } from '../rpc/parameters.js';
import { type AccountLeaf, CODE_OF, type Leaf, type Leaves } from './leaves.js';

/** On zeros, Uniswap V3 walks through hundreds of empty words. */
const MAX_GUESSES_OF_A_CONTRACT = 40;
const MAX_GUESSES = 512;

/** Rich and with code and storage, so that a run gets as far as it can. */
const UNKNOWN_ACCOUNT: AccountLeaf = {
  nonce: '0x0',
  balance: `0x1${'0'.repeat(40)}`,
  storageHash: word(1n),
  codeHash: word(1n),
};

/** Returns 256 zero bytes, which decode as most results. */
const UNKNOWN_CODE = hexToBytes('0x6101006000f3');

/** Ends a run that has guessed enough. */
export class EnoughGuesses extends Error {}

/**
 * What one attempt reads. It never waits: where a leaf is not proven it notes the lack, and goes on with the value that
 * the leaf had last, or else with zero. Secret.
 */
export class Reads {
  readonly all = new Set<Leaf>();
  /** What was read without a proof, in the order in which the run came to it. The first is no guess. */
  readonly lacks = new Set<Leaf>();
  private readonly guessedSlots = new Map<Hex, number>();

  constructor(private readonly leaves: Leaves) {}

  /** Whether all that was read is proven. */
  get isProven(): boolean {
    return this.lacks.size === 0;
  }

  account(address: Hex): AccountLeaf | null {
    const { value, isProven } = this.leaves.account(address);
    this.note(address, isProven);
    return value === undefined ? UNKNOWN_ACCOUNT : value;
  }

  slot(address: Hex, slot: Hex): bigint {
    const { value, isProven } = this.leaves.slot(address, slot);
    if (this.note(address + slot, isProven)) {
      const guessed = (this.guessedSlots.get(address) ?? 0) + (value === undefined ? 1 : 0);
      this.guessedSlots.set(address, guessed);
      if (guessed >= MAX_GUESSES_OF_A_CONTRACT) {
        throw new EnoughGuesses();
      }
    }
    return value ?? 0n;
  }

  code(address: Hex, hash: Hex): Uint8Array {
    const code = this.leaves.code(hash);
    this.note(CODE_OF + address, code !== undefined);
    return code ?? UNKNOWN_CODE;
  }

  /** Returns whether this is a new lack. */
  private note(leaf: Leaf, isProven: boolean): boolean {
    this.all.add(leaf);
    if (isProven || this.lacks.has(leaf)) {
      return false;
    }
    if (this.lacks.size === MAX_GUESSES) {
      throw new EnoughGuesses();
    }
    this.lacks.add(leaf);
    return true;
  }
}
