// The wallets' own light client: it follows what a sync committee signs, and neither the parties nor the consensus client.
import { mkdirSync, mkdtempSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MAINNET, NEVER } from '../../consensus/config.mjs';
import { endingAtGloas, forgedUpdates, namingFork, statingConfig } from '../../consensus/faults.mjs';
import { withoutBootstraps, withoutLightClientApi } from '../../consensus/faults.mjs';
import { expect, expectError } from '../lib/context.mjs';
import { ENDPOINTS, pathWithoutNodeJs } from '../lib/endpoints.mjs';
import { emptyList, stateEmptyLists, windowOf } from '../lib/party-proxy.mjs';
import { bootstrapsOf, DAY_SECONDS, EPOCH_SLOTS, pastMainnet, PERIOD_SLOTS } from '../lib/signed-chain.mjs';
import { polled, reaches, sign, steppedConsensus } from '../lib/signed-chain.mjs';
import { startSocks } from '../lib/socks.mjs';
import { ask, rpc, until } from '../lib/util.mjs';
import { balanceSlot, PAYEE, TOKENS } from '../lib/world.mjs';
import { payment } from './history.mjs';

/** Two weeks less a day. */
const SLEPT_DAYS = 13;
/** From Gloas on, the default is 7. */
const TWO_WEEKS = { maxCheckpointDays: 14 };
/** A wallet refuses `latest` once its source of headers lags by this many blocks. */
const MAX_LAG = 8;
/** Each refused update makes a wallet pause for 4 s, so the short tier has only these. */
const SHORT_FORGERIES = ['under two thirds', 'an index as before Gloas'];
const TRUSTED = /began with the checkpoint (0x\w{64}), which was trusted/;
const OLD = /went on from a block that was more than 7 days old/;
const STALLED = /has (verified|sent) no block.* since/;
/** For gateways that run no call, which then start sooner. */
const NO_EVM = { flags: ['--no-evm'] };

const newestOf = (c) => rpc(c.node, 'eth_getBlockByNumber', 'latest', false);
const says = (wallet, words) => until(`${words}`, async () => words.test(await wallet.told()));
/** The provider has no log beside its events. */
const logs = (wallet, words) => says({ told: wallet.printed ?? wallet.told }, words);
const refuses = ({ url }, words) =>
  until(`${words}`, async () => {
    expectError('a balance', await ask(url, 'eth_getBalance', PAYEE, 'latest'), words);
    return true;
  });

/** Returns a new user. Each of its payments changes the answers to all `reads`, which lack their block. */
async function newPayer(c) {
  const user = await c.user();
  let nonce = 0;
  const payer = {
    reads: [
      ['eth_getBalance', user.address],
      ['eth_getTransactionCount', user.address],
      ['eth_getStorageAt', TOKENS[0], balanceSlot(user.address)],
    ],
    payment: () => payment(c, user, nonce++),
    pay: async () => c.chain.mine(1, { transactions: [await payer.payment()] }),
  };
  return payer;
}

/** Waits until a wallet's tag names a block, and requires geth's answers at that block. */
async function agrees(c, wallet, reads, hash, tag = 'latest') {
  await reaches(wallet, hash, tag);
  const same = async (read) =>
    expect(
      `${read[0]} at ${tag}`,
      await rpc(wallet.url, ...read, tag),
      await rpc(c.node, ...read, { blockHash: hash }),
    );
  await Promise.all(reads.map(same));
  const block = await rpc(c.node, 'eth_getBlockByHash', hash, true);
  expect(`the ${tag} block`, await rpc(wallet.url, 'eth_getBlockByNumber', tag, true), block);
}

/** Has both parties show the wallet two blocks that nobody has signed, and returns the second. */
async function forgeChain(c, payer, lies) {
  const shown = [];
  lies.view = (view, party) => (shown[party] = windowOf(view).at(-1));
  await payer.pay();
  const hash = await payer.pay();
  await until('the forged block in both views', () => shown[0] === hash && shown[1] === hash);
  return newestOf(c);
}

/** Requires that no name of a block gets geth's present answers out of a wallet. */
async function withholds(c, wallet, reads, forged) {
  // A wallet waits some seconds for a block that it lacks.
  const names = c.stack.isShort ? ['latest'] : ['latest', forged.number, { blockHash: forged.hash }];
  const withheld = async (read) => {
    const value = await rpc(c.node, ...read, 'latest');
    const replies = await Promise.all(names.map((name) => ask(wallet.url, ...read, name)));
    expect(`forged answers to ${read[0]}`, replies.filter(({ result }) => result === value).length, 0);
  };
  await Promise.all(reads.map(withheld));
}

