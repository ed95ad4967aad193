import type { EVM, Log } from '@ethereumjs/evm';
import { Blob4844Tx, EOACode7702Tx, FeeMarket1559Tx, type TypedTransaction } from '@ethereumjs/tx';
import { createAddressFromString } from '@ethereumjs/util';
import { runTx } from '@ethereumjs/vm';
import type { Hex } from '../../hex.js';
import type { FrameMiddleware, Engine } from './engine.js';
import type { Environment } from './environment.js';
import { haltOf, isOutOfGas } from './failures.js';
import type { StepHook } from './frame.js';
import type { Meter } from './meter.js';
import { movePrecompiles, type PrecompileAddresses, routePrecompiles } from './precompiles.js';
import type { Reads } from './reads.js';
import type { AccountOverride, Message } from './request.js';
import { RunState } from './state.js';
import { requireEnoughGas, requireValid } from './validation.js';

/** Maximum gas per request, as geth's `--rpc.gascap` sets it. The EVM has no time limit, so this bounds a call. */
export const GAS_CAP = 50_000_000n;
/** geth's default cap. From Amsterdam on, a transaction's gas beyond 2^24 pays only for state, which takes no time. */
const CAP_WITH_STATE_GAS = 200_000_000n;

/** A call frame with less gas has probably been limited by its caller. */
const AMPLE_GAS = 2_000_000n;

/** CPU cost of setting up one execution, in units of one simple EVM instruction. */
const WORK_PER_RUN = 20_000;

export interface Outcome {
  /** geth's message for a revert or an exceptional halt; undefined on success. */
  readonly halt: string | undefined;
  /** Whether a call frame ran out of ample gas, so that a higher gas limit might have helped. */
  readonly ranOutOfGas: boolean;
  /** Whether any frame has, however little it was given. */
  readonly lackedGas: boolean;
  readonly returned: Uint8Array;
  readonly gasUsed: bigint;
  /** The gas used before refunds. */
  readonly peakGas: bigint;
  /** The gas that counts towards the block's gas limit, excluding gas for state creation (EIP-8037). */
  readonly executionGas: bigint;
  readonly stateGas: bigint;
  readonly logs: readonly Log[];
}

export interface RunOptions {
  /** Whether to lift the per-transaction cap on execution gas (EIP-7825), as eth_call does. */
  readonly isCall?: boolean;
  /** Whether the contract sees the block's real base fees even if the message's fee caps are zero. */
  readonly seesFees?: boolean;
  /** Whether to collect event logs. Off by default to save memory: one call can emit 35 MB of logs. */
  readonly keepsLogs?: boolean;
  /** Called with the EVM instance before execution starts. */
  readonly observe?: (evm: EVM) => void;
  readonly watch?: StepHook;
  readonly around?: FrameMiddleware;
}

/**
 * The context of one attempt to answer an RPC request with the state fetched so far. An attempt may execute several
 * transactions, as eth_estimateGas does.
 */
export interface Attempt {
  readonly engine: Engine;
  readonly reads: Reads;
  readonly meter: Meter;
}

/** Executes messages as transactions: each on a fresh copy of a block's state, or in sequence on one shared state. */
export class Machine {
  readonly reads: Reads;
  private readonly precompiles: PrecompileAddresses;
  private base: RunState | undefined;

  /** Throws if the overrides move a precompile wrongly. */
  constructor(
    private readonly attempt: Attempt,
    readonly environment: Environment,
    private readonly overrides: ReadonlyMap<Hex, AccountOverride>,
    private readonly shared?: RunState,
  ) {
    this.reads = attempt.reads;
    this.precompiles = movePrecompiles(attempt.engine.precompiles, overrides);
  }

  /** The most gas for a message that runs without `isCall`. */
  get transactionGasCap(): bigint {
    return this.environment.has('amsterdam') ? CAP_WITH_STATE_GAS : GAS_CAP;
  }

