import assert from 'node:assert/strict';
import { test } from 'node:test';
import { agreementOf, epochOf } from '../src/view/agreement.js';
import { MorphogenError } from '../src/failure.js';
import { requireSeparate } from '../src/transport/separation.js';
import type { Epoch, Generation, PartyView } from '../src/view/view.js';

const NO_OVERFLOW = '0'.repeat(64);

/** Returns an epoch of the chain, or of another branch of it. */
function epoch(number: number, branch = 'a'): Epoch {
  const hash = `${branch}${number}`.padStart(64, '0');
  return { number, digest: hash, block: { number: 100 + number, hash, stateRoot: hash }, overflow: NO_OVERFLOW };
}

function generation(number: number, snapshot: string, window: Epoch[], endpoint = ''): Generation {
  const replicas = endpoint === '' ? [] : [{ endpoint, web: '', isReady: true, hasFolds: false }];
  return {
    number,
    snapshot,
    changeLists: new Map(),
    headSince: 0,
    base: epoch(0, snapshot),
    window,
    shards: [{ id: 0, ways: [], replicas }],
  };
}

function views(zero: Generation[], one: Generation[], paused = ''): [PartyView, PartyView] {
  const view = (party: number, generations: Generation[]) => ({
    party,
    version: 1n,
    cluster: '',
    paused,
    chain: {},
    maxCodeBytes: 0,
    generations,
  });
  return [view(0, zero), view(1, one)];
}

function failsWith(reason: string, pattern = /./) {
  return (error: unknown) => error instanceof MorphogenError && error.reason === reason && pattern.test(error.message);
}

test('the newest epoch that both parties list alike counts', () => {
  const zero = generation(
    3,
    'a',
    [1, 2, 3, 4].map((number) => epoch(number)),
  );
  const one = generation(9, 'a', [epoch(2), epoch(3), epoch(4, 'b'), epoch(5, 'b')]);

  const agreement = agreementOf(views([zero], [one]));

  assert.deepEqual(
    agreement.epochs.map(({ number }) => number),
    [2, 3],
  );
  assert.equal(epochOf(agreement, 'latest').number, 3);
  assert.equal(epochOf(agreement, 102).number, 2);
  assert.equal(epochOf(agreement, epoch(2).block.hash).number, 2);
  assert.throws(() => epochOf(agreement, 104), failsWith('PARTIES_DISAGREE', /104/));
  assert.throws(() => epochOf(agreement, 101), failsWith('EPOCH_OUTSIDE_WINDOW', /102 to 103/));
  assert.throws(() => epochOf(agreement, 200), failsWith('EPOCH_OUTSIDE_WINDOW'));
});

test('while one party has moved on, its earlier generation counts', () => {
  const [old, recent] = [generation(1, 'a', [epoch(5)]), generation(2, 'b', [epoch(1, 'b')])];

  assert.deepEqual(agreementOf(views([recent, old], [old])).generations, [old, old]);
  assert.deepEqual(agreementOf(views([recent, old], [recent, old])).generations, [recent, recent]);
});

test('parties without a common state are told apart', () => {
  const at = (...epochs: Epoch[]) => [generation(1, 'a', epochs)];

  assert.throws(() => agreementOf(views(at(epoch(1)), [])), failsWith('NOT_SERVING', /Party 1 serves/));
  assert.throws(
    () => agreementOf(views([], at(epoch(1)), 'it renews')),
    failsWith('NOT_SERVING', /Party 0.*it renews/),
  );
  assert.throws(
    () => agreementOf(views(at(epoch(1)), [generation(1, 'b', [epoch(1)])])),
    failsWith('PARTIES_DISAGREE'),
  );
  assert.throws(() => agreementOf(views(at(epoch(1)), at(epoch(1, 'b')))), failsWith('PARTIES_DISAGREE', /101/));
  assert.throws(
    () => agreementOf(views(at(epoch(9)), at(epoch(1), epoch(2)))),
    failsWith('PARTY_LAGS', /Party 1.*102/),
  );
});

test('a process of both parties is found in any spelling', () => {
  const check = (zero: string, one: string) =>
    requireSeparate([[zero], ['wss://other']], views([], [generation(1, 'a', [epoch(1)], one)]));
  const equal = [
    ['wss://Node.example', 'node.example:443'],
    ['wss://node.example.:7100', 'node.example:7100'],
    ['ws://localhost:7100', '127.0.0.1:7100'],
    ['ws://[::1]:7100', '127.1:7100'],
    ['ws://10.0.0.1:7100', '0x0a000001:7100'],
    ['ws://[2001:db8::1]:7100', '[2001:DB8:0::1]:7100'],
  ];
  for (const [zero, one] of equal) {
    assert.throws(() => check(zero, one), failsWith('PARTY_MISBEHAVES'), `${zero} ${one}`);
  }
  check('wss://node.example:7100', 'node.example:7101');
  check('wss://a.example', 'b.example:443');
});