/** Lets a wallet store an old checkpoint, wakes it at a server without bootstraps, and requires today's answers. */
async function catchesUp(c, days, config) {
  const consensus = await pastMainnet(c, days + 0.01, config);
  await consensus.advance(2 * consensus.follower.chain.schedule.epochSlots);
  const { hash } = await newestOf(c);
  const limit = days > 7 ? TWO_WEEKS : {};
  const asleep = await c.another({ ...NO_EVM, consensus: { ...consensus.setting, ...limit } });
  await reaches(asleep, hash);
  await polled(consensus, { from: 0 });
  await asleep.stop();

  const payer = await newPayer(c);
  await payer.pay();
  const today = await payer.pay();
  await c.settled();
  Object.assign(consensus, { isStepped: false, requests: [], fault: withoutBootstraps });
  const awake = c.stopAtEnd(await asleep.again({ consensus: { url: consensus.url, config, ...limit } }));
  await agrees(c, awake, payer.reads, today);
  expect('bootstraps', bootstrapsOf(consensus), []);
  expect('a warning', TRUSTED.test(await awake.told()), false);
  return { follower: consensus.follower, awake };
}

/** Returns keys that move mainnet's genesis, so that the built-in epoch of Gloas began some days ago, whatever the date. */
const gloasSince = (days) => ({
  GENESIS_TIME: Math.floor(Date.now() / 1000) - days * DAY_SECONDS - MAINNET.GLOAS_FORK_EPOCH * 32 * 12,
});

/** Requires that no read is refused, although the first of two servers gives `instead` for all messages of Gloas. */
async function outlivesItsServer(c, instead) {
  const gloasSlot = PERIOD_SLOTS - EPOCH_SLOTS;
  const first = Object.assign(await steppedConsensus(c, gloasSlot), { fault: endingAtGloas(instead) });
  const second = c.stopAtEnd(await first.another());
  await first.follower.growTo(gloasSlot - 1);
  const wallet = await c.another({ ...NO_EVM, consensus: { ...first.setting, url: [first.url, second.url] } });
  const payer = await newPayer(c);
  await agrees(c, wallet, payer.reads, (await newestOf(c)).hash);

  // These blocks also reach the next committee.
  for (let blocks = 0; blocks <= MAX_LAG; blocks += 3) {
    await c.chain.mine(2);
    const paid = await payer.pay();
    await first.advance(2);
    await sign(first);
    const refusals = [];
    await until('the signed block', async () => {
      const { error } = await ask(wallet.url, ...payer.reads[0], 'latest');
      if (error) refusals.push(error);
      return error || (await rpc(wallet.url, 'eth_getBlockByNumber', 'latest', false)).hash === paid;
    });
    expect('refused reads', refusals, []);
    await agrees(c, wallet, payer.reads, paid);
  }
  return wallet;
}

/** Requires that a wallet gives no value, but this message, and that its repeated polls do not repeat the message. */
async function complainsOnce(wallet, consensus, words) {
  await says(wallet, words);
  await refuses(wallet, words);
  await polled(consensus, { route: 'light_client' });
  const log = wallet.printed?.() ?? (await wallet.told());
  expect(`how often ${words} is in ${log}`, log.match(new RegExp(words, 'g'))?.length, 1);
}

