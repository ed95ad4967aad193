// EIP-3541 forbids new code that begins with 0xef. @ethereumjs/evm 10.1.3 also applies it to the revert data of a
// creation, which then halts and loses all its gas. So that data is hidden from the check, and put back afterwards.
import { type EVM, EVMError, type EVMResult, type ExecResult, type Message } from '@ethereumjs/evm';

const hasReverted = ({ exceptionError }: ExecResult): boolean =>
  exceptionError?.error === EVMError.errorMessages.REVERT;

/** Patches an EVM, and so all shallow copies of it. */
export function patchRevertedCreation(evm: EVM): void {
  const [interpret, create] = [evm['runInterpreter'], evm['_executeCreate']];
  evm['runInterpreter'] = async function (this: EVM, message: Message, options?: object): Promise<ExecResult> {
    const result = await interpret.call(this, message, options);
    return message.isCreate && hasReverted(result) ? { ...result, returnValue: new Uint8Array() } : result;
  };
  evm['_executeCreate'] = async function (this: EVM, message: Message): Promise<EVMResult> {
    const result = await create.call(this, message);
    const { execResult } = result;
    if (hasReverted(execResult)) {
      execResult.returnValue = execResult.runState?.interpreter._result.returnValue ?? execResult.returnValue;
    }
    return result;
  };
}
