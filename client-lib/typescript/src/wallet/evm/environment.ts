import type { RunTxOpts } from '@ethereumjs/vm';
import { bigIntToBytes, createAddressFromString, setLengthLeft } from '@ethereumjs/util';
import type { BlockHeader } from '../../view/block-header.js';
import type { StatedFork } from '../../view/stated-chain.js';
import type { Hex } from '../../hex.js';
import { failed } from '../rpc/rpc-error.js';
import { word } from '../rpc/parameters.js';
import { blobPrice, type Fork, isAtLeast } from './forks.js';
import { blobScheduleOf, type StatedBlobs } from './next-fees.js';
import type { BlockOverrides, Message } from './request.js';
import type { ChainState } from './state.js';

/** The system contract that stores the last HISTORY_BLOCKS block hashes (EIP-2935). */
export const HISTORY: Hex = '0x0000f90827f1c53a10cb7a02335b175320002935';
export const HISTORY_BLOCKS = 8191;

/** The block on whose post-state a call executes. */
export interface CallBlock {
  readonly header: BlockHeader;
  /** The hashes of the ancestor blocks that are cached, newest first. */
  readonly ancestors: readonly Hex[];
  readonly blobs?: StatedBlobs | undefined;
  /** What the parties state of the chain's current fork. */
  readonly statedFork?: StatedFork | undefined;
}

/** The block context that the EVM exposes to a call, with the request's block overrides applied. */
export class Environment {
  readonly gasLimit: bigint;
  readonly baseFee: bigint;
  private readonly knownBlobBaseFee: bigint | undefined;

  constructor(
    readonly fork: Fork,
    private readonly block: CallBlock,
    private readonly overrides: BlockOverrides,
  ) {
    const { gasLimit = 0, baseFeePerGas = 0, excessBlobGas = 0 } = block.header.fields;
    this.gasLimit = overrides.gasLimit ?? BigInt(gasLimit);
    this.baseFee = overrides.baseFee ?? BigInt(baseFeePerGas);
    const { baseFeeUpdateFraction } = blobScheduleOf(fork, block.blobs);
    this.knownBlobBaseFee =
      overrides.blobBaseFee ??
      (block.blobs === 'unknown' ? undefined : blobPrice(BigInt(excessBlobGas), baseFeeUpdateFraction));
  }

  /** Throws if the blob schedule is unknown, so that only the calls that need the fee fail. */
  get blobBaseFee(): bigint {
    if (this.knownBlobBaseFee === undefined) {
      throw failed(
        'The call needs the blob base fee, but the parties state no blob schedule that this release knows. ' +
          'Upgrade Morphogen, or set the block override blobBaseFee. If they state none, --fork, or ' +
          "the provider's 'fork', names one.",
      );
    }
    return this.knownBlobBaseFee;
  }

  has(fork: Fork): boolean {
    return isAtLeast(this.fork, fork);
  }

  /**
   * Returns a stub block with the header fields that the EVM reads. As in geth, a call with a zero fee cap sees a zero
   * base fee.
   */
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

  /**
   * Implements BLOCKHASH from cached headers or the EIP-2935 contract. Never fetches a header, since the server would
   * learn which block hash the user's call reads.
   */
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
