// Repeats a call one block later with one more byte, in a whole wallet at a story's parties.
import type { Hex } from '../src/hex.js';
import { Evm } from '../src/wallet/evm/evm.js';
import { isLeaf } from '../src/wallet/state/leaf.js';
import { Story } from './story/story.js';
import { blockOf } from './token-chain.js';

interface ChangedCall {
  readonly result: unknown;
  /** How often the EVM has started the call. */
  readonly runs: number;
  readonly waves: number;
}

/** Returns what the second call takes. The state is given as in a story. */
export async function changedCall(state: object, method: string, call: { to: Hex; data: Hex }): Promise<ChangedCall> {
  const evm = new Evm({ chainId: 1, now: () => 0 });
  let result: unknown;
  let runs = 0;
  const story = new Story({ state, serving: true }, undefined, () => ({
    warmUp: evm.warmUp.bind(evm),
    async answer(name, parameters, { header }, reader) {
      runs = 1;
      // A story's headers lack fields that the EVM needs.
      result = await evm.answer(name, parameters, blockOf(header.number), {
        ...reader,
        read: (missing, needed) => ((runs += Number(isLeaf(missing[0]))), reader.read(missing, needed)),
      });
      return result;
    },
  }));
  for (const step of [{ wait: 0 }, { call: [method, call] }, { mine: 1 }]) {
    await story.play(step);
  }
  await story.playAll([{ call: [method, { ...call, data: `${call.data}00` }] }]);
  return { result, runs, waves: story.parties.waves.length };
}
