// Replaces ethereumjs's interpreter loop, which is slow: it awaits every instruction, and analyses the whole bytecode
// for every call frame. The replacement implements PUSH, JUMP, MLOAD and MSTORE, and leaves other opcodes to
// ethereumjs.
import type { Common } from '@ethereumjs/common';
import { type EVM, EVMError, type EVMOpts } from '@ethereumjs/evm';
import { onlyFails } from './failing-branch.js';
import { endOfFrame } from './failures.js';
import type { Meter } from './meter.js';

type Custom = Extract<NonNullable<EVMOpts['customOpcodes']>[number], { logicFunction: unknown }>;

export type Frame = Parameters<Custom['logicFunction']>[0];
export type Opcode = EVM['_opcodeMap'][number];

/**
 * A tracer hook that runs before instructions such as SLOAD and CALL. Simple ones, such as ADD and PUSH, skip the hook.
 */
export type StepHook = (frame: Frame) => void;

/** Lets a speculative execution pass a check that fails on a guess, which would hide all later reads. */
export interface JumpForcing {
  /** Whether the running call frame may force a jump. It changes only by a read, a subcall or a forced jump. */
  readonly mayForceJump: boolean;
  countForcedJump(): void;
}

export interface FrameContext {
  readonly opcodes: readonly Opcode[];
  readonly meter: Meter;
  readonly watch: StepHook | undefined;
  readonly forcing: JumpForcing | undefined;
}

const STOP = 0x00;
const KECCAK256 = 0x20;
const MLOAD = 0x51;
const MSTORE = 0x52;
const JUMP = 0x56;
const JUMPI = 0x57;
const GAS = 0x5a;
const JUMPDEST = 0x5b;
const TSTORE = 0x5d;
const PUSH1 = 0x60;
const PUSH32 = 0x7f;
const CREATE = 0xf0;
const RETURN = 0xf3;
const REVERT = 0xfd;

const WORD = 32;
const MAX_AT_ONCE = 4096;
/** Measured CPU costs of expensive operations, in units of one simple EVM instruction. */
const WORK = { ofStep: 20, ofFrame: 2000, ofHashGas: 4, ofDecodedByte: 4 };

const { INVALID_JUMP, OUT_OF_GAS } = EVMError.errorMessages;

export async function runFrame(frame: Frame, common: Common, context: FrameContext): Promise<void> {
  const { memory } = context.meter;
  try {
    memory?.enter(frame);
    await runInstructions(frame, common, context);
  } finally {
    memory?.leave();
  }
}

async function runInstructions(frame: Frame, common: Common, context: FrameContext): Promise<void> {
  const { opcodes, meter, watch } = context;
  // If the code starts with a jump, ethereumjs has already scanned the code for JUMPDESTs. Count that scan's CPU cost.
  meter.instructions += frame.shouldDoJumpAnalysis ? 0 : WORK.ofDecodedByte * frame.code.length;
  frame.programCounter = 0;
  while (frame.programCounter < frame.code.length) {
    if (runFastPath(frame, common, context)) {
      const { opCode, gasLeft } = frame;
      const beginsFrame = opCode >= CREATE && opCode !== RETURN && opCode < REVERT;
      meter.instructions += beginsFrame ? WORK.ofFrame : WORK.ofStep;
      watch?.(frame);
      await frame.interpreter.runStep(opcodes[opCode]);
      const gas = !beginsFrame && frame.gasLeft < gasLeft ? Number(gasLeft - frame.gasLeft) : 0;
      meter.instructions += gas * (opCode === KECCAK256 ? WORK.ofHashGas : 1);
      meter.memory?.countStep(opCode, gas);
    }
    const turn = meter.pace();
    if (turn !== undefined) {
      await turn;
    }
  }
}

/**
 * The interpreter's fast path: runs synchronous instructions with static gas. Returns true on reaching an instruction
 * that ethereumjs's own interpreter must run.
 */
