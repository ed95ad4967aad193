// Gas bounds the memory of one call, at some 80 MB. But calls take turns, so a batch of 1,000 holds memory all at once.
import { failed } from '../rpc/rpc-error.js';

const MAX_BYTES = 192 << 20;
/** Only requests of up to this size, such as one for a token's balance, may use the reserved bytes. */
const SMALL_BYTES = 256 << 10;
const RESERVED_BYTES = 16 << 20;

/** Estimates that err on the high side. A leaf is also held by the wallet that fetches it. */
const BYTES = { ofFrame: 16_384, ofStackItem: 128, ofWrite: 768, ofLog: 256, ofLeaf: 1024, ofRequestCharacter: 8 };

const SSTORE = 0x55;
const TSTORE = 0x5d;
const LOG0 = 0xa0;
const LOG4 = 0xa4;
const GAS_PER_LOG_BYTE = 8;

/** The parts of a call frame that take memory. */
interface Frame {
  readonly memory: { readonly _store: Uint8Array };
  readonly env: { readonly callData: Uint8Array };
  readonly returnBytes: Uint8Array;
  readonly stack: { readonly length: number };
}

/** The memory that all requests share. */
export class MemoryBudget {
  freeBytes = MAX_BYTES;
}

/**
 * One request's part of the budget. It may grow only while it is smaller than what is left, so large requests are
 * refused first, and leave room for small ones.
 */
export class MemoryShare {
  isRefused = false;
  private readonly frames: { readonly frame: Frame; bytes: number }[] = [];
  private heldBytes = 0;
  private writtenBytes = 0;
  private leaves = 0;

  constructor(private readonly budget: MemoryBudget) {}

  countRequest(characters: number): void {
    this.change(BYTES.ofRequestCharacter * characters);
  }

  /** Counts the leaves that the request knows or lacks. It holds them also while it waits for a wave. */
  countLeaves(leaves: number): void {
    const more = leaves - this.leaves;
    this.leaves = leaves;
    this.change(BYTES.ofLeaf * more);
  }

  /** Counts a new call frame, and what its caller has allocated for it. Even if this throws, `leave` must follow. */
  enter(frame: Frame): void {
    this.frames.push({ frame, bytes: 0 });
    this.measure(this.frames.length - 2);
    this.measure(this.frames.length - 1);
  }

  countStep(opCode: number, gas: number): void {
    const isLog = opCode >= LOG0 && opCode <= LOG4;
    const written =
      opCode === SSTORE || opCode === TSTORE
        ? BYTES.ofWrite
        : isLog
          ? BYTES.ofLog + Math.ceil(gas / GAS_PER_LOG_BYTE)
          : 0;
    this.writtenBytes += written;
    this.change(written);
    this.measure(this.frames.length - 1);
  }

  leave(): void {
    this.change(-this.frames.pop()!.bytes);
    if (this.frames.length === 0) {
      this.change(-this.writtenBytes);
      this.writtenBytes = 0;
    }
  }

  /** A refusal ends the request, even if it hit a run on guesses, unless that run had forced a jump. */
  throwIfRefused(): void {
    if (this.isRefused) {
      throw failed(
        `execution aborted: the running calls would exceed the ${MAX_BYTES >> 20} MiB of memory they ` +
          'share. Send fewer at a time, or smaller ones.',
      );
    }
  }

  close(): void {
    this.change(-this.heldBytes);
  }

  private measure(depth: number): void {
    const open = this.frames[depth];
    if (open !== undefined) {
      const { memory, env, returnBytes, stack } = open.frame;
      const buffers = memory._store.length + env.callData.length + returnBytes.length;
      const more = BYTES.ofFrame + buffers + BYTES.ofStackItem * stack.length - open.bytes;
      open.bytes += more;
      this.change(more);
    }
  }

  private change(bytes: number): void {
    this.heldBytes += bytes;
    this.budget.freeBytes -= bytes;
    if (bytes > 0) {
      const mustLeave = Math.max(this.heldBytes, this.heldBytes > SMALL_BYTES ? RESERVED_BYTES : 0);
      this.isRefused ||= mustLeave > this.budget.freeBytes;
      this.throwIfRefused();
    }
  }
}