export const forking = {
  async 'consensus-crosses-the-fork'(c) {
    const gloasSlot = 3 * PERIOD_SLOTS + 4 * EPOCH_SLOTS;
    const consensus = await steppedConsensus(c, gloasSlot);
    const { follower } = consensus;
    await follower.growTo(2 * PERIOD_SLOTS + 1);
    const wallets = await Promise.all(c.stack.kinds.map((kind) => c.another({ consensus: consensus.setting }, kind)));
    const payer = await newPayer(c);
    const reads = [...payer.reads, ['eth_call', c.tokenCall('balanceOf', PAYEE)]];
    const each = (work) => Promise.all(wallets.map(work));
    /** Runs what makes a block and returns its hash, compares all answers, and checks whether they took lookups. */
    async function refresh(what, isLookup, work) {
      const before = await each((wallet) => wallet.waves());
      const hash = await work();
      await each((wallet) => agrees(c, wallet, reads, hash));
      const tookLookups = await each(async (wallet, i) => (await wallet.waves()) > before[i]);
      expect(`lookups ${what}`, tookLookups, Array(wallets.length).fill(isLookup));
    }
    const paidAt = (slot) => async () => {
      const hash = await payer.pay();
      await follower.growTo(slot);
      return hash;
    };
    const agreeOnFinalized = () =>
      each((wallet) => agrees(c, wallet, reads, follower.head.finalized.execution.hash, 'finalized'));

    await refresh('at first', true, paidAt(2 * PERIOD_SLOTS + 2));
    await refresh('with the next committee', true, paidAt(3 * PERIOD_SLOTS + 1));
    await refresh('before the fork', true, paidAt(3 * PERIOD_SLOTS + 2));
    await agreeOnFinalized();

    let first;
    await refresh('at the last block of Osaka', true, async () => {
      const last = await paidAt(gloasSlot - 1)();
      first = await c.chain.crossToAmsterdam(c.stack.amsterdamTime, [await payer.payment()]);
      // The first header under Gloas still proves its parent's payload.
      await follower.growTo(gloasSlot);
      await c.settled();
      return last;
    });
    // A fork may change state outside the access list, so its own block carries nothing.
    await refresh('at the first block of Amsterdam', true, () => follower.growTo(gloasSlot + 1).then(() => first));
    await refresh('with the next committee after the fork', false, paidAt(4 * PERIOD_SLOTS + 1));
    await refresh('after the fork', false, paidAt(4 * PERIOD_SLOTS + 3));
    await agreeOnFinalized();

    const gateway = wallets[c.stack.kinds.indexOf('gateway')];
    if (gateway) {
      const [, trust] = /id="trust"[^>]*>([^<]*)/.exec(await gateway.told());
      expect(
        trust,
        /rest on the word of .*sync committee.* by access lists, which the headers commit to\.$/.test(trust),
        true,
      );
    }
  },
};

