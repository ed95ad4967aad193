import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { BlockPartFetcher } from '../src/transport/block-part-fetcher.js';
import { AnswerSize } from '../src/wallet/blocks/answer-size.js';

test('answers that are being built share their memory, and small ones need none of it', async () => {
  const build = (bytes: number): Promise<string> =>
    AnswerSize.shared(async (size) => {
      size.add(1, bytes);
      await settled();
      return 'built';
    }).catch(({ message }: Error) => message.slice(0, 8));

  for (let round = 0; round < 2; round++) {
    assert.deepEqual(await Promise.all([24e6, 24e6, 24e6, 1e5].map(build)), ['built', 'built', 'Too many', 'built']);
  }
});

test('retries of a block come four at a time, and no search or new head waits for them', async () => {
  const open: (() => void)[] = [];
  const pool: any = {
    ask: () => new Promise((_, reject) => open.push(() => reject(new Error('It is slow.')))),
    apart: (task: any) => task({ ...pool }),
  };
  const fetcher = new BlockPartFetcher([{ doors: () => [{ pool, url: 'wss://a' }] } as any]);
  const header: any = { number: 1, hash: '0x00', fields: { gasUsed: '0x0' } };

  for (let attempt = 0; attempt < 9; attempt++) void fetcher.blocks([header], () => true);
  await settled();
  assert.equal(open.length, 5);

  void fetcher.blocks([header], () => true, true);
  void fetcher.blocks([{ ...header, number: 2 }], () => true);
  open[1]();
  await settled();
  assert.equal(open.length, 8);
});
