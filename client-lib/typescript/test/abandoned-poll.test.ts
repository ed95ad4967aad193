import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Story } from './story/story.js';

for (const upstream of [undefined, true]) {
  test(`a poll that its caller has aborted takes nothing from the filter, ${upstream ? 'with' : 'without'} an upstream`, async () => {
    const story = new Story({ serving: true, settings: { upstream } });
    await story.play({ wait: 0 });
    const filter = await story.wallet.request('eth_newBlockFilter', []);
    await story.play({ mine: 1 });
    const caller = new AbortController();

    const abandoned = story.wallet.request('eth_getFilterChanges', [filter], caller.signal);
    caller.abort();

    await assert.rejects(abandoned, /disconnected/);
    assert.equal(((await story.wallet.request('eth_getFilterChanges', [filter])) as unknown[]).length, 1);
    story.wallet.close();
  });
}
