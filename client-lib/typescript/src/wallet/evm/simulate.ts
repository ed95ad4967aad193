import type { Hex } from '../../hex.js';
import type { Fields } from '../rpc/parameters.js';
import { CODE, failed, ProviderError } from '../rpc/rpc-error.js';
import { BlockGas } from './block-gas.js';
import { type CallBlock, Environment } from './environment.js';
import { type Fork, nextForkTime } from './forks.js';
import { type Attempt, GAS_CAP, Machine, type Outcome } from './machine.js';
import { childOf, systemWrites } from './next-block.js';
import { NO_BLOCK_OVERRIDES, NO_CHANGE } from './request.js';
import { type ExecutedCall, SimulatedBlock } from './simulated-block.js';
import {
  type BlockPlan,
  requireWithin,
  type SimulatedCall,
  SIMULATION_CODE,
  type SimulationRequest,
  withoutGaps,
} from './simulation-request.js';
import { RunState } from './state.js';
import { TransferLogs } from './transfer-logs.js';
import { InvalidMessage, MAX_TRANSACTION_GAS, requireFeesCovered } from './validation.js';

/** The maximum account nonce (EIP-2681). */
const MAX_NONCE = (1n << 64n) - 1n;
const GWEI = 10n ** 9n;
/** Maximum total size of a simulation's return data and logs. */
const MAX_OUTPUT_BYTES = 8 << 20;
const BYTES_PER_LOG = 256;
/** CPU cost of building one simulated block, in units of one simple EVM instruction. */
const WORK_PER_BLOCK = 50_000;

/** Maps the prefix of a transaction validation error to its eth_simulateV1 error code. */
const CODES: readonly (readonly [string, number])[] = [
  ['nonce too low', SIMULATION_CODE.nonceTooLow],
  ['nonce too high', SIMULATION_CODE.nonceTooHigh],
  ['max priority fee', CODE.invalidParameters],
  ['max fee per gas less', SIMULATION_CODE.feeTooLow],
  ['intrinsic gas', SIMULATION_CODE.intrinsicGas],
  ['insufficient funds', SIMULATION_CODE.funds],
  ['max initcode size', SIMULATION_CODE.initcodeSize],
];

/** One execution of eth_simulateV1: blocks of calls, each on the state left by the previous ones. Single-use. */
export class Simulation {
  private readonly state: RunState;
  /** The remaining gas budget, shared by all simulated blocks. */
  private gasLeft = GAS_CAP;
  private outputBytes = 0;

  constructor(
    private readonly request: SimulationRequest,
    private readonly attempt: Attempt,
    private readonly fork: Fork,
    private readonly chainId: number,
  ) {
    this.state = new RunState(attempt.reads);
  }

  async after(base: CallBlock): Promise<Fields[]> {
    const results = [];
    let parent = base;
    const end = nextForkTime(base.header, this.chainId, base.statedFork);
    for (const plan of withoutGaps(this.request.blocks, base.header)) {
      if ((plan.overrides.time ?? 0n) >= end) {
        throw failed(`The simulation reaches the chain's next fork, at the time ${end}. Simulate only earlier blocks.`);
      }
      const { header, json } = await this.runBlock(plan, parent);
      results.push(json);
      parent = childOf(parent, header);
    }
    return results;
  }

  private async runBlock(plan: BlockPlan, parent: CallBlock) {
    const { attempt, state, fork, request } = this;
    attempt.meter.instructions += WORK_PER_BLOCK;
    await attempt.meter.pace();
    const block = new SimulatedBlock(plan, parent, fork, this.chainId, request);
    const overrides = { ...NO_BLOCK_OVERRIDES, blobBaseFee: plan.overrides.blobBaseFee };
    const environment = new Environment(fork, childOf(parent, block.draft), overrides);
    const machine = new Machine(attempt, environment, plan.accounts, state);
    const gas = new BlockGas(environment.gasLimit, request.validation && environment.has('amsterdam'));
    state.override(plan.accounts);
    state.override(systemWrites(block.draft, block.draft.fields.parentBeaconBlockRoot));
    for (const call of plan.calls) {
      const included = await this.runCall(machine, call, gas.available, block.draft.fields.miner!);
      gas.charge(included.outcome);
      block.add(included);
    }
    for (const { address, amount } of environment.has('shanghai') ? plan.withdrawals : []) {
      const balance = (state.loadAccount(address)?.balance ?? 0n) + amount * GWEI;
      state.override(new Map(amount > 0n ? [[address, { ...NO_CHANGE, balance }]] : []));
    }
    return block.finish(gas.used);
  }

