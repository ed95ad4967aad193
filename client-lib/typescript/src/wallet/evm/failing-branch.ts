const STOP = 0x00;
const SLOAD = 0x54;
const JUMP = 0x56;
const JUMPI = 0x57;
const PUSH1 = 0x60;
const PUSH32 = 0x7f;
const CREATE = 0xf0;
const REVERT = 0xfd;
const INVALID = 0xfe;

const MAX_INSTRUCTIONS = 48;
/** Solidity pushes the selector of `Error(string)` either without its trailing zero bits, or as a word's top bytes. */
const ERROR_SELECTORS = [0x461bcd, 0x08c379a0 * 2 ** 224];

/** Whether the code from `start` on evidently does nothing but fail, as behind a `require`. This is a heuristic. */
export function onlyFails(code: Uint8Array, start: number): boolean {
  for (let at = start, count = 0; at < code.length && count < MAX_INSTRUCTIONS; count++) {
    const opCode = code[at++];
    if (opCode >= PUSH1 && opCode <= PUSH32) {
      let operand = 0;
      for (const end = Math.min(at + opCode - PUSH1 + 1, code.length); at < end; at++) {
        operand = operand * 256 + code[at];
      }
      if (ERROR_SELECTORS.includes(operand)) {
        return true;
      }
      if (code[at] === JUMP) {
        at = operand;
        count++;
      }
    } else if (opCode >= CREATE || opCode === JUMP || opCode === JUMPI || opCode === STOP || opCode === SLOAD) {
      return opCode === REVERT || opCode === INVALID;
    }
  }
  return false;
}
