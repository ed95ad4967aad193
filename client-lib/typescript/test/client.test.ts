import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Hex, MorphogenError } from '../src/index.js';
import { keccak } from '../src/trie/keccak.js';
import { verify } from '../src/trie/verifier.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const RANDOM = Random.printed();
const STATE = new FakeState(RANDOM);
const hex = (digits: string): Hex => `0x${digits}`;
const both = new TwoParties(STATE);
const { parties } = both;
const connected = both.connect.bind(both);

function failsWith(reason: string) {
  return (error: unknown) => {
    assert.ok(error instanceof MorphogenError, `${error}`);
    assert.equal(error.reason, reason, error.message);
    return true;
  };
}

test('accounts and slots come with proofs', async () => {
  const client = await connected();
  for (const slots of [0, 3, 200]) {
    const address = STATE.addressWith(slots);
    const expected = STATE.accounts.get(address)!;
    const wanted = [...expected.slots.keys()].slice(0, 5);

    const found = await client.storage(hex(address), [...wanted.map(hex), 77n]);

    assert.deepEqual([found.balance, found.nonce], [expected.balance, expected.nonce]);
    assert.deepEqual(
      found.storageProof.map(({ value }) => value),
      [...wanted.map((slot) => expected.slots.get(slot)), 0n],
    );
    assert.deepEqual([found.root, found.block.number], ['both parties', 20_000_003]);
    const proof = found.accountProof.map((node) => node.slice(2));
    assert.ok(verify(STATE.block.stateRoot, keccak(address), proof) !== undefined);
  }
});

test('several accounts are found in one batch', async () => {
  const client = await connected();
  const addresses = [...STATE.accounts.keys()].slice(-9);

  const found = await client.accounts(addresses.map((address) => ({ address: hex(address) })));

  assert.deepEqual(
    found.map(({ address, balance, nonce }) => [address.slice(2), balance, nonce]),
    addresses.map((address) => [address, STATE.accounts.get(address)!.balance, STATE.accounts.get(address)!.nonce]),
  );
});

test('what does not exist is proved absent', async () => {
  const client = await connected();
  const found = await client.code(hex(RANDOM.hex(20)));

  assert.deepEqual([found.balance, found.nonce, found.code], [0n, 0, '0x']);
});

test('code is found', async () => {
  const client = await connected();
  const address = STATE.addressWith(3);

  assert.equal((await client.code(hex(address))).code, hex(STATE.accounts.get(address)!.code));
  assert.equal((await client.code(hex(STATE.addressWith(0)))).code, '0x');
});

test('what parties see does not depend on what is looked up', async () => {
  const seen: string[][] = [];
  const client = await connected();
  const absent = hex(RANDOM.hex(20));
  // The first question fetches the public list of keys without a row; later ones at the same block do not.
  await client.account(absent);
  const questions = [absent, ...[0, 200].map((slots) => hex(STATE.addressWith(slots)))].flatMap((address) => [
    { address, lie: false },
    { address, lie: true },
  ]);
  for (const { address, lie } of questions) {
    const messages: string[] = [];
    parties.forEach(({ behaviour }, party) => {
      // Which of two replicas gets a message is random.
      behaviour.received = (process, method, message) =>
        messages.push(`${party} ${process.replace(/[01]$/, 'a').replace(/[23]$/, 'b')} ${method} ${message.length}`);
    });
    parties[0].behaviour.lie = (_table, _way, rows) => lie && rows.fill(1);
    await client.code(address).catch(failsWith('PROOF_INVALID'));
    await client.storage(address, [0n]).catch(failsWith('PROOF_INVALID'));
    client.resume();
    seen.push(messages.sort());
  }

  assert.equal(seen[0].length, 10 + 16, 'code is in one shard only; questions for slots are in two tables');
  seen.forEach((messages) => assert.deepEqual(messages, seen[0]));
});

