// What the parties see of a wallet: bursts, and that lists are followed.
import { encodeFunctionData, pad } from 'viem';
import { expect } from '../lib/context.mjs';
import { accountOf, hex, rpc, until } from '../lib/util.mjs';
import { ABSENT, balanceSlot, BEHIND_BEACON, HOLDING, PAYEE, TOKENS } from '../lib/world.mjs';
import { authorizationOf } from './calls.mjs';

const alice = accountOf(0).address;
/** Reads the slot with the block's number if bit (number % 16) of the holder is set, and else slot 0. */
export const SIGNALLING_CODE = '0x43600435600f43161c60011602545f5260205ff3';
const FEES = { chainId: 1, gas: 1_000_000n, maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 10n ** 8n };

/** Returns the sum of the 200 slots from the one in its data on. */
const SUMMING_CODE = `0x5f${Array.from({ length: 200 }, (_, i) => `60${i.toString(16).padStart(2, '0')}5f35015401`).join('')}5f5260205ff3`;
/** With gaps this long, calls run ahead in time on a busy machine too. */
const LONG_PAUSE_MILLIS = 200;

/** Returns the user's transaction in a block: each kind changes other fields of what is watched. */
async function change(c, user, delegator, round) {
  const nonce = Number(await rpc(c.node, 'eth_getTransactionCount', user.address, 'latest'));
  const holding = BigInt(await rpc(c.node, 'eth_getStorageAt', TOKENS[0], balanceSlot(user.address), 'latest'));
  const delegation = async () => {
    const count = Number(await rpc(c.node, 'eth_getTransactionCount', delegator.address, 'latest'));
    const { yParity, ...signed } = await authorizationOf(
      delegator,
      count % 2 ? pad('0x', { size: 20 }) : c.batcher,
      count,
    );
    return { to: PAYEE, authorizationList: [{ ...signed, chainId: 1, nonce: count, yParity: Number(yParity) }] };
  };
  const kinds = [
    () => c.tokenCall('transfer', PAYEE, round > 60 ? holding : holding / 3n),
    () => ({ to: pad(hex(0xdead00 + user.index), { size: 20 }), value: 1n }),
    delegation,
    () => ({
      to: c.weth,
      value: 5n,
      data: encodeFunctionData({ abi: [{ type: 'function', name: 'deposit', inputs: [] }] }),
    }),
  ];
  return user.signTransaction({ ...FEES, ...(await kinds[round % kinds.length]()), nonce });
}

