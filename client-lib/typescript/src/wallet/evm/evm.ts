import type { Hex } from '../../hex.js';
import { Gate } from '../gate/gate.js';
import type { Fields } from '../rpc/parameters.js';
import { failed, invalid, ProviderError } from '../rpc/rpc-error.js';
import { Engine } from './engine.js';
import { type CallBlock, Environment } from './environment.js';
import { type Fork, forkOf, FORKS, SCHEDULES } from './forks.js';
import { type Found, type Leaf, Leaves, LeafCache, RECENT } from './leaves.js';
import { codeFirst, mayLookAhead } from './lookahead.js';
import { MemoryBudget, MemoryShare } from './memory.js';
import { MAX_PRECOMPILE_GAS, Meter } from './meter.js';
import { METHODS } from './methods.js';
import { errorWithoutLookup, resultWithoutLookups } from './offchain-lookup.js';
import { PrecompileTooLong } from './precompile-bound.js';
import { Reads } from './reads.js';
import { RequestText } from './request-text.js';
import { NO_BLOCK_OVERRIDES } from './request.js';
import { TimeSlices, Turns } from './time-slices.js';
import type { EncodedTraces } from './warm-up-trace.js';
import { WarmUps } from './warm-up.js';

/**
 * Gas limit for one precompile call when the EVM's thread also sends cover traffic. A slow precompile would block the
 * thread, and the parties would see the traffic pause. The limit allows ecrecover, but no pairing.
 */
const MAX_PRECOMPILE_GAS_UNDER_COVER = 10_000n;

export type EvmMethod = keyof typeof METHODS;

export interface EvmSettings {
  readonly chainId: number;
  readonly fork?: Fork | undefined;
  /** Whether a contract's request for an off-chain lookup (EIP-3668) reaches the caller. */
  readonly ccipRead?: boolean | undefined;
  /**
   * Whether the EVM's thread also sends cover traffic. If so, precompiles get little gas, so that a contract cannot
   * delay the traffic.
   */
  readonly sendsCover?: boolean;
  /** Whether the wallet has a single caller, so that the cache needs no gate. */
  readonly singleCaller?: boolean | undefined;
  /** The clock, in milliseconds, of the cache's gate and for sharing CPU time among concurrent EVM calls. */
  readonly now?: () => number;
}

/** Supplies the EVM with the accounts, slots and code of a call's block. */
export interface CallState {
  /** The prefetched accounts and slots with which execution starts. */
  readonly first: Found;
  /** The sender's own transactions that the block may lack, in JSON-RPC form and in the order of their nonces. */
  readonly earlier?: readonly Fields[] | undefined;
  /**
   * Aborts the call when the EVM next yields to the event loop. An aborted call never invokes {@link CallState.done}.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Fetches the accounts, slots and code in `missing`. Waits for the first `needed` of them (at least one), and may
   * return others that have arrived by then.
   */
  read(missing: readonly Leaf[], needed: number): Promise<Found>;
  /**
   * Called when execution has finished, with the accounts, slots and code that it read. Omits the accounts and slots
   * that were prefetched without PIR for public contracts.
   */
  done(read: readonly Leaf[]): void;
}

/**
 * Executes calls on state verified by Merkle proofs. When a call reads unfetched state, the EVM continues with
 * placeholders, to discover what else is missing. The EVM then fetches all the missing state and restarts the call. A
 * result or error counts only if the execution read nothing but verified state.
 */
export class Evm {
  private readonly remembered: LeafCache;
  private readonly now: () => number;
  private readonly budget = new MemoryBudget();
  private readonly slices = new TimeSlices();
  private readonly engines = new Map<Fork, Engine>();

  constructor(private readonly settings: EvmSettings) {
    this.now = settings.now ?? (() => performance.now());
    this.remembered = new LeafCache(new Gate(this.now, settings.singleCaller === true));
    if (settings.fork !== undefined && !FORKS.includes(settings.fork)) {
      throw invalid(`fork: must be one of ${FORKS.join(', ')}.`);
    }
  }

  /** Answers a JSON-RPC method as an execution client would. Throws a ProviderError, or any error of `state.read`. */
  async answer(
    method: EvmMethod,
    parameters: readonly unknown[],
    block: CallBlock,
    state: CallState,
  ): Promise<unknown> {
    const memory = new MemoryShare(this.budget);
    const allowsLookups = this.settings.ccipRead === true;
    try {
      const result = await this.runUntilProven(method, parameters, this.withoutGuessedBlobs(block), state, memory);
      return allowsLookups ? result : resultWithoutLookups(method, result);
    } catch (error) {
      throw allowsLookups ? error : errorWithoutLookup(error);
    } finally {
      memory.close();
    }
  }

