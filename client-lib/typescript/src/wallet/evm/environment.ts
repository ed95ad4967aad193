import type { RunTxOpts } from '@ethereumjs/vm';
import { bigIntToBytes, createAddressFromString, setLengthLeft } from '@ethereumjs/util';
import type { BlockHeader } from '../../view/block-header.js';
import type { Hex } from '../../hex.js';
import { failed } from '../rpc/rpc-error.js';
import { word } from '../rpc/parameters.js';
import { blobFraction, blobPrice, type Fork, isAtLeast } from './forks.js';
import type { BlockOverrides, Message } from './request.js';
import type { ChainState } from './state.js';

/** The contract that keeps the hashes of so many blocks (EIP-2935). */
export const HISTORY: Hex = '0x0000f90827f1c53a10cb7a02335b175320002935';
export const HISTORY_BLOCKS = 8191;

/** The block after which a call runs. */
export interface CallBlock {
  readonly header: BlockHeader;
  /** Hashes of the blocks before, newest first, as far as they are at hand. */
  readonly ancestors: readonly Hex[];
}

/** What a call can learn of its block. */
export class Environment {
  readonly gasLimit: bigint;
  readonly baseFee: bigint;
  readonly blobBaseFee: bigint;

  constructor(
    readonly fork: Fork,
    private readonly block: CallBlock,
    private readonly overrides: BlockOverrides,
  ) {
    const { gasLimit = 0, baseFeePerGas = 0, excessBlobGas = 0 } = block.header.fields;
    this.gasLimit = overrides.gasLimit ?? BigInt(gasLimit);
    this.baseFee = overrides.baseFee ?? BigInt(baseFeePerGas);
    this.blobBaseFee = overrides.blobBaseFee ?? blobPrice(BigInt(excessBlobGas), blobFraction(fork));
  }

  has(fork: Fork): boolean {
    return isAtLeast(this.fork, fork);
  }

  /** Returns as much of a block as the EVM reads. A call that offers no fee sees no base fee. */
  blockFor({ feeCap, blobFeeCap }: Partial<Message> = {}): NonNullable<RunTxOpts['block']> {
    const { overrides } = this;
    const { number = 0, timestamp = 0, difficulty = 0, mixHash = 0, slotNumber = 0, miner } = this.block.header.fields;
    const header = {
      number: overrides.number ?? BigInt(number),
      coinbase: createAddressFromString(overrides.feeRecipient ?? miner ?? ''),
      timestamp: overrides.time ?? BigInt(timestamp),
      difficulty: overrides.difficulty ?? BigInt(difficulty),
      prevRandao: setLengthLeft(bigIntToBytes(overrides.prevRandao ?? BigInt(mixHash)), 32),
      gasLimit: this.gasLimit,
      gasUsed: 0n,
      baseFeePerGas: feeCap === 0n ? 0n : this.baseFee,
      slotNumber: BigInt(slotNumber),
      getBlobGasPrice: () => (blobFeeCap === 0n ? 0n : this.blobBaseFee),
    };
    return { header } as unknown as NonNullable<RunTxOpts['block']>;
  }

  /** Returns a block's hash without asking anybody for that block, which would tell that a call wants it. */
  hashOf(number: number, reads: ChainState): Hex {
    const { header, ancestors } = this.block;
    const age = header.number - number;
    if (age <= 0) {
      return word(0n);
    }
    const known = age === 1 ? header.parentHash : ancestors[age - 1];
    if (known !== undefined) {
      return known;
    }
    const isKept = age <= HISTORY_BLOCKS && reads.account(HISTORY) !== null;
    const kept = isKept ? reads.slot(HISTORY, word(BigInt(number % HISTORY_BLOCKS))) : 0n;
    if (kept === 0n && reads.isProven) {
      throw failed("The call needs the hash of a block before the parties' window, and the state does not hold it.");
    }
    return word(kept);
  }
}