export const alone = {
  async 'carried-values'(c) {
    const [user, delegator] = [await c.user(), await c.user()];
    user.index = await c.chain.head();
    const endpoint = await c.another();
    const accounts = [
      user.address,
      delegator.address,
      pad(hex(0xdead00 + user.index), { size: 20 }),
      c.weth,
      pad('0xfee0', { size: 20 }),
      pad('0x57a4e0', { size: 20 }),
    ];
    const watched = [
      ...accounts.flatMap((address) =>
        ['eth_getBalance', 'eth_getTransactionCount', 'eth_getCode'].map((method) => [method, address]),
      ),
      ...[user.address, PAYEE].map((holder) => ['eth_getStorageAt', TOKENS[0], balanceSlot(holder)]),
      ...[user.address, PAYEE].map((holder) => ['eth_call', c.tokenCall('balanceOf', holder)]),
    ];
    const compare = (block) => Promise.all(watched.map((call) => c.sameAt(endpoint.url, ...call, block)));
    const reached = (hash) =>
      until('the block', async () => (await rpc(endpoint.url, 'eth_getBlockByNumber', 'latest', false)).hash === hash);
    await c.settled(endpoint.url);
    await compare('latest');
    let waves = await endpoint.waves();
    const withLookups = [];
    const blocks = c.stack.isShort ? 8 : 100;
    for (let round = 0; round < blocks; round++) {
      if (round === blocks / 4 + 1 || round === (3 * blocks) / 4) await c.chain.rewind((await c.chain.head()) - 2);
      if (round === blocks / 2 && !c.stack.isShort) await fetch(c.stack.newLeaders, { method: 'POST' });
      await reached(await c.chain.mine(1, { transactions: [await change(c, user, delegator, round)] }));
      await compare('latest');
      await compare(hex((await c.chain.head()) - 1));
      const before = waves;
      waves = await endpoint.waves();
      if (waves > before) withLookups.push(round);
    }
    // A change list has only the hash of new code, so the first delegation is looked up.
    expect('rounds with lookups', withLookups, c.stack.fork === 'osaka' ? [2] : []);
    // geth's values are those of fresh proofs, and the holding has changed.
    const { result } = await c.sameAt(endpoint.url, 'eth_getProof', TOKENS[0], [balanceSlot(user.address)], 'latest');
    expect('a change', BigInt(result.storageProof[0].value) < HOLDING, true);
  },

  async 'signalling-token-is-named'(c) {
    const holder = 0xb6d5;
    const call = { ...c.tokenCall('balanceOf', pad(hex(holder), { size: 20 })), to: TOKENS[1] };
    const { url, waves, told } = await c.another();
    const poll = () => c.sameAt(url, 'eth_call', call, 'latest', { [TOKENS[1]]: { code: SIGNALLING_CODE } });
    await c.settled(url);
    await rpc(url, 'eth_getStorageAt', TOKENS[1], '0x0', 'latest');
    await poll();
    const named = `Repeated calls of ${TOKENS[1].toLowerCase()}`;
    expect('named at once', (await told()).includes(named), false);
    for (let i = 0; i < 8; i++) {
      const before = await waves();
      const number = await c.mine(1, url);
      await poll();
      expect(`a burst at block ${number}`, (await waves()) > before, ((holder >> (number % 16)) & 1) === 1);
    }
    expect('named', (await told()).includes(named), true);
  },

  async 'wide-waves-give-the-right-sum'(c) {
    const { url, waves } = await c.withRoundPause(LONG_PAUSE_MILLIS);
    await c.settled(url);
    const before = await waves();
    const call = { to: TOKENS[0], data: pad(hex(BigInt(balanceSlot(alice)) - 150n)) };
    const { result } = await c.sameAt(url, 'eth_call', call, 'latest', { [TOKENS[0]]: { code: SUMMING_CODE } });
    expect('the sum has a balance', BigInt(result) > 0n, true);
    const sent = (await waves()) - before;
    expect(`${sent} small waves could not hold 200 slots`, sent * 8 < 200, true);
  },

  async 'first-calls-look-alike-while-blocks-come'(c) {
    for (const to of [TOKENS[1], BEHIND_BEACON]) {
      const { url, waves, stop } = await c.withRoundPause(LONG_PAUSE_MILLIS);
      await rpc(url, 'eth_call', { data: '0x00' }, 'latest');
      const before = await waves();
      const stopBlocks = c.chain.tick(300);
      await rpc(url, 'eth_call', { ...c.tokenCall('balanceOf', alice), to }, 'latest');
      const held = await rpc(url, 'eth_blockNumber');
      const seen = await rpc(url, 'eth_call', c.probeCall('blockNumber'), 'latest');
      await stopBlocks();
      expect('the block of the second call', Number(seen), Number(held));
      expect('blocks have come', (await c.chain.head()) > Number(held), true);
      expect('waves', (await waves()) - before, 16);
      await c.settled(url);
      await stop();
    }
  },

  async 'first-calls-look-alike'(c) {
    const seen = [];
    for (const to of [ABSENT, TOKENS[1], TOKENS[3], BEHIND_BEACON]) {
      const endpoint = await c.withRoundPause(LONG_PAUSE_MILLIS);
      await c.settled(endpoint.url);
      await c.sameAt(endpoint.url, 'eth_call', { data: '0x00' }, 'latest');
      const before = await endpoint.waves();
      endpoint.sent?.splice(0);
      await c.sameAt(endpoint.url, 'eth_call', { ...c.tokenCall('balanceOf', alice), to }, 'latest');
      await c.sameAt(endpoint.url, 'eth_call', c.tokenCall('balanceOf', alice), 'latest');
      seen.push({ waves: (await endpoint.waves()) - before, sent: endpoint.sent });
      await endpoint.stop();
    }
    expect('waves', seen[0].waves, 16);
    expect('what the parties see of an account, a token, a proxy and a beacon', seen, Array(4).fill(seen[0]));
  },
};