  /** Returns a machine whose messages each run on a fresh copy of that state. */
  after(base: RunState): Machine {
    const machine = new Machine(this.attempt, this.environment, this.overrides);
    machine.base = base;
    return machine;
  }

  /** Returns the state on which the next message executes, with state overrides applied. */
  state(): RunState {
    if (this.shared !== undefined) {
      return this.shared;
    }
    const state = this.base?.copy() ?? new RunState(this.reads);
    state.override(this.overrides);
    return state;
  }

  /** Executes a message. Throws InvalidMessage if it fails transaction validation. */
  async run(message: Message, gas: bigint, options: RunOptions = {}): Promise<Outcome> {
    const { isCall = false, seesFees = false, keepsLogs = false, observe, watch, around } = options;
    const { engine, meter, reads } = this.attempt;
    const state = this.state();
    meter.instructions += WORK_PER_RUN + message.data.length;
    await meter.pace();
    requireValid(message, gas, state.loadAccount(message.from)?.balance ?? 0n, this.environment);
    const tx = this.transactionOf(message, gas, isCall || !this.environment.has('amsterdam'));
    const { intrinsic, floor } = requireEnoughGas(tx);
    let ranOutOfGas = false;
    let lackedGas = false;
    const evm = engine.newEvm({
      state,
      meter,
      forcing: reads,
      watch: (frame) => {
        if (!keepsLogs) {
          frame.interpreter._result.logs.length = 0;
        }
        watch?.(frame);
      },
      hashOf: (number) => this.environment.hashOf(number, reads),
      around: async (call, run) => {
        if (seesFees && call.message === undefined) {
          call.block = this.environment.blockFor();
        }
        const { gasLimit = 0n } = call.message ?? call;
        const result = await reads.within(call, around ? () => around(call, run) : run);
        lackedGas ||= isOutOfGas(result.execResult);
        ranOutOfGas ||= gasLimit > AMPLE_GAS && isOutOfGas(result.execResult);
        if (call.message === undefined) {
          state.endExecution();
        }
        return result;
      },
    });
    routePrecompiles(evm, this.precompiles);
    observe?.(evm);
    state.beginTransaction();
    const { execResult, totalGasSpent, blockGasSpent, txRegularGas, txStateGas } = await runTx(engine.newVm(evm), {
      tx,
      block: this.environment.blockFor(message),
      skipNonce: true,
      skipBlockGasLimitValidation: true,
      skipHardForkValidation: true,
    });
    const peakGas = this.environment.has('amsterdam') ? blockGasSpent : execResult.executionGasUsed + intrinsic;
    return {
      halt: haltOf(execResult),
      ranOutOfGas,
      lackedGas,
      returned: execResult.returnValue,
      gasUsed: totalGasSpent,
      peakGas: peakGas > floor ? peakGas : floor,
      executionGas: txRegularGas ?? totalGasSpent,
      stateGas: txStateGas ?? 0n,
      logs: execResult.logs ?? [],
    };
  }

  private transactionOf(message: Message, gasLimit: bigint, isUnlimited: boolean): TypedTransaction {
    const { to, value, data, accessList, authorizations, blobHashes, blobFeeCap = 0n } = message;
    const fees = { maxFeePerGas: message.feeCap, maxPriorityFeePerGas: message.tip };
    const fields = { ...(to && { to }), value, data, gasLimit, accessList, ...fees };
    const options = { common: this.attempt.engine.rules[isUnlimited ? 'unlimited' : 'limited'], freeze: false };
    const transaction = authorizations
      ? new EOACode7702Tx({ ...fields, authorizationList: authorizations }, options)
      : blobHashes
        ? new Blob4844Tx({ ...fields, blobVersionedHashes: blobHashes, maxFeePerBlobGas: blobFeeCap }, options)
        : new FeeMarket1559Tx(fields, options);
    const sender = createAddressFromString(message.from);
    return Object.assign(transaction, { getSenderAddress: () => sender, isSigned: () => true });
  }
}
