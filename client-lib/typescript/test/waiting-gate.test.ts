// What no story can tell, since it needs many requests that wait at once. WaitingGateTest is the gateway's twin.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { WaitingGate } from '../src/wallet/gate/waiting-gate.js';

const OWN = 'own';

/** A gate whose store has only the key OWN, with a clock that the test moves. */
function gateOnClock() {
  let now = 0;
  let timer: (() => void) | undefined;
  const after = (_: number, task: () => void) => ((timer = task), () => (timer = undefined));
  const gate = new WaitingGate({ now: () => now, wallTime: () => now, after }, false);
  const outcomes = new Map<string, string>();
  return {
    outcomes,
    ask: (key: string, name = key, signal?: AbortSignal): void => {
      gate
        .pass(key, () => key === OWN, signal)
        .then(
          () => outcomes.set(name, `passed at ${now}`),
          ({ message }) => outcomes.set(name, `${/floods|disconnected/.exec(message)?.[0]} at ${now}`),
        );
    },
    wait: async (seconds: number): Promise<void> => {
      await settled();
      for (let i = 0; i < seconds; i++) {
        now += 1000;
        timer?.();
        await settled();
      }
    },
  };
}

const guesses = (count: number) => Array.from({ length: count }, (_, i) => `guess ${i}`);

test("the user's key keeps its place behind 20 guesses, which take a second each", async () => {
  const { ask, wait, outcomes } = gateOnClock();
  [...guesses(20), OWN, 'later'].forEach((key) => ask(key));
  await wait(20);

  assert.deepEqual([...outcomes.values()], [...guesses(21).map((_, i) => `passed at ${1000 * i}`), 'passed at 20000']);
});

test('in a flood, right and wrong keys fail alike, and pass again when it has ended', async () => {
  const { ask, wait, outcomes } = gateOnClock();
  [...guesses(1000), OWN, ...guesses(1024).slice(1000)].forEach((key) => ask(key));
  ask(OWN, 'own, when full');
  ask('wrong', 'wrong, when full');
  await wait(31);
  ask(OWN, 'own, afterwards');
  await wait(0);

  assert.deepEqual(
    ['own, when full', 'wrong, when full', 'guess 30', 'guess 31', OWN, 'own, afterwards'].map((one) =>
      outcomes.get(one),
    ),
    ['floods at 0', 'floods at 0', 'passed at 30000', 'floods at 31000', 'floods at 31000', 'passed at 31000'],
  );
});

test('abandoned requests leave the queue, and only the first of them is compared with the key that missed', async () => {
  const { ask, wait, outcomes } = gateOnClock();
  ask('missed');
  for (const key of [...guesses(2000), 'missed']) {
    const caller = new AbortController();
    ask(key, `${key}, abandoned`, caller.signal);
    caller.abort();
  }
  ask(OWN);
  await wait(1);

  assert.equal(outcomes.get('missed, abandoned'), 'disconnected at 0');
  assert.equal(outcomes.get(OWN), 'passed at 1000');
});
