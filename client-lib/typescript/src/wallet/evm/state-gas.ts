// Two rules of Amsterdam's state gas (EIP-8037) that geth 1.17.11 has and @ethereumjs/evm 10.1.3 lacks. Without the
// first, the estimate of a swap is 40% too high. test/state-gas.test.ts fails once the library has one of them.
import type { Opcode } from './frame.js';

const CREATES = [0xf0, 0xf5];
const CALLS = [0xf1, 0xf2, 0xf4, 0xfa];
const MAX_DEPTH = 1024;
/** EIP-2681. */
const MAX_NONCE = (1n << 64n) - 1n;
const PLENTY = 1n << 32n;

export function mendStateGas(opcodes: Opcode[]): void {
  for (const opcode of [...CALLS, ...CREATES]) {
    const { opHandler } = opcodes[opcode];
    // State gas that a frame has paid from its own gas comes back there when a frame below frees the state.
    opcodes[opcode].opHandler = async (frame, common) => {
      await opHandler(frame, common);
      const evm = frame.interpreter._evm;
      const repaid = evm.stateGasReservoir < frame.stateGasSpilled ? evm.stateGasReservoir : frame.stateGasSpilled;
      evm.stateGasReservoir -= repaid;
      frame.stateGasSpilled -= repaid;
      frame.gasLeft += repaid;
    };
  }
  for (const opcode of CREATES) {
    const { gasHandler } = opcodes[opcode];
    // A creation that cannot begin is not charged for its account, so it cannot run out of gas on that.
    opcodes[opcode].gasHandler = async (frame, gas, common) => {
      const [value] = frame.stack.peek();
      const { balance = 0n, nonce = 0n } = (await frame.stateManager.getAccount(frame.env.address)) ?? {};
      if (value <= balance && nonce < MAX_NONCE && frame.env.depth < MAX_DEPTH) {
        return gasHandler(frame, gas, common);
      }
      const evm = frame.interpreter._evm;
      const { stateGasReservoir, executionStateGasUsed } = evm;
      evm.stateGasReservoir += PLENTY;
      try {
        return await gasHandler(frame, gas, common);
      } finally {
        Object.assign(evm, { stateGasReservoir, executionStateGasUsed });
        frame.lastCreateNewAccountStateGas = 0n;
      }
    };
  }
}
