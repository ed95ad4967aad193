import { type Common, createCustomCommon, Mainnet } from '@ethereumjs/common';
import { createEVM, type EVM, EVMMockBlockchain } from '@ethereumjs/evm';
import { createBlob4844Tx, createEOACode7702Tx, createFeeMarket1559Tx, paramsTx } from '@ethereumjs/tx';
import type { TypedTransaction } from '@ethereumjs/tx';
import { createAddressFromString, hexToBytes } from '@ethereumjs/util';
import { createVM, runTx } from '@ethereumjs/vm';
import type { Hex } from '../../hex.js';
import type { Environment } from './environment.js';
import { haltOf } from './failures.js';
import type { Fork } from './forks.js';
import { POINT_EVALUATION, preparePrecompiles } from './precompiles.js';
import type { Reads } from './reads.js';
import type { AccountOverride, Message } from './request.js';
import { mendStateGas } from './state-gas.js';
import { RunState } from './state.js';
import { requireEnoughGas, requireValid } from './validation.js';

/** The most gas that a request gets, as at geth. */
export const GAS_CAP = 50_000_000n;

const JUMPDEST = 0x5b;
const WITHOUT_GAS_LIMIT = { ...paramsTx, 7825: { maxTransactionGasLimit: Number.MAX_SAFE_INTEGER } };

export interface Outcome {
  /** Why the execution has ended early, in geth's words. */
  readonly halt: string | undefined;
  readonly returned: Uint8Array;
  readonly gasUsed: bigint;
  /** The gas used before refunds. */
  readonly peakGas: bigint;
}

export interface RunOptions {
  /** Whether execution may take all the gas, not only what a transaction's may. */
  readonly isCall?: boolean;
  /** Gets the EVM before it runs. */
  readonly observe?: (evm: EVM) => void;
}

export function rulesOf(fork: Fork, chainId: number): Common {
  return createCustomCommon({ chainId }, Mainnet, { hardfork: fork, customCrypto: { kzg: POINT_EVALUATION } });
}

/** Runs messages as transactions, each on the state after the same block. */
export class Machine {
  constructor(
    private readonly rules: Common,
    readonly environment: Environment,
    private readonly overrides: ReadonlyMap<Hex, AccountOverride>,
    readonly reads: Reads,
    private readonly pace: () => Promise<void> | undefined,
  ) {}

  /** Returns the state before a run. */
  state(): RunState {
    return new RunState(this.reads, this.overrides, this.pace);
  }

  /** Fails with InvalidMessage if the message cannot begin. */
  async run(message: Message, gas: bigint, { isCall = false, observe }: RunOptions = {}): Promise<Outcome> {
    const state = this.state();
    requireValid(message, gas, state.held(message.from)?.balance ?? 0n, this.environment);
    const tx = this.transactionOf(message, gas, isCall || !this.environment.has('amsterdam'));
    const { intrinsic, floor } = requireEnoughGas(tx);
    const evm = await this.evmOn(state);
    observe?.(evm);
    const vm = await createVM({ common: evm.common, stateManager: state, evm });
    const { execResult, totalGasSpent, blockGasSpent } = await runTx(vm, {
      tx,
      block: this.environment.blockFor(message),
      skipNonce: true,
      skipBlockGasLimitValidation: true,
      skipHardForkValidation: true,
    });
    const peakGas = this.environment.has('amsterdam') ? blockGasSpent : execResult.executionGasUsed + intrinsic;
    return {
      halt: haltOf(execResult),
      returned: execResult.returnValue,
      gasUsed: totalGasSpent,
      peakGas: peakGas > floor ? peakGas : floor,
    };
  }

  private async evmOn(state: RunState): Promise<EVM> {
    const blockchain = new EVMMockBlockchain();
    blockchain.getBlock = async (number = 0) => {
      const hash = Uint8Array.from(hexToBytes(this.environment.hashOf(number, this.reads)));
      return { hash: () => hash };
    };
    const evm = await createEVM({
      common: this.rules.copy(),
      stateManager: state,
      blockchain,
      // Every loop passes a jump's destination.
      customOpcodes: [{ opcode: JUMPDEST, opcodeName: 'JUMPDEST', baseFee: 1, logicFunction: async () => this.pace() }],
    });
    preparePrecompiles(evm, this.overrides, this.pace);
    if (this.environment.has('amsterdam')) {
      mendStateGas(evm);
    }
    const runCall = evm.runCall.bind(evm);
    evm.runCall = async (options) => {
      const result = await runCall(options);
      if (options.message === undefined) {
        state.endExecution();
      }
      return result;
    };
    return evm;
  }

  private transactionOf(message: Message, gasLimit: bigint, isUnlimited: boolean): TypedTransaction {
    const { to, value, data, accessList, authorizations, blobHashes, blobFeeCap = 0n } = message;
    const fees = { maxFeePerGas: message.feeCap, maxPriorityFeePerGas: message.tip };
    const fields = { ...(to && { to }), value, data, gasLimit, accessList, ...fees };
    const options = { common: this.rules, freeze: false, params: isUnlimited ? WITHOUT_GAS_LIMIT : paramsTx };
    const transaction = authorizations
      ? createEOACode7702Tx({ ...fields, authorizationList: authorizations }, options)
      : blobHashes
        ? createBlob4844Tx({ ...fields, blobVersionedHashes: blobHashes, maxFeePerBlobGas: blobFeeCap }, options)
        : createFeeMarket1559Tx(fields, options);
    const sender = createAddressFromString(message.from);
    return Object.assign(transaction, { getSenderAddress: () => sender, isSigned: () => true });
  }
}