export const alone = {
  async 'consensus-refuses-forgeries'(c) {
    const consensus = await steppedConsensus(c);
    const otherEpochs = statingConfig({ GLOAS_FORK_EPOCH: NEVER });
    consensus.fault = otherEpochs;
    const { options, lies } = await c.parties({
      view: stateEmptyLists,
      GetChangeList: (_, { hash }) => emptyList(hash),
      GetAccessList: () => '0xc0',
    });
    const wallet = await c.another({ ...options, ...NO_EVM, consensus: consensus.setting });
    const payer = await newPayer(c);
    await agrees(c, wallet, payer.reads, (await newestOf(c)).hash);
    await says(wallet, /GLOAS_FORK_EPOCH (is not scheduled|unscheduled)/);

    // By both parties' lists, this block changes nothing.
    const paid = await payer.pay();
    await sign(consensus);
    await agrees(c, wallet, payer.reads, paid);

    const forged = await forgeChain(c, payer, lies);
    await polled(consensus);
    await agrees(c, wallet, payer.reads, paid);

    const { chain, blocks } = consensus.follower;
    const forgeries = Object.entries(forgedUpdates(consensus.follower, forged))
      .filter(([name]) => !c.stack.isShort || SHORT_FORGERIES.includes(name))
      .map(([, update]) => update);
    // The gateway's page shows a problem only while it lasts.
    let repeated = forgeries.at(-1);
    consensus.fault = (path, reply) =>
      path.endsWith('optimistic_update') ? (forgeries.shift() ?? repeated) : otherEpochs(path, reply);
    await says(wallet, /(rejected|has sent) a message/);
    await until('the last forgery', () => forgeries.length === 0);
    // From here on, the server replays an old update.
    repeated = chain.optimisticUpdate(blocks[0]);
    await polled(consensus);
    await withholds(c, wallet, payer.reads, forged);

    // The server stalls, and the parties go on.
    const last = await c.chain.mine(MAX_LAG);
    await refuses(wallet, /has fallen behind/);

    // The control: once the committee signs the same blocks, they count.
    consensus.fault = undefined;
    await sign(consensus);
    await agrees(c, wallet, payer.reads, last);
  },

  async 'consensus-refuses-a-rival-chain'(c) {
    const consensus = await steppedConsensus(c);
    const { options, lies } = await c.parties();
    const wallet = await c.another({ ...options, ...NO_EVM, consensus: consensus.setting });
    const payer = await newPayer(c);
    const signed = await c.chain.mine(1, { transactions: [] });
    await sign(consensus);
    await agrees(c, wallet, payer.reads, signed);

    await c.chain.rewind((await c.chain.head()) - 1);
    const forged = await forgeChain(c, payer, lies);
    await refuses(wallet, /Both parties have a different block/);
    await withholds(c, wallet, payer.reads, forged);

    // Once it is signed, the same chain is a reorg.
    await sign(consensus);
    await agrees(c, wallet, payer.reads, forged.hash);
  },

  async 'consensus-stalls'(c) {
    const consensus = await pastMainnet(c, SLEPT_DAYS);
    // geth's blocks are ten days old, and pass for fresh.
    const setting = { ...consensus.setting, ...TWO_WEEKS };
    const wallet = await c.another({ ...NO_EVM, consensus: setting, maxAgeSeconds: 12 * DAY_SECONDS });
    await says(wallet, STALLED);
    const payer = await newPayer(c);
    await payer.pay();
    const last = await c.chain.mine(MAX_LAG);
    await refuses(wallet, STALLED);
    await withholds(c, wallet, payer.reads, await newestOf(c));
    consensus.isStepped = false;
    await agrees(c, wallet, payer.reads, last);
  },

  async 'consensus-catches-up'(c) {
    await catchesUp(c, SLEPT_DAYS);
  },

  async 'consensus-restarts-without-bootstraps'(c) {
    for (const days of [1 / 24, 5]) {
      const { awake } = await catchesUp(c, days, gloasSince(7));
      expect('a warning of the age', OLD.test(await awake.told()), false);
      await awake.stop();
    }
  },

  async 'consensus-outlives-a-server-without-gloas'(c) {
    const wallet = await outlivesItsServer(c, () => 404);
    const words = /Server 1 of 2: .*does not serve the light.client API/;
    await says(wallet, words);
    await logs(wallet, words);
  },

  async 'consensus-outlives-a-server-that-repeats-itself'(c) {
    await outlivesItsServer(c, (last) => last ?? []);
  },

  async 'consensus-outlives-a-server-that-hangs'(c) {
    await says(await outlivesItsServer(c, () => new Promise(() => {})), /Server 1 of 2: .*does not answer/);
  },

  async 'consensus-warns-of-an-old-checkpoint'(c) {
    const consensus = Object.assign(await pastMainnet(c, 10, gloasSince(20)), { isStepped: false });
    const refusal = await c.another({ ...NO_EVM, consensus: consensus.setting }).catch((error) => error.message);
    expect(refusal, /is more than 7 days old/.test(refusal), true);

    const wallet = await c.another({ ...NO_EVM, consensus: { ...consensus.setting, ...TWO_WEEKS } });
    await agrees(c, wallet, (await newPayer(c)).reads, (await newestOf(c)).hash);
    await says(wallet, OLD);
    await logs(wallet, OLD);
  },

  async 'consensus-catches-up-across-gloas'(c) {
    const { follower, awake } = await catchesUp(c, SLEPT_DAYS, gloasSince(7));
    await says(awake, OLD);
    expect('the forks', [follower.blocks[0].fork, follower.head.fork], ['fulu', 'gloas']);
  },

  /** With the checkpoint that release 0.6.0 kept for Helios. */
  async 'gateway-consensus-catches-up-without-node-js'(c) {
    const consensus = Object.assign(await pastMainnet(c, SLEPT_DAYS), { isStepped: false });
    const folder = mkdtempSync(join(c.stack.folder, 'released-'));
    const file = join(mkdirSync(join(folder, 'helios'), { recursive: true }), 'checkpoint-mainnet');
    writeFileSync(file, `${consensus.checkpoint}\n`);
    const written = Date.now() / 1000 - SLEPT_DAYS * DAY_SECONDS;
    utimesSync(file, written, written);
    const payer = await newPayer(c);
    const today = await payer.pay();
    const setting = { url: consensus.url, ...TWO_WEEKS };
    const options = { ...NO_EVM, consensus: setting, env: { PATH: pathWithoutNodeJs(c.stack) } };
    const gateway = c.stopAtEnd(await ENDPOINTS.gateway(c.stack, options, folder));
    await agrees(c, gateway, payer.reads, today);
    expect('bootstraps', bootstrapsOf(consensus), [consensus.checkpoint]);
  },

  async 'consensus-without-a-checkpoint'(c) {
    const consensus = await steppedConsensus(c);
    const wallet = await c.another({ ...NO_EVM, consensus: { ...consensus.setting, checkpoint: undefined } });
    const { reads } = await newPayer(c);
    const { hash } = await newestOf(c);
    await agrees(c, wallet, reads, hash);
    await says(wallet, TRUSTED);
    expect('the root in the warning', TRUSTED.exec(await wallet.told())[1], consensus.checkpoint);

    // A restart does not make that checkpoint any safer, but naming it does.
    await wallet.stop();
    const again = c.stopAtEnd(await wallet.again());
    await says(again, TRUSTED);
    await again.stop();
    const named = c.stopAtEnd(await again.again({ consensus: consensus.setting }));
    await agrees(c, named, reads, hash);
    expect('a warning', TRUSTED.test(await named.told()), false);
  },

  async 'consensus-tells-the-remedy'(c) {
    const stale = await pastMainnet(c, 15);
    const refusal = await c.another({ ...NO_EVM, consensus: stale.setting }).catch((error) => error.message);
    expect(refusal, /more than (two weeks|7 days) old.*finalized checkpoint/.test(refusal), true);

    const faults = [
      [namingFork('heze'), /the fork heze[^.]*\. Upgrade/],
      [withoutLightClientApi, /does not serve the light.client API\. Check [^.]*\. Turn on/],
    ];
    const complaints = faults.map(async ([fault, words]) => {
      const consensus = Object.assign(await steppedConsensus(c), { fault });
      await complainsOnce(await c.another({ ...NO_EVM, consensus: consensus.setting }), consensus, words);
    });
    await Promise.all(complaints);
  },

  async 'consensus-through-a-proxy'(c) {
    const [consensus, socks] = [await steppedConsensus(c), c.stopAtEnd(await startSocks())];
    const servers = [
      Object.assign(consensus, { fault: withoutLightClientApi }),
      c.stopAtEnd(await consensus.another()),
    ];
    const setting = { ...consensus.setting, url: servers.map(({ url }) => url) };
    const wallet = await c.another({ ...NO_EVM, consensus: setting, proxy: socks.url });
    const payer = await newPayer(c);
    const paid = await payer.pay();
    await sign(consensus);
    await agrees(c, wallet, payer.reads, paid);

    for (const server of servers) {
      const isToServer = ({ targetPort }) => targetPort === Number(new URL(server.url).port);
      const own = socks.connections.filter(isToServer);
      const direct = server.requests.filter(({ port }) => !own.some(({ ownPort }) => ownPort === port));
      expect('requests beside the proxy', direct, []);
      // The provider's circuits are its caller's choice.
      if (c.kind === 'gateway') {
        const sharing = socks.connections.filter(
          (one) => !isToServer(one) && own.some(({ user }) => user === one.user),
        );
        expect("other peers on the consensus client's circuit", sharing, []);
      }
    }
  },

  async 'gateway-periods-share-no-identity'(c) {
    const [consensus, socks] = [await steppedConsensus(c), c.stopAtEnd(await startSocks())];
    const env = { MORPHOGEN_JAVA_OPTS: `${process.env.MORPHOGEN_JAVA_OPTS ?? ''} -javaagent:${c.stack.useAgent}` };
    const wallet = await c.another({ consensus: consensus.setting, proxy: socks.url, env });
    const payer = await newPayer(c);
    const use = async () => {
      const paid = await payer.pay();
      await sign(consensus);
      await agrees(c, wallet, payer.reads, paid);
      await c.sameAt(wallet.url, 'eth_call', c.tokenCall('totalSupply'), 'latest');
    };
    await use();

    // Use lasts up to a block whose number is a multiple of 64.
    await until('the end of the period', async () => {
      await c.mine(4);
      await sign(consensus);
      return /new identity/.test(await wallet.told()) && !socks.connections.some(({ isOpen }) => isOpen());
    });
    const first = socks.connections.splice(0);
    const bootstraps = bootstrapsOf(consensus);
    await rpc(wallet.url, 'eth_chainId');
    await wallet.told();
    expect('connections between the periods', socks.connections, []);
    await use();

    const portsOf = (connections) => new Set(connections.map(({ targetPort }) => targetPort));
    expect("the second period's peers", portsOf(socks.connections), portsOf(first));
    expect(
      'shared credentials',
      socks.connections.filter(({ user }) => first.some((one) => one.user === user)),
      [],
    );
    expect('bootstraps, which would tell when the first period ended', bootstrapsOf(consensus), bootstraps);
    expect('waves in the metrics', (await wallet.waves()) > 0, true);
  },

  async 'consensus-under-cover'(c) {
    const consensus = await steppedConsensus(c);
    const wallet = await c.another({ ...NO_EVM, consensus: consensus.setting, coverSeconds: 1 });
    const payer = await newPayer(c);
    await payer.pay();
    const paid = await c.chain.head();
    // Without access lists, `latest` moves only every few blocks.
    const { hash } = await until('a block after the payment', async () => {
      await c.mine();
      await sign(consensus);
      await polled(consensus);
      const block = await rpc(wallet.url, 'eth_getBlockByNumber', 'latest', false);
      return Number(block.number) >= paid && block;
    });
    for (const read of payer.reads) {
      expect(read[0], await rpc(wallet.url, ...read, 'latest'), await rpc(c.node, ...read, { blockHash: hash }));
    }
  },
};
