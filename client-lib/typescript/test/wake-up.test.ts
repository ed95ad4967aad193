import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WakeUp } from '../src/wallet/head/wake-up.js';

for (const [slept, readyAfter, waited] of [
  [1680, 5, 5],
  [1680, 0, 0],
  [1680, 99, 24],
  [60, 5, 0],
  [-1680, 5, 0],
]) {
  test(`after a jump of ${slept} s, requests wait ${waited} s in all for a block that takes ${readyAfter} s`, async () => {
    let [awake, asleep] = [0, 0];
    const wakeUp = new WakeUp(24_000, {
      now: () => awake,
      wallTime: () => awake + asleep,
      after(millis, task) {
        awake += millis;
        task();
        return () => {};
      },
    });
    asleep = 1000 * slept;

    await wakeUp.await(async () => assert.ok(awake >= 1000 * readyAfter));
    await wakeUp.await(async () => assert.ok(awake >= 1000 * readyAfter));

    assert.equal(awake, 1000 * waited);
  });
}
