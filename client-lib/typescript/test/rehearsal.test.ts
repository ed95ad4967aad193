import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WebSocket } from 'ws';
import { CommonViews } from '../src/view/common.js';
import type { Table } from '../src/view/manifest.js';
import { Party } from '../src/transport/party.js';
import { rehearse } from '../src/read/rehearsal.js';
import type { WebSocketClass } from '../src/transport/call.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const { parties } = new TwoParties(new FakeState(Random.printed()));

/** Rehearses, and returns how often the client has looked for a table. The parties must not notice. */
async function lookedForTables(isAskedMeanwhile: boolean): Promise<number> {
  const urls = parties.map(({ url }) => url.replace('http', 'ws'));
  const webSocket = WebSocket as unknown as WebSocketClass;
  const [zero, one] = urls.map((url, party) => new Party({ party, token: '', webSocket }, [url]));
  const view = await new CommonViews([zero, one], [[urls[0]], [urls[1]]]).current();
  const seen: string[] = [];
  parties.forEach(({ behaviour }) => (behaviour.received = (_, method) => seen.push(method)));
  const asked = new AbortController();
  let count = 0;
  class Counted extends Map<string, Table> {
    override get(name: string): Table | undefined {
      count++;
      if (isAskedMeanwhile) {
        asked.abort();
      }
      return super.get(name);
    }
  }
  const manifest = { ...view.manifest, tables: new Counted(view.manifest.tables) };

  await rehearse({ ...view, manifest }, asked.signal).catch((error) => assert.ok(isAskedMeanwhile, error));

  assert.deepEqual(seen, []);
  zero.close();
  one.close();
  return count;
}

test('a rehearsal asks nobody, and ends when a question comes', async () => {
  const all = await lookedForTables(false);
  const begun = await lookedForTables(true);

  assert.ok(0 < begun && begun <= all / 5, `${begun} of ${all}`);
});
