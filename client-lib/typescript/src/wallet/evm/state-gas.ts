// Adds two rules of state-creation gas (EIP-8037) that geth 1.17.11 has and @ethereumjs/evm 10.1.3 lacks:
// 1. A subcall that frees state refunds gas to its caller. Without this rule, a swap's gas estimate is 40% too high.
// 2. A CREATE that fails early pays nothing for the new account.
// test/state-gas.test.ts fails once ethereumjs implements either rule.
import type { Opcode } from './frame.js';

const CREATES = [0xf0, 0xf5];
const CALLS = [0xf1, 0xf2, 0xf4, 0xfa];
const MAX_DEPTH = 1024;
/** The maximum account nonce (EIP-2681). */
const MAX_NONCE = (1n << 64n) - 1n;
const PLENTY = 1n << 32n;

export function patchStateGas(opcodes: Opcode[]): void {
  for (const opcode of [...CALLS, ...CREATES]) {
    const { opHandler } = opcodes[opcode];
    // EIP-8037 charges state creation to a separate gas reservoir, and takes any shortfall from `gasLeft`. A subcall
    // that frees state refills the reservoir. Repay the shortfall from the reservoir to `gasLeft`.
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
    // EIP-8037: a CREATE that fails its balance, nonce or depth check pays no state gas for the new account, so it must
    // not run out of gas on that charge.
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