function runFastPath(frame: Frame, common: Common, { opcodes, meter, forcing }: FrameContext): boolean {
  const { code, stack } = frame;
  const paidBytes = Number(frame.memoryWordCount) * WORD;
  const mayForceJump = forcing?.mayForceJump === true;
  let gas = Number(frame.gasLeft);
  let count = 0;
  try {
    for (; count < MAX_AT_ONCE && frame.programCounter < code.length; count++) {
      const opCode = code[frame.programCounter];
      const { opcodeInfo, opHandler } = opcodes[opCode];
      frame.opCode = opCode;
      if (opCode === MLOAD || opCode === MSTORE) {
        if (Number(stack.peek()[0]) + WORD > paidBytes) {
          return true;
        }
      } else if (
        opcodeInfo.dynamicGas ||
        opcodeInfo.isAsync ||
        opcodeInfo.isInvalid ||
        opCode === GAS ||
        opCode === TSTORE ||
        opCode === STOP
      ) {
        return true;
      }
      gas -= opcodeInfo.fee;
      if (gas < 0) {
        gas = 0;
        throw endOfFrame(OUT_OF_GAS);
      }
      frame.programCounter++;
      if (opCode >= PUSH1 && opCode <= PUSH32) {
        const size = opCode - PUSH1 + 1;
        stack.push(numberAt(code, frame.programCounter, size));
        frame.programCounter += size;
      } else if (opCode === JUMP || opCode === JUMPI) {
        const destination = stack.pop();
        let jumps = opCode === JUMP || stack.pop() !== 0n;
        if (mayForceJump && opCode === JUMPI && forcing.mayForceJump && failsAlone(frame, Number(destination), jumps)) {
          forcing.countForcedJump();
          jumps = !jumps;
        }
        if (jumps) {
          frame.programCounter = checkedDestination(code, Number(destination));
        }
      } else {
        void opHandler(frame, common);
      }
    }
    return false;
  } finally {
    frame.gasLeft = BigInt(gas);
    meter.instructions += count;
  }
}

/** Whether the side of a JUMPI that its condition chose only fails, and the other does not. */
function failsAlone({ code, programCounter: next }: Frame, destination: number, jumps: boolean): boolean {
  return onlyFails(code, jumps ? destination : next) && !onlyFails(code, jumps ? next : destination);
}

const scratch = new Uint8Array(WORD);
const limbs = new DataView(scratch.buffer);

/** Reads a big-endian integer, treating bytes past the end as zero. */
function numberAt(bytes: Uint8Array, at: number, size: number): bigint {
  if (size <= 6) {
    let small = 0;
    for (let i = at; i < at + size; i++) {
      small = small * 256 + (i < bytes.length ? bytes[i] : 0);
    }
    return BigInt(small);
  }
  for (let i = 0, from = at + size - WORD; i < WORD; i++, from++) {
    scratch[i] = from >= at && from < bytes.length ? bytes[from] : 0;
  }
  let number = 0n;
  for (let i = 0; i < WORD; i += 8) {
    number = number === 0n ? limbs.getBigUint64(i) : (number << 64n) | limbs.getBigUint64(i);
  }
  return number;
}

/** Replaces MLOAD and MSTORE with versions that avoid ethereumjs's conversion through hex strings. */
export function optimizeMemoryOpcodes(opcodes: Opcode[]): void {
  opcodes[MLOAD].opHandler = ({ stack, memory }: Frame): void => {
    const offset = Number(stack.pop());
    memory.extend(offset, WORD);
    stack.push(numberAt(memory._store, offset, WORD));
  };
  opcodes[MSTORE].opHandler = ({ stack, memory }: Frame): void => {
    const offset = Number(stack.pop());
    for (let i = WORD - 8, rest = stack.pop(); i >= 0; i -= 8, rest >>= 64n) {
      limbs.setBigUint64(i, rest);
    }
    memory.write(offset, WORD, scratch);
  };
}

/** Caches each bytecode's bitmap of valid jump destinations. */
const destinations = new WeakMap<Uint8Array, Uint8Array>();

function checkedDestination(code: Uint8Array, at: number): number {
  const bits = destinations.get(code) ?? destinationsOf(code);
  if (at >= code.length || (bits[at >> 3] & (1 << (at & 7))) === 0) {
    throw endOfFrame(INVALID_JUMP);
  }
  return at;
}

/**
 * Returns the bitmap of valid jump destinations. DUPN, SWAPN and EXCHANGE (EIP-8024) need no special case: a valid
 * immediate operand never equals a PUSH or JUMPDEST opcode.
 */
function destinationsOf(code: Uint8Array): Uint8Array {
  const bits = new Uint8Array((code.length >> 3) + 1);
  for (let at = 0; at < code.length; at++) {
    const opCode = code[at];
    if (opCode === JUMPDEST) {
      bits[at >> 3] |= 1 << (at & 7);
    } else if (opCode >= PUSH1 && opCode <= PUSH32) {
      at += opCode - PUSH1 + 1;
    }
  }
  destinations.set(code, bits);
  return bits;
}
