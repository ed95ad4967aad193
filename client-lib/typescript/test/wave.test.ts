import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { fromBinary } from '@bufbuild/protobuf';
import { QueryRequestSchema } from '../src/generated/morphogen/v1/query_pb.js';
import type { BlockHeader, Client, Hex, ProvenWave, Wave } from '../src/index.js';
import type { EpochLookups, TableKeys } from '../src/pir/lookup.js';
import { askForPieces } from '../src/read/rounds.js';
import { keccak } from '../src/trie/keccak.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';
import { slowTest } from './slow.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const { parties } = both;
const BLOCK = 20_000_003;
const shape = { accounts: 3, slots: 3, codes: 1 };
const ADDRESSES = [0, 3, 200].map((slots): Hex => `0x${STATE.addressWith(slots)}`);
const FULL: Wave = {
  shape,
  leaves: ADDRESSES.map((address) => ({ address, slots: [0n] })),
  codes: ADDRESSES,
  replica: 0,
};
const EMPTY: Wave = { shape, leaves: [], replica: 0 };

function assertWhole({ isIntact, accounts, codes, failures }: ProvenWave): void {
  assert.deepEqual([isIntact, failures.size], [true, 0]);
  for (const address of ADDRESSES) {
    const { balance, slots } = STATE.accounts.get(address.slice(2))!;
    assert.equal(accounts.get(address)!.balance, balance);
    assert.equal(accounts.get(address)!.storageProof[0].value, slots.get('0'.repeat(64)) ?? 0n);
  }
  assert.deepEqual([...codes.values()], [`0x${STATE.accounts.get(ADDRESSES[1].slice(2))!.code}`]);
}

/** Returns what the nodes get during a wave, but for the keys' bytes. */
async function traffic(client: Client, wave: Wave): Promise<string[]> {
  const seen: string[] = [];
  parties.forEach(({ behaviour }, party) => {
    behaviour.received = (process, method, message) => {
      if (method.endsWith('/Query')) {
        const { table, ways } = fromBinary(QueryRequestSchema, message);
        seen.push(
          `${party} ${process} ${table} ${message.length} bytes, ${ways[0].folds} folds, ${ways[0].lanes} lanes`,
        );
      }
    };
  });
  await client.wave(BLOCK, wave);
  return seen.sort();
}

/** The fake tables are too small for any line of the protocol's table. */
async function withLanes(lanes: number): Promise<Client> {
  const client = await both.connect();
  Object.assign(client['lookups'], { chooseLanes: () => ({ lanes, keysPerLane: 2 }) });
  return client;
}

test('a full wave looks like an empty one, whatever the parties answer', async () => {
  const client = await both.connect();
  assertWhole(await client.wave(BLOCK, FULL));
  const empty = await traffic(client, EMPTY);

  assert.deepEqual(await traffic(client, FULL), empty);
  parties[1].behaviour.lie = (_table, _way, rows) => (rows[0] ^= 1);
  assert.deepEqual(await traffic(client, FULL), empty);
});

test("a wave of slots alone spares the accounts' tables", async () => {
  const client = await both.connect();
  const { accounts } = await client.wave(BLOCK, FULL);
  const empty = { ...EMPTY, shape: { accounts: 0, slots: 3, codes: 0 } };
  const slots = { ...empty, leaves: FULL.leaves, known: [...accounts.values()] };

  assert.deepEqual((await client.wave(BLOCK, slots)).accounts, accounts);
  const seen = await traffic(client, slots);
  assert.ok(seen.length > 0 && seen.every((line) => line.includes(' slot-')));
  assert.deepEqual(await traffic(client, empty), seen);
  await assert.rejects(client.wave(BLOCK, { ...slots, known: slots.known.slice(1) }), /known: must/);
  await assert.rejects(client.wave(BLOCK, { ...empty, shape: { ...empty.shape, codes: 1 } }), /only slots/);
  await assert.rejects(client.wave(BLOCK, { ...empty, shape: { ...empty.shape, slots: 0 } }), /only slots/);
});

test('a wave tells once that its branch keys are sent, before it asks for groups', async () => {
  const client = await both.connect();
  const seen: string[] = [];
  parties[0].behaviour.received = (_process, method, message) => {
    if (method.endsWith('/Query')) seen.push(fromBinary(QueryRequestSchema, message).table);
  };
  const told: string[][] = [];

  await client.wave(BLOCK, { ...FULL, onBranchKeysSent: () => told.push([...seen]) });

  // Both messages leave at once, so none has arrived yet.
  assert.deepEqual(told, [[]]);
});

test('a wrong seal spoils all of a wave, and silences nothing', async () => {
  const client = await both.connect();
  for (const spoiled of ['account-branches', 'slot-groups', 'code', 'code']) {
    parties[0].behaviour.lie = (table, _way, rows) => (rows[0] ^= Number(table === spoiled));
    const { isIntact, accounts } = await client.wave(BLOCK, FULL);

    assert.deepEqual([isIntact, accounts.size], [false, 0]);
  }
});