test('each way to lie ends in the same failure, and the fourth question is not sent', async () => {
  const notes = new Map<string, string>();
  const settings = {
    notes: {
      getItem: (key: string) => notes.get(key) ?? null,
      setItem: (k: string, v: string) => void notes.set(k, v),
    },
  };
  const client = await connected(settings);
  const address = hex(STATE.addressWith(3));
  const lies: [string, (table: string, way: number, rows: Uint8Array) => void][] = [
    [
      'a wrong bit in one row',
      (table, way, rows) => (rows[rows.length - 20] ^= table === 'account-groups' && way === 1 ? 1 : 0),
    ],
    ['a wrong bit in a round for slots', (table, _way, rows) => (rows[0] ^= table === 'slot-branches' ? 1 : 0)],
    ['noise', (_table, _way, rows) => rows.forEach((_, i) => (rows[i] = RANDOM.below(256)))],
  ];
  const messages = new Set<string>();
  for (const [what, lie] of lies) {
    parties[1].behaviour.lie = lie;
    await assert.rejects(
      client.storage(address, [1n]),
      (error: Error) => {
        messages.add(error.message);
        return failsWith('PROOF_INVALID')(error);
      },
      what,
    );
  }
  assert.equal(messages.size, 1);

  delete parties[1].behaviour.lie;
  parties[0].behaviour.received = (_, method) => assert.ok(!method.endsWith('/Query'), 'a query was sent');
  await assert.rejects(client.account(address), failsWith('PARTY_MISBEHAVES'));
  await assert.rejects((await connected(settings)).account(address), failsWith('PARTY_MISBEHAVES'));

  // A liar could claim to have shut a node out, and so get three more guesses as often as it likes.
  for (const party of parties) {
    Object.assign(party.behaviour, { replicas: 1, version: 1000 });
  }
  await assert.rejects(client.account(address), failsWith('PARTY_MISBEHAVES'));
  await assert.rejects((await connected(settings)).account(address), failsWith('PARTY_MISBEHAVES'));

  delete parties[0].behaviour.received;
  client.resume();
  assert.equal((await client.account(address)).nonce, 1);
});

test('the first question finds its connections open', async () => {
  const client = await connected();
  const streams = () => both.calls.filter((method) => method === 'Query').length;
  const opened = streams();
  assert.ok(opened > 0);

  await client.account(hex(STATE.addressWith(0)));

  assert.equal(streams(), opened);
});

test('another replica gets the same bytes if one refuses', async () => {
  const client = await connected();
  const sent = new Map<string, Set<string>>();
  parties[0].behaviour.received = (process, method, message) => {
    if (method.endsWith('/Query')) {
      // The first 9 bytes are the id.
      const body = message.subarray(9).join();
      sent.set(body, (sent.get(body) ?? new Set()).add(process));
    }
  };
  parties[0].behaviour.refuse = (process) => (process === 'node 0' ? 'BUSY' : undefined);

  for (let i = 0; i < 4; i++) {
    await client.account(hex(STATE.addressWith(0)));
  }

  const replicas = [...sent.values()].map((processes) => [...processes].sort().join());
  assert.ok(
    replicas.every((of) => ['node 1', 'node 0,node 1', 'node 2', 'node 3'].includes(of)),
    replicas.join('; '),
  );
});

test('another replica gets the same bytes if one is silent, and the silent one gets a cancel message', async () => {
  const client = await connected();
  const bodies: Record<string, string[]> = { 'node 0': [], 'node 1': [] };
  let silent: string | undefined;
  parties[0].behaviour.received = (process, method, message) => {
    if (method.endsWith('/Query')) {
      bodies[process]?.push(message.subarray(9).join());
    }
  };
  parties[0].behaviour.ignores = (process) => process in bodies && process === (silent ??= process);

  await client.account(hex(STATE.addressWith(0)));

  const [query, cancel, ...later] = bodies[silent!];
  assert.equal(bodies[silent === 'node 0' ? 'node 1' : 'node 0'][0], query);
  assert.ok(cancel.split(',').length < 8);
  assert.deepEqual(later, []);
});

test('a question begins anew if the parties have moved on, but not for ever', async () => {
  const client = await connected();
  let refusals = 0;
  parties[1].behaviour.refuse = (process) =>
    (process === 'node 0' || process === 'node 1') && refusals++ < 2 ? 'EPOCH_OUTSIDE_WINDOW' : undefined;

  assert.equal((await client.account(hex(STATE.addressWith(200)))).nonce, 1);
  assert.equal(refusals, 4, 'two refusals, and an answer in each round');

  parties[1].behaviour.refuse = () => 'EPOCH_REPLACED';
  await assert.rejects(client.account(hex(STATE.addressWith(200))), failsWith('EPOCH_REPLACED'));
  await assert.rejects(client.atBlock(20_000_002).account(hex(STATE.addressWith(200))), failsWith('EPOCH_REPLACED'));
});