  private async runCall(machine: Machine, call: SimulatedCall, available: bigint, miner: Hex): Promise<ExecutedCall> {
    const { validation, traceTransfers } = this.request;
    const wanted = this.gasLimitOf(call, available, machine.environment);
    const gas = wanted < this.gasLeft ? wanted : this.gasLeft;
    const nonce = this.state.loadAccount(call.from)?.nonce ?? 0n;
    if (nonce === MAX_NONCE && !validation) {
      throw new ProviderError(SIMULATION_CODE.other, `nonce has max value, nonce: ${nonce}`);
    }
    if (call.tip > 0n) {
      // Load the fee recipient's account so that the tip is credited: later calls may read its balance.
      this.state.loadAccount(miner);
    }
    try {
      if (validation) {
        this.requireNonce(call.nonce ?? nonce, nonce);
        requireFeesCovered(call, machine.environment);
      }
      // From Amsterdam on, the protocol logs transfers itself (EIP-7708).
      const tracer = traceTransfers && !machine.environment.has('amsterdam') ? new TransferLogs() : {};
      const outcome = await machine.run(call, gas, { isCall: !validation, seesFees: true, keepsLogs: true, ...tracer });
      this.charge(outcome);
      return { call, nonce: call.nonce ?? nonce, gas, isCapped: gas < wanted, outcome };
    } catch (error) {
      throw error instanceof InvalidMessage ? refusal(error, gas) : error;
    }
  }

  /** Returns the gas that a call states, or else all that it may have of the gas that is `available` in its block. */
  private gasLimitOf(call: SimulatedCall, available: bigint, environment: Environment): bigint {
    // Amsterdam caps only execution gas, and no longer a transaction's gas limit (EIP-7825, EIP-8037).
    const isCapped = this.request.validation && environment.has('osaka') && !environment.has('amsterdam');
    const gas = call.gas ?? (isCapped && available > MAX_TRANSACTION_GAS ? MAX_TRANSACTION_GAS : available);
    if (isCapped && gas > MAX_TRANSACTION_GAS) {
      const why = `transaction gas limit too high (cap: ${MAX_TRANSACTION_GAS}, tx: ${gas})`;
      throw new ProviderError(CODE.invalidParameters, why);
    }
    if (gas > available) {
      const why = `block gas limit reached: remaining: ${available}, required: ${gas}`;
      throw new ProviderError(SIMULATION_CODE.blockIsFull, why);
    }
    return gas;
  }

  /**
   * Checks a call's nonce (`stated`) against the account's (`held`). A mismatch is ignored while some state is not
   * fetched yet, since `held` may then be a placeholder.
   */
  private requireNonce(stated: bigint, held: bigint): void {
    if (stated !== held && this.attempt.reads.isProven) {
      throw new InvalidMessage(`nonce too ${stated < held ? 'low' : 'high'}, tx: ${stated} state: ${held}`);
    }
    if (held === MAX_NONCE) {
      throw new InvalidMessage(`nonce has max value, nonce: ${held}`);
    }
  }

  private charge({ gasUsed, returned, logs }: Outcome): void {
    this.gasLeft -= gasUsed;
    this.outputBytes += logs.reduce((sum, [, , data]) => sum + BYTES_PER_LOG + data.length, returned.length);
    requireWithin(
      this.outputBytes,
      MAX_OUTPUT_BYTES,
      `results and logs exceed ${MAX_OUTPUT_BYTES >> 20} MiB. Split the simulation.`,
    );
  }
}

function refusal({ message }: InvalidMessage, gas: bigint): ProviderError {
  const code = CODES.find(([words]) => message.startsWith(words))?.[1] ?? SIMULATION_CODE.other;
  return new ProviderError(code, `err: ${message} (supplied gas ${gas})`);
}