slowTest('lanes are used whatever the views say', async () => {
  const client = await withLanes(24);
  assertWhole(await client.wave(BLOCK, FULL));
  assert.ok((await traffic(client, FULL)).every((line) => line.endsWith(' 24 lanes')));
});

async function withFolds(): Promise<Client> {
  const client = await both.connect();
  Object.assign(client['lookups'], { chooseFolds: (lookups: number) => lookups });
  return client;
}

slowTest('folds are used only if all nodes have them, and a node that skips them counts as failed', async () => {
  const seen = await traffic(await withFolds(), FULL);
  assert.ok(seen.every((line) => !line.includes(' 0 folds')));

  parties[1].behaviour.skipsLanes = 'node 0';
  assertWhole(await (await withFolds()).wave(BLOCK, FULL));

  parties[1].behaviour.withoutFolds = 'node 1';
  assert.ok((await traffic(await withFolds(), FULL)).every((line) => line.includes(' 0 folds')));
});

slowTest('only the groups of cover traffic take its folds', async () => {
  const client = await both.connect();
  const chooseFolds = (lookups: number, _rows: number, _bytes: number, isCover: boolean) => (isCover ? lookups : 0);
  Object.assign(client['lookups'], { chooseFolds });

  assert.ok((await traffic(client, FULL)).every((line) => line.includes(' 0 folds')));
  for (const line of await traffic(client, { ...FULL, isCover: true })) {
    assert.equal(line.includes(' 0 folds'), !line.includes('-groups '), line);
  }
});

slowTest('a change of the padding of a fold spoils a wave', async () => {
  parties[1].behaviour.lie = (table, _way, rows) => (rows[2048] ^= Number(table === 'code'));
  const client = await withFolds();
  for (const wave of [FULL, EMPTY]) {
    assert.equal((await client.wave(BLOCK, wave)).isIntact, false);
  }
});

slowTest('the branches of 256 slots go as eight messages in lanes', async () => {
  const seen = await traffic(await withLanes(8), { ...FULL, shape: { accounts: 16, slots: 256, codes: 0 }, codes: [] });
  assert.ok(seen.every((line) => line.endsWith(' 8 lanes')));
  // Each party has two shards.
  assert.equal(seen.filter((line) => line.includes(' slot-branches ')).length, 8 * 4);
});

slowTest('a node that skips the lanes counts as failed', async () => {
  for (const node of ['node 0', 'node 1']) {
    parties[1].behaviour.skipsLanes = node;
    assertWhole(await (await withLanes(24)).wave(BLOCK, FULL));
  }
});

test('a misfit is no failure', async () => {
  const { isIntact, failures, codes } = await (await withLanes(1)).wave(BLOCK, FULL);

  assert.deepEqual([isIntact, failures.size, codes.size], [true, 0, 0]);
});

test('a misfit group excuses only its own leaves', async () => {
  const tables = { levels: 1, branches: 'branches', groups: 'groups' };
  const answersTo = ({ table, keys }: TableKeys) => ({
    answeredAt: 0,
    found: keys.map((_, place) => ({ isIntact: true, isMisfit: table === 'groups' && place !== 1, contents: [] })),
    withoutRow: () => [],
  });
  const at = {
    manifest: { accounts: tables, slots: tables },
    epoch: { block: { stateRoot: 'ff'.repeat(32) } },
    roundPause: 1,
    prepare: (asked: TableKeys[]) => Promise.resolve(() => Promise.resolve(asked.map(answersTo))),
  } as unknown as EpochLookups;
  const slots = ['01', '02'].map((byte) => byte.repeat(32)).map((hash) => ({ trie: hash, key: hash, root: hash }));

  const found = await askForPieces(at, [], slots, { accounts: 1, slots: 3 });

  assert.deepEqual(
    slots.map((leaf) => found.isExcused(leaf)),
    [true, false],
  );
});

test('more leaves than places are refused', async () => {
  const client = await both.connect();
  for (const smaller of [{ accounts: 2 }, { slots: 2 }, { codes: 17 }]) {
    await assert.rejects(client.wave(BLOCK, { ...FULL, shape: { ...shape, ...smaller } }), {
      reason: 'REQUEST_INVALID',
    });
  }
});

slowTest('a list that both parties falsify alike is refused', async () => {
  const client = await both.connect();
  const header = {
    hash: `0x${'00'.repeat(32)}`,
    fields: { blockAccessListHash: `0x${keccak('c1c0')}` },
  } as unknown as BlockHeader;
  for (const wrong of [
    gzipSync(Buffer.from('c0', 'hex')),
    Buffer.from('c1c0', 'hex'),
    gzipSync(Buffer.alloc(40 << 20)),
  ]) {
    parties.forEach(({ behaviour }) => (behaviour.accessList = wrong));
    assert.equal(await client.accessList(header), undefined);
  }
  parties[1].behaviour.accessList = gzipSync(Buffer.from('c1c0', 'hex'));

  assert.deepEqual(await client.accessList(header), Uint8Array.of(0xc1, 0xc0));
});
