import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const BROWSER = process.env.BROWSER_PATH ?? '/usr/bin/chromium';
const skip = !existsSync(BROWSER) && !process.env.CI && 'needs chromium; BROWSER_PATH says where it is';

const STATE = new FakeState(Random.printed());
const { parties } = new TwoParties(STATE);

for (const [place, browser] of [
  ['Chromium', BROWSER],
  ['Node.js', 'none'],
]) {
  test(`the benchmark asks in ${place}`, { skip: place === 'Chromium' && skip }, async () => {
    const addresses = [0, 3, 200].map((slots) => STATE.addressWith(slots));

    const { stdout } = await promisify(execFile)(
      process.execPath,
      ['bench/questions.mjs', parties[0].url, parties[1].url, ...addresses.map((address) => `0x${address}`)],
      { env: { ...process.env, BROWSER_PATH: browser } },
    );

    const { where, answers } = JSON.parse(stdout);
    assert.ok(where.startsWith(place), where);
    assert.deepEqual(
      answers.map((answer: any) => answer.balance),
      addresses.map((address) => `${STATE.accounts.get(address)!.balance}`),
    );
    for (const { millis, pausedMillis, workedMillis } of answers) {
      assert.ok(0 < pausedMillis && pausedMillis < millis && workedMillis > 0, stdout);
    }
  });
}

test("the light client's benchmark gives a ratio for each kind of poll", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['bench/light-client.mjs', '1']);

  assert.equal(stdout.match(/^\| [a-z ]+ \| (512|342) \| \d+ \| \d+\.\d \|$/gm)?.length, 8, stdout);
});

test("the warm-ups' benchmark gives a ratio", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['bench/warm-ups.mjs', '8', '1']);

  assert.match(stdout, /^\| \d+ \| \d+ \| \d+\.\d\d \| \d{4} \|$/m);
});
