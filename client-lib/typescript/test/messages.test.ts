import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import { MorphogenError } from '../src/failure.js';
import {
  fetchRequest,
  overflowRequest,
  query,
  readAnswer,
  readOverflowEntries,
  readPiece,
  withId,
} from '../src/transport/messages.js';
import { readView } from '../src/view/view.js';

const FIXTURES: { message: string; hex: string }[] = JSON.parse(
  readFileSync('test/fixtures/messages.json', 'utf8'),
).messages;
const encoded = (message: string) => FIXTURES.filter((of) => of.message === message).map((of) => of.hex);
const AT = { generation: 300, epoch: 0, digest: 'ab'.repeat(32) };

test('requests are encoded as protoc encodes them', () => {
  const ways = [
    {
      way: 0,
      chunks: [
        { first: 0, count: 2 },
        { first: 5, count: 200 },
      ],
      keys: [Uint8Array.of(1, 2), Uint8Array.of(3)],
    },
    { way: 2, chunks: [{ first: 1, count: 1 }], keys: [Uint8Array.of(4), Uint8Array.of(5)] },
  ];

  assert.deepEqual([bytesToHex(withId(7, query(AT, 'slot-groups', ways, 30_000)))], encoded('QueryRequest'));
  assert.deepEqual([bytesToHex(overflowRequest({ ...AT, epoch: 70_000 }))], encoded('OverflowRequest'));
  assert.deepEqual([bytesToHex(fetchRequest('cd'.repeat(32), 'manifest.json', 5))], encoded('FetchRequest'));
});

test('answers are read', () => {
  const [rows, failure] = encoded('QueryAnswer').map((hex) => readAnswer('Node', hexToBytes(hex)));

  assert.deepEqual(rows, {
    id: 7,
    outcome: [
      { way: 0, rows: Uint8Array.of(1, 2), lanes: 0, folds: 0 },
      { way: 2, rows: Uint8Array.of(3), lanes: 0, folds: 0 },
    ],
  });
  assert.equal(failure.id, 8);
  assert.ok(failure.outcome instanceof MorphogenError);
  assert.deepEqual([failure.outcome.reason, failure.outcome.message], ['BUSY', 'Node: Wait.']);
  assert.deepEqual(failure.outcome.facts, { limit: '64' });
  assert.deepEqual(readOverflowEntries(hexToBytes(encoded('OverflowResponse')[0])), Uint8Array.of(1, 2, 3));
  assert.deepEqual(readPiece(hexToBytes(encoded('FilePiece')[0])), {
    offset: 5,
    data: new TextEncoder().encode('abc'),
    totalBytes: 1_000_000,
  });
});

test('a cluster view is read', () => {
  const view = readView(1, hexToBytes(encoded('ClusterView')[0]));
  const [generation] = view.generations;

  assert.equal(view.version, 2n ** 64n - 1n);
  assert.deepEqual([generation.number, generation.snapshot], [3, '10'.repeat(32)]);
  assert.deepEqual(
    generation.window.map(({ number, block }) => [number, block.number]),
    [
      [1, 101],
      [2, 102],
    ],
  );
  assert.equal(generation.window[1].overflow, '09'.repeat(32));
  assert.deepEqual(generation.shards, [
    {
      id: 4,
      ways: [
        {
          table: 'code',
          way: 1,
          spans: [
            { first: 0, count: 3 },
            { first: 9, count: 1 },
          ],
        },
      ],
      replicas: [
        { endpoint: '10.0.0.1:7101', web: 'a.example:443', isReady: true, hasFolds: false },
        { endpoint: '10.0.0.2:7101', web: '', isReady: false, hasFolds: false },
      ],
    },
  ]);
});

test("a cluster view that is cut off, or another party's, is refused", () => {
  const bytes = hexToBytes(encoded('ClusterView')[0]);
  const misbehaves = (error: unknown) => error instanceof MorphogenError && error.reason === 'PARTY_MISBEHAVES';

  assert.throws(() => readView(0, bytes), misbehaves);
  assert.throws(() => readView(1, bytes.subarray(0, -1)), misbehaves);
});

test('an answer without an outcome, and a number from 2^53 on, are refused', () => {
  assert.throws(() => readAnswer('Node', hexToBytes('090700000000000000')), /neither rows nor a failure/);
  assert.equal(readPiece(hexToBytes('08ffffffffffffff0f')).offset, Number.MAX_SAFE_INTEGER);
  assert.throws(() => readPiece(hexToBytes('088080808080808010')), /too large/);
});

test('a cluster view whose generation has no epochs is refused', () => {
  assert.throws(() => readView(0, hexToBytes('1a00')), { reason: 'PARTY_MISBEHAVES', message: /an epoch is missing/ });
});
