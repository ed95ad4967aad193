import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LagWatch } from '../src/wallet/head/lag-watch.js';

for (const outage of ['unreachable', 'withoutNode'] as const) {
  test(`a party that is ${outage} has an outage, which excuses it for a minute`, () => {
    const away = { unreachable: [] as number[], withoutNode: [] as number[] };
    const reports: string[] = [];
    const watch = new LagWatch(
      { headNumbers: () => [2, 1], unreachable: () => away.unreachable, withoutNode: () => away.withoutNode },
      ({ message }) => reports.push(message),
    );
    away[outage] = [1];
    [0, 8000, 9000].forEach((millis) => watch.check(millis));
    away[outage] = [];
    watch.check(68_000);
    assert.deepEqual(reports, ['Party 1 is behind the other because of an outage. Send once it has caught up.']);

    watch.check(69_000);
    assert.match(reports[1], /Party 1 shows new blocks.*recognise your transactions/);
  });
}