  /** A fork implies a blob schedule only on a public chain, or if the user has named it. */
  private withoutGuessedBlobs(block: CallBlock): CallBlock {
    const { chainId, fork } = this.settings;
    const isImplied = (fork ?? SCHEDULES[chainId]) !== undefined || block.header.fields.excessBlobGas === undefined;
    return isImplied ? block : { ...block, blobs: block.blobs ?? 'unknown' };
  }

  private async runUntilProven(
    method: EvmMethod,
    parameters: readonly unknown[],
    block: CallBlock,
    state: CallState,
    memory: MemoryShare,
  ): Promise<unknown> {
    const { earlier = [] } = state;
    const text = new RequestText([...parameters, ...earlier]);
    memory.countRequest(text.length);
    const attemptAt = METHODS[method](parameters, this.settings.chainId, earlier);
    const fork = forkOf(block.header, this.settings.chainId, this.settings.fork, block.statedFork);
    const engine = this.engineOf(fork);
    const leaves = new Leaves(this.remembered, block.header.hash);
    const turns = this.newTurns(state.signal);
    const { sendsCover = false } = this.settings;
    const looksAhead = method === 'eth_estimateGas' && mayLookAhead(parameters[0] as Fields);
    leaves.add(state.first);
    if (RECENT in state.first) {
      await this.remembered.refresh(block.header.hash, () => state.read([RECENT], 1));
    }
    for (;;) {
      const reads = new Reads(leaves, text);
      const meter = new Meter(
        (instructions) => {
          reads.requireProgress(instructions);
          memory.countLeaves(leaves.size + reads.missing.size);
          return turns.pace();
        },
        sendsCover ? MAX_PRECOMPILE_GAS_UNDER_COVER : MAX_PRECOMPILE_GAS,
        memory,
      );
      const [outcome] = await Promise.allSettled([turns.spend(() => attemptAt({ engine, reads, meter }, fork, block))]);
      turns.throwIfAborted();
      // Past a forced jump, a run may allocate what the real call never would.
      memory.isRefused &&= reads.forcedJumps === 0;
      memory.throwIfRefused();
      if (reads.isProven) {
        state.done([...reads.all]);
        if (outcome.status === 'rejected') {
          throw explained(outcome.reason, sendsCover);
        }
        return outcome.value;
      }
      memory.countLeaves(leaves.size + reads.missing.size);
      const wanted = reads.missing.wanted();
      const { missing, needed } = looksAhead ? codeFirst(wanted) : wanted;
      leaves.add(await state.read(missing, needed));
    }
  }

  /**
   * Finds the state to prefetch for public contracts, by running a token's views on each. Returns, per contract, the
   * state that those calls read, starting with the contract's account. Caches the fetched code.
   *
   * @param read must fetch all of `missing`. It needs no PIR, since `missing` never depends on the user's calls.
   * @param traces those of earlier warm-ups, which save time and change no read. They are updated in place.
   */
  async warmUp(
    contracts: readonly Hex[],
    { header, statedFork }: CallBlock,
    read: (missing: readonly Leaf[]) => Promise<Found>,
    traces: EncodedTraces = {},
  ): Promise<Record<Hex, Leaf[]>> {
    const fork = forkOf(header, this.settings.chainId, this.settings.fork, statedFork);
    // Pass no ancestor hashes: the user's activity determines which ones are cached. They could change what this
    // prefetch reads, and the parties see those reads.
    const environment = new Environment(fork, { header, ancestors: [] }, NO_BLOCK_OVERRIDES);
    const warmUps = new WarmUps(this.engineOf(fork), environment, this.newTurns().first());
    const leaves = await warmUps.run(contracts, read, traces);
    warmUps.codes.forEach((code, hash) => this.remembered.publicCodes.set(hash, code));
    return leaves;
  }

  private engineOf(fork: Fork): Engine {
    const engine = this.engines.get(fork) ?? Engine.of(fork, this.settings.chainId);
    this.engines.set(fork, engine);
    return engine;
  }

  private newTurns(signal?: AbortSignal): Turns {
    return new Turns(this.slices, this.now, signal);
  }
}

/**
 * Converts an execution failure to an EIP-1193 error. Drops ethereumjs's message, which could tell anyone who sees the
 * error what state the call read.
 */
function explained(error: unknown, sendsCover: boolean): ProviderError {
  if (error instanceof PrecompileTooLong) {
    return failed(
      sendsCover
        ? `execution aborted: with coverSeconds, a precompile gets at most ${MAX_PRECOMPILE_GAS_UNDER_COVER} gas, since a longer one would delay the waves. Use the gateway for this call, or set 'evmWorker'.`
        : `execution aborted: a precompile gets at most ${MAX_PRECOMPILE_GAS} gas here`,
    );
  }
  return error instanceof ProviderError ? error : failed('The EVM cannot run this call.');
}
