// What the wallet answers, and what it sends, when its source of headers is the light client.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOLDER, LightWallet } from './light-client/wallet.js';
import { skip } from './party/consensus.js';

const paying = (balance: number) => ({ [HOLDER]: { balance } });

test('the latest block is the newest signed one, and access lists carry values to it', { skip }, async () => {
  const wallet = await LightWallet.start();
  assert.equal(await wallet.balance(), '0x1');
  wallet.mine({ writes: paying(2) });
  await wallet.pass(12);
  assert.equal(await wallet.request('eth_blockNumber'), '0x0');
  assert.equal(await wallet.balance(), '0x1');

  wallet.parties.waves = [];
  await wallet.sign();

  assert.equal(await wallet.balance(), '0x2');
  assert.deepEqual(wallet.parties.waves, []);
  assert.equal(await wallet.balance('0x0'), '0x1');
  assert.deepEqual(wallet.codes, []);
});

test('parties that agree on a forged chain get no value through', { skip }, async () => {
  const wallet = await LightWallet.start({ maxAgeSeconds: 0 });
  wallet.mine({ mine: 'forged', writes: paying(1000), offChain: true });
  const forged = wallet.chain.byLabel.get('forged')!.header.hash;
  wallet.parties.behaviour = { head: 'forged' };
  for (let i = 0; i < 8; i++) {
    wallet.mine();
    await wallet.sign();
  }
  assert.equal(await wallet.balance(), '0x1');
  await assert.rejects(wallet.balance('0x1'), /outside the parties' window/);
  await assert.rejects(wallet.balance(forged), /outside the parties' window/);

  wallet.mine();
  await wallet.sign();
  await assert.rejects(wallet.balance(), /9 blocks behind the source of headers/);

  wallet.parties.behaviour = { window: ['forged'] };
  await wallet.pass(4);
  await assert.rejects(wallet.balance(), /does not have the parties' blocks/);
});

test('parties that replace a signed block are contradicted', { skip }, async () => {
  const wallet = await LightWallet.start();
  wallet.mine({ mine: 'forged', writes: paying(1000), offChain: true });
  wallet.mine();
  await wallet.sign();
  wallet.parties.behaviour = { head: 'forged' };
  await wallet.pass(4);

  await assert.rejects(wallet.balance(), /a different block 1 than the source of headers/);
});

test('a forged change list counts only with trustChangeLists', { skip }, async () => {
  for (const trustChangeLists of [false, true]) {
    const wallet = await LightWallet.start({ trustChangeLists }, 21);
    wallet.parties.serve = true;
    await wallet.balance();
    wallet.mine({ writes: paying(2), listed: paying(1000) });
    await wallet.sign();

    assert.equal(await wallet.balance(), trustChangeLists ? '0x3e8' : '0x2');
  }
});

test('a server that signs with other keys gets no value through, even if the parties agree', { skip }, async () => {
  const wallet = await LightWallet.start();
  const { beacon } = wallet;
  const committee = beacon.chain.committee(0, 'rival');
  beacon.fault = (path, reply) =>
    path === 'optimistic_update' ? beacon.chain.optimisticUpdate(beacon.head, { committee }) : reply;
  wallet.mine({ writes: paying(1000) });
  await wallet.sign();
  assert.equal(await wallet.balance(), '0x1');

  await wallet.pass(90);
  await assert.rejects(wallet.balance(), /its signature is wrong.* more than 120 s ago/);
  assert.deepEqual(wallet.codes, ['INVALID_UPDATE']);
});

test('a server that replays its last update keeps no block fresh, and is named once', { skip }, async () => {
  const wallet = await LightWallet.start();
  wallet.mine({ writes: paying(2) });
  await wallet.pass(124);
  await wallet.pass(4);

  await assert.rejects(wallet.balance(), /light client has verified no block since/);
  assert.deepEqual(wallet.codes, ['STALLED']);

  wallet.mine({}, 10);
  await wallet.sign();
  assert.equal(await wallet.balance(), '0x2');
});

test('conflicting committees end the use of the latest block within 4 s', { skip }, async () => {
  const wallet = await LightWallet.start({ maxAgeSeconds: 0 }, 23, { EPOCHS_PER_SYNC_COMMITTEE_PERIOD: 1 });
  const { chain, head } = wallet.beacon;
  const updates = ['honest', 'rival'].map((seed) =>
    chain.update(chain.addBlock({ slot: 1, execution: head.execution, nextCommittee: chain.committee(1, seed) })),
  );
  wallet.beacon.fault = (path, reply) => (path === 'updates' ? updates : reply);
  assert.equal(await wallet.balance(), '0x1');

  await wallet.pass(16 * 12);
  await wallet.pass(4);

  await assert.rejects(wallet.balance(), /Two different sync committees/);
  assert.deepEqual(wallet.codes, ['CONFLICTING_COMMITTEES']);
});

test("the finalized block is the light client's, and the timer alone fetches its header", { skip }, async () => {
  const wallet = await LightWallet.start();
  wallet.parties.serve = true;
  wallet.parties.behaviour = { finalized: 200, withhold: ['ancestors'] };
  const finalized = wallet.beacon.add(16, wallet.mine({}, 15));
  wallet.mine({}, 190);
  await wallet.sign(finalized);
  wallet.parties.behaviour = { finalized: 200 };
  const tagged = (tag: string) => wallet.balance(tag).catch(({ message }) => /^The \w+ block, \d+/.exec(message)?.[0]);

  assert.equal(await tagged('finalized'), 'The finalized block, 0');
  await wallet.pass(12);
  assert.equal(await tagged('finalized'), 'The finalized block, 15');
  assert.equal(await tagged('safe'), 'The safe block, 15');
  assert.equal((await wallet.request('eth_getBlockByNumber', 'finalized', false)).number, '0xf');
});

test('polls do not depend on what the wallet reads', { skip }, async () => {
  const transcripts = [];
  for (const reads of [false, true]) {
    const wallet = await LightWallet.start();
    const transcript = [];
    for (let step = 0; step < 12; step++) {
      if (step === 6) {
        wallet.beacon.add(1, wallet.mine());
      }
      for (const block of reads ? ['latest', 'finalized', '0x5'] : []) {
        await wallet.balance(block).catch(() => {});
      }
      await wallet.pass(2);
      transcript.push(wallet.beacon.requests.splice(0).join(' '));
    }
    transcripts.push(transcript);
  }

  assert.deepEqual(transcripts[1], transcripts[0]);
  const polled = transcripts[0].slice(1).map((requests) => requests.includes('optimistic_update'));
  assert.deepEqual(
    polled,
    polled.map((_, i) => i % 2 === 0),
  );
});

test('after a second failed poll it waits for a slot, and while offline for 30 s', { skip }, async () => {
  const wallet = await LightWallet.start();
  wallet.beacon.fault = () => 503;
  const pollsIn = async (seconds: number): Promise<number> => {
    wallet.beacon.requests.length = 0;
    for (let left = seconds; left > 0; left--) {
      await wallet.pass(1);
    }
    return wallet.beacon.requests.length;
  };

  assert.equal(await pollsIn(4 + 4 + 36), 5);
  wallet.parties.behaviour = { away: true, unreachable: [0, 1] };
  assert.equal(await pollsIn(89), 2);
  wallet.parties.behaviour = {};
  assert.equal(await pollsIn(1), 1);
  assert.deepEqual(wallet.codes, ['UNREACHABLE']);
});

test('it works under cover traffic', { skip }, async () => {
  const wallet = await LightWallet.start({ coverSeconds: 2 });
  await wallet.pass(4);
  assert.equal(await wallet.balance(), '0x1');
  wallet.mine({ writes: paying(2) });
  await wallet.sign();
  await wallet.pass(4);

  assert.equal(await wallet.balance(), '0x2');
});
