import type { Common } from '@ethereumjs/common';
import { failed, invalid, ProviderError } from '../rpc/rpc-error.js';
import { createAccessList } from './access-list.js';
import { call } from './call.js';
import { type CallBlock, Environment } from './environment.js';
import { estimate } from './estimate.js';
import { type Fork, forkOf, FORKS } from './forks.js';
import { type Found, type Leaf, Leaves, RememberedLeaves } from './leaves.js';
import { Machine, rulesOf } from './machine.js';
import { MAX_PRECOMPILE_GAS, PrecompileTooLong } from './precompile-bound.js';
import { EnoughGuesses, Reads } from './reads.js';
import { readRequest } from './request.js';
import { Budget, TimeSlices } from './time-slices.js';

const METHODS = { eth_call: call, eth_estimateGas: estimate, eth_createAccessList: createAccessList } as const;

export type EvmMethod = keyof typeof METHODS;

export interface EvmSettings {
  readonly chainId: number;
  readonly fork?: Fork | undefined;
  /** The clock by which processor time is counted, in milliseconds. */
  readonly now?: () => number;
}

/** The state at a call's block. */
export interface CallState {
  /** The leaves with which the call begins. */
  readonly first: Found;
  /** Returns the first of these leaves, and any others. */
  read(lacks: readonly Leaf[]): Promise<Found>;
  /** Hears what the call has read in the end. */
  done(read: readonly Leaf[]): void;
}

const MAX_MILLIS = 20_000;
/** For so long an attempt goes on after its first guess. */
const MAX_GUESSING_MILLIS = 1000;
const MAX_LEAVES = 8192;

/**
 * Runs calls on proven state. An attempt never waits for a leaf: it runs ahead on guesses and names all that it lacked.
 * Once the first of that is read, the call begins anew. Only an attempt without a guess gives a result or an error.
 */
export class Evm {
  private readonly remembered = new RememberedLeaves();
  private readonly slices = new TimeSlices();
  private readonly rules = new Map<Fork, Common>();

  constructor(private readonly settings: EvmSettings) {
    if (settings.fork !== undefined && !FORKS.includes(settings.fork)) {
      throw invalid(`fork: must be one of ${FORKS.join(', ')}.`);
    }
  }

  /** Answers as a node would. Fails with a ProviderError, or as reading does. */
  async answer(
    method: EvmMethod,
    parameters: readonly unknown[],
    block: CallBlock,
    state: CallState,
  ): Promise<unknown> {
    const { chainId, now = () => performance.now() } = this.settings;
    const request = readRequest(parameters, BigInt(chainId));
    const fork = forkOf(block.header, chainId, this.settings.fork);
    const rules = this.rules.get(fork) ?? rulesOf(fork, chainId);
    this.rules.set(fork, rules);
    const environment = new Environment(fork, block, request.block);
    const leaves = new Leaves(this.remembered, block.header.hash);
    const budget = new Budget(this.slices, MAX_MILLIS, now);
    leaves.add(state.first);
    for (;;) {
      const reads = new Reads(leaves);
      const machine = new Machine(rules, environment, request.accounts, reads, paceOf(budget, reads));
      try {
        const result = await budget.spend<unknown>(() => METHODS[method](machine, request.message, chainId));
        if (reads.isProven) {
          return result;
        }
      } catch (error) {
        if (reads.isProven) {
          throw explained(error);
        }
      } finally {
        if (reads.isProven) {
          state.done([...reads.all]);
        }
      }
      if (reads.all.size > MAX_LEAVES) {
        throw failed(`The call reads more than ${MAX_LEAVES} accounts and slots. Split it.`);
      }
      leaves.add(await state.read([...reads.lacks]));
    }
  }
}

function paceOf(budget: Budget, reads: Reads): () => Promise<void> | undefined {
  let provenUntil = budget.spentMillis;
  return () => {
    if (reads.isProven) {
      provenUntil = budget.spentMillis;
    } else if (budget.spentMillis - provenUntil > MAX_GUESSING_MILLIS) {
      throw new EnoughGuesses();
    }
    return budget.pace();
  };
}

/** The library's own errors may name what the call has read. */
function explained(error: unknown): ProviderError {
  if (error instanceof PrecompileTooLong) {
    return failed(`execution aborted: a precompile gets at most ${MAX_PRECOMPILE_GAS} gas here`);
  }
  return error instanceof ProviderError ? error : failed('The EVM cannot run this call.');
}
