// The EVM's JSON-RPC methods, and the blocks and states in which each of them runs.
import type { Hex } from '../../hex.js';
import { isPending } from '../rpc/block-name.js';
import { type Fields, quantity } from '../rpc/parameters.js';
import { createAccessList } from './access-list.js';
import { call } from './call.js';
import { precedingOf, stateAfter } from './earlier.js';
import { type CallBlock, Environment } from './environment.js';
import { estimate, FailingTransaction } from './estimate.js';
import type { Fork } from './forks.js';
import { type Attempt, Machine } from './machine.js';
import { nextBlock, pendingBlock, predictedWrites } from './next-block.js';
import { type Message, readRequest } from './request.js';
import { Simulation } from './simulate.js';
import { readSimulation } from './simulation-request.js';

/**
 * Parses a JSON-RPC method's parameters, and returns a function that executes the method. The EVM calls the returned
 * function again after each fetch of missing state.
 */
type Method = (
  parameters: readonly unknown[],
  chainId: number,
  earlier: readonly Fields[],
) => (attempt: Attempt, fork: Fork, block: CallBlock) => Promise<unknown>;

/** Returns a machine for the block after that of the sender's earlier transactions; undefined if none of them runs. */
type LaterMachine = () => Promise<Machine | undefined>;

/** A request for `pending` runs in the next block, after its sender's earlier transactions. */
function ofOneMessage(
  answer: (machine: Machine, message: Message, chainId: number, later: LaterMachine) => Promise<unknown>,
): Method {
  return (parameters, chainId, earlier) => {
    const request = readRequest(parameters, BigInt(chainId));
    const preceding = precedingOf(request.message, earlier, BigInt(chainId));
    return async (attempt, fork, block) => {
      const machineAt = (at: CallBlock): Machine =>
        new Machine(attempt, new Environment(fork, at, request.block), request.accounts);
      const runEarlier = async (next: CallBlock): Promise<{ same: Machine; later: Machine | undefined }> => {
        const { state, hasRun } = await stateAfter(preceding, attempt, fork, next);
        const [following, carried] = [nextBlock(next), state.copy()];
        carried.override(predictedWrites(following));
        return { same: machineAt(next).after(state), later: hasRun ? machineAt(following).after(carried) : undefined };
      };
      if (isPending(parameters[1])) {
        const { same, later } = await runEarlier(pendingBlock(block, fork, request.message.feeCap));
        return answer(same, request.message, chainId, async () => later);
      }
      // The fees stay those of the named block, for which the caller has chosen its own.
      return answer(machineAt(block), request.message, chainId, async () =>
        preceding.length === 0 ? undefined : (await runEarlier(nextBlock(block))).later,
      );
    };
  };
}

/**
 * The sender's earlier transactions may be mined already, and can make this one dearer. So it is also estimated a block
 * after them, and the larger result counts. Both always run, so that what is read does not depend on a revert.
 */
async function estimateBothWays(machine: Machine, message: Message, later: LaterMachine): Promise<Hex> {
  const first = estimate(machine, message);
  await Promise.allSettled([first]);
  const second = later().then((after) => (after ? estimate(after, message) : first));
  const results = (await Promise.allSettled([first, second])).flatMap((one) =>
    one.status === 'fulfilled' ? Number(one.value) : [],
  );
  // If the second run meets a limit of ours, the first result may be far too low.
  await second.catch((error: unknown) => error instanceof FailingTransaction || Promise.reject(error));
  return results.length > 0 ? quantity(Math.max(...results)) : second;
}

const simulate: Method = (parameters, chainId) => {
  const request = readSimulation(parameters, BigInt(chainId));
  return (attempt, fork, block) => new Simulation(request, attempt, fork, chainId).after(block);
};

export const METHODS = {
  eth_call: ofOneMessage(call),
  eth_estimateGas: ofOneMessage((machine, message, _, later) => estimateBothWays(machine, message, later)),
  eth_createAccessList: ofOneMessage(createAccessList),
  eth_simulateV1: simulate,
} as const;
