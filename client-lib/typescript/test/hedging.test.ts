import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MorphogenError } from '../src/failure.js';
import { AvoidedNodes } from '../src/transport/avoided-nodes.js';
import { awaitRetry } from '../src/transport/busy-retries.js';
import type { Door } from '../src/transport/call.js';
import { Hedging } from '../src/transport/hedging.js';
import { Nodes } from '../src/transport/nodes.js';
import { firstAnswer, type Race } from '../src/transport/side-by-side.js';
import { vectors } from './vectors.js';

const shared = vectors('hedging.json');
const repeated = (steps: any[]): any[] => steps.flatMap((step) => Array.from({ length: step.times ?? 1 }, () => step));
const shapeOf = ([table, bytes]: [string, number]) => ({ table, bytes });
const settled = () => new Promise((resolve) => setImmediate(resolve));

for (const { name, steps } of shared.hedging) {
  test(name, () => {
    const hedging = new Hedging();
    for (const step of repeated(steps)) {
      if (step.begin) {
        assert.equal(hedging.begin(shapeOf(step.begin)), step.hedgeMillis);
      } else if (step.answered) {
        hedging.answered(shapeOf(step.answered), step.millis);
      } else {
        assert.equal(hedging.tryHedge(), step.mayHedge);
      }
    }
  });
}

for (const { name, steps } of shared.avoiding) {
  test(name, () => {
    let now = 0;
    const avoided = new AvoidedNodes(() => now);
    for (const step of repeated(steps)) {
      if (step.failed) {
        avoided.failed(step.failed);
      } else if (step.silent) {
        avoided.wasSilent(step.silent);
      } else if (step.answered) {
        avoided.answered(step.answered);
      } else {
        now += step.pass;
        assert.deepEqual(
          ['a', 'b'].filter((node) => (step.avoided ? avoided.contains(node) : avoided.hasJustFailed(node))),
          step.avoided ?? step.justFailed,
        );
      }
    }
  });
}

for (const { name, replicas, first, attempts } of shared.ordering) {
  test(name, () => {
    const listed = replicas.map((web: string) => ({ web, isReady: true }));
    assert.deepEqual(new Nodes({ party: 0 } as Door, 'ws').attempts(listed, first), attempts);
  });
}

/** Three processes that answer or fail when the test says so. */
function race(mayHedge = true) {
  const asked = new Map<string, { answer(text: string): void; fail(error: unknown): void; isOver: AbortSignal }>();
  const rules: Race<string> = {
    ask: (process, isOver) => new Promise((answer, fail) => asked.set(process, { answer, fail, isOver })),
    hedgeMillis: 1_000,
    mayHedge: () => mayHedge,
    goesOn: (_, failure) => failure.isForAnotherReplica,
  };
  return { asked, winner: firstAnswer(['a', 'b', 'c'], rules) };
}

test('the next process is asked too when one is late, and the first answer counts', async ({ mock }) => {
  mock.timers.enable({ apis: ['setInterval'] });
  const { asked, winner } = race();
  mock.timers.tick(999);
  assert.deepEqual([...asked.keys()], ['a']);

  mock.timers.tick(1);
  asked.get('b')!.answer('quick');
  assert.deepEqual(await winner, { process: 'b', answer: 'quick', millis: 250, overtaken: ['a'] });
  assert.deepEqual([asked.get('a')!.isOver.aborted, asked.get('b')!.isOver.aborted], [true, false]);
  mock.timers.tick(10_000);
  assert.equal(asked.size, 2);
});

test('a hedge that fails leaves the first attempt its chance', async ({ mock }) => {
  mock.timers.enable({ apis: ['setInterval'] });
  const { asked, winner } = race();
  mock.timers.tick(1_000);
  for (const process of ['b', 'c']) {
    asked.get(process)!.fail(new MorphogenError('BUSY', 'Busy.'));
    await settled();
  }

  asked.get('a')!.answer('slow');
  assert.equal((await winner).answer, 'slow');
});

test('without an allowance the next process is asked only after a failure', async ({ mock }) => {
  mock.timers.enable({ apis: ['setInterval'] });
  const { asked, winner } = race(false);
  mock.timers.tick(10_000);
  assert.equal(asked.size, 1);

  asked.get('a')!.fail(new MorphogenError('DEADLINE_PASSED', 'Late.'));
  await settled();
  asked.get('b')!.fail(new MorphogenError('REQUEST_INVALID', 'Wrong.'));
  await assert.rejects(winner, { reason: 'REQUEST_INVALID' });
  assert.equal(asked.size, 2);
});

test('a client comes back when a busy node says, unless that is too late', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  mock.method(performance, 'now', () => Date.now());
  const busy = (facts: Record<string, string>) => new MorphogenError('BUSY', 'Busy.', facts);
  let isBack = false;
  const retry = awaitRetry(busy({ retryAfterMillis: '2000' }), 0, 30_000).then(() => (isBack = true));
  mock.timers.tick(1_999);
  await settled();
  assert.equal(isBack, false);
  mock.timers.tick(501);
  await retry;

  for (const facts of [{}, { retryAfterMillis: '60000' }, { retryAfterMillis: '-1' }] as Record<string, string>[]) {
    await assert.rejects(awaitRetry(busy(facts), 0, 30_000), { reason: 'BUSY' });
  }
});
