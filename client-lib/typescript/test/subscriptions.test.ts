import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FilterBacklog } from '../src/wallet/history/filter-backlog.js';
import { Subscriptions } from '../src/wallet/methods/subscriptions.js';
import { TooLarge } from '../src/wallet/rpc/rpc-error.js';

const evicted = () => {
  throw new TooLarge('evicted');
};

/** Subscribes to a filter whose first poll fetches three blocks with as many logs as an answer takes, among evicted ones. */
async function subscribed(send: (result: unknown) => void) {
  const backlog = new FilterBacklog();
  backlog.replaceFrom(
    1,
    [1, 2, 3]
      .flatMap((block) => [evicted, () => Array.from({ length: 10_000 }, () => block)])
      .map((make) => ({ make })),
  );
  let losses = 0;
  const take = () => backlog.take();
  const filters: any = { ofSubscription: async () => ({ changes: async () => take(), takeBacklog: take }) };
  const subscriptions = new Subscriptions(
    filters,
    ({ result }) => send(result),
    () => losses++,
  );
  const methods: any = subscriptions.methods();
  const id = await methods.eth_subscribe(['logs']);
  return { subscriptions, losses: () => losses, unsubscribe: () => methods.eth_unsubscribe([id]) };
}

test('a subscription gets all that a poll has fetched before the next poll', async () => {
  const sent: unknown[] = [];
  const { subscriptions, losses } = await subscribed((result) => sent.push(result));

  await subscriptions.notify();

  assert.deepEqual([sent.length, ...new Set(sent)], [30_000, 1, 2, 3]);
  assert.equal(losses(), 3);
});

test('a cancelled subscription gets no more of its backlog', async () => {
  let sent = 0;
  const { subscriptions, unsubscribe } = await subscribed(() => ++sent === 10_001 && unsubscribe());

  await subscriptions.notify();

  assert.equal(sent, 10_001);
});