test('connections that break are opened anew', async () => {
  const client = await connected();
  const address = hex(STATE.addressWith(200));
  await client.account(address);
  await both.breakConnections();

  assert.equal((await client.account(address)).nonce, 1);
});

test('a coordinator that is behind the others does not take a client back', async (context) => {
  const client = await connected();
  parties[0].behaviour.version = 6;
  await both.breakConnections();
  // By then the client no longer answers by what it heard last.
  const later = performance.now() + 60_000;
  context.mock.method(performance, 'now', () => later);

  assert.equal((await client.newest()).number, 20_000_003);
});

test('a process that speaks for another party gets nothing', async () => {
  const client = await connected();
  // Fetches the block's header, over the connection on which the coordinator has stated the right party.
  await client.newest();
  parties[1].behaviour.stated = 0;
  parties[1].behaviour.received = () => assert.fail('something was sent');

  await assert.rejects(client.account(hex(STATE.addressWith(0))), failsWith('PARTY_MISBEHAVES'));
  await assert.rejects(connected(), failsWith('PARTY_MISBEHAVES'));
});

test('blocks of the window can be chosen', async () => {
  const client = await connected();
  const address = hex(STATE.addressWith(0));
  const { number, hash } = await client.newest();

  assert.equal((await client.atBlock(number - 1).account(address)).block.number, number - 1);
  assert.equal((await client.atBlock(hash).account(address)).block.hash, hash);
  await assert.rejects(client.atBlock(number + 1).account(address), (error: MorphogenError) => {
    assert.deepEqual(error.facts, { 'first block': '20000001', 'last block': '20000003' });
    return failsWith('EPOCH_OUTSIDE_WINDOW')(error);
  });
});

test('state roots are compared with headers', async () => {
  const address = hex(STATE.addressWith(0));
  const { hash, stateRoot } = await (await connected()).newest();
  const request = async ({ method, params }: any) =>
    method === 'eth_getBlockByHash' && params[0] === hash ? { stateRoot } : null;

  for (const headers of [{ hash, stateRoot }, async () => stateRoot, { request }]) {
    assert.equal((await (await connected({ headers })).account(address)).root, 'header');
  }
  const other = hex('00'.repeat(32));
  await assert.rejects((await connected({ headers: () => other })).account(address), failsWith('PARTY_MISBEHAVES'));
  await assert.rejects((await connected({ headers: () => undefined })).account(address), failsWith('UNAVAILABLE'));
  await assert.rejects(
    (await connected({ headers: { hash: other, stateRoot } })).account(address),
    failsWith('UNAVAILABLE'),
  );
});

test('a block that the source knows and has replaced does not count', async () => {
  const { number, hash, stateRoot } = await (await connected()).newest();
  const request = async ({ method }: { method: string }) =>
    method === 'eth_getBlockByHash' ? { stateRoot } : { number, hash: hex('07'.repeat(32)) };
  const client = await connected({ headers: { request } });

  await assert.rejects(client.atBlock(hash).account(hex(STATE.addressWith(0))), failsWith('UNAVAILABLE'));
});

test('a party without a coordinator that answers is UNAVAILABLE', async () => {
  await assert.rejects(connected({ parties: [[parties[0].url], ['http://127.0.0.1:1']] }), failsWith('UNAVAILABLE'));
  const client = await connected({ parties: [['http://127.0.0.1:1', parties[0].url], [parties[1].url]] });

  assert.equal((await client.newest()).number, 20_000_003);
});

test('failures do not contain what was looked up', async () => {
  const client = await connected();
  const secret = '0xabcdefabcdefabcdef';

  await assert.rejects(client.account(secret), (error: Error) => {
    assert.ok(!`${error.stack}`.includes('abcdef'));
    return failsWith('REQUEST_INVALID')(error);
  });
});
