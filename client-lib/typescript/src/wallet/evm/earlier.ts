// The second step of a payment, such as a swap, needs the first, such as its approval. `latest` may lack that even
// after the dapp has seen it mined, since it stands still during a burst.
import type { Fields } from '../rpc/parameters.js';
import { gasOf } from './call.js';
import { type CallBlock, Environment } from './environment.js';
import type { Fork } from './forks.js';
import { type Attempt, Machine } from './machine.js';
import { predictedWrites } from './next-block.js';
import { type Message, messageOf, NO_BLOCK_OVERRIDES } from './request.js';
import { RunState } from './state.js';
import { InvalidMessage } from './validation.js';

/** Returns those of the sender's transactions that precede the request: it replaces the one with its own nonce. */
export function precedingOf({ nonce }: Message, earlier: readonly Fields[], chainId: bigint): Message[] {
  return earlier
    .map((one) =>
      messageOf({ ...one, gasPrice: one.maxFeePerGas ? undefined : one.gasPrice, chainId: undefined }, chainId),
    )
    .filter((one) => nonce === undefined || one.nonce! < nonce);
}

/** Begins a block, and runs in it those of the transactions that continue their sender's nonce. */
export async function stateAfter(
  transactions: readonly Message[],
  attempt: Attempt,
  fork: Fork,
  block: CallBlock,
): Promise<{ state: RunState; hasRun: boolean }> {
  const state = new RunState(attempt.reads);
  state.override(predictedWrites(block));
  let hasRun = false;
  for (const one of transactions) {
    if (one.nonce === (state.loadAccount(one.from)?.nonce ?? 0n)) {
      try {
        const machine = new Machine(attempt, environmentOf(one, fork, block), new Map(), state);
        await machine.run(one, gasOf(one, machine.transactionGasCap));
        hasRun = true;
      } catch (error) {
        if (!(error instanceof InvalidMessage)) {
          throw error;
        }
      }
    }
  }
  return { state, hasRun };
}

/** A transaction that offers too little runs at its own fee caps: its sender's next one has to wait for such a block. */
function environmentOf({ feeCap, blobFeeCap }: Message, fork: Fork, block: CallBlock): Environment {
  const real = new Environment(fork, block, NO_BLOCK_OVERRIDES);
  return new Environment(fork, block, {
    ...NO_BLOCK_OVERRIDES,
    baseFee: feeCap < real.baseFee ? feeCap : undefined,
    blobBaseFee:
      blobFeeCap !== undefined && (block.blobs === 'unknown' || blobFeeCap < real.blobBaseFee) ? blobFeeCap : undefined,
  });
}
