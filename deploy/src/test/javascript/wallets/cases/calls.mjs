// Calls, estimates and access lists.
import { createHash, generateKeyPairSync, sign } from 'node:crypto';
import { concat, encodeFunctionData, pad, parseEther, sha256, toHex, zeroAddress } from 'viem';
import { expect, expectError } from '../lib/context.mjs';
import { accountOf, ask, hex, rpc } from '../lib/util.mjs';
import { ABSENT, balanceSlot, built, HOLDING, TOKENS } from '../lib/world.mjs';

const [alice, bob] = [0, 1].map((i) => accountOf(i).address);
const delegated = accountOf('delegated').address;
const FEES = { maxFeePerGas: hex(3e9), maxPriorityFeePerGas: hex(1e9) };
const precompile = (number) => pad(hex(number), { size: 20 });
/** Returns code that returns what these instructions leave on the stack. */
const returning = (instructions) => `0x${instructions}60005260206000f3`;

const push4 = (number) => `63${number.toString(16).padStart(8, '0')}`;
const lengths = (...sizes) => concat(sizes.map((size) => pad(hex(size))));
const filled = (byte, size) => `0x${byte.repeat(size)}`;

/**
 * Returns the parameters of a call in which a contract calls a precompile, and returns the success and its own gas.
 * The input is the data, with zeros up to the size.
 */
function throughContract(number, data, size = data.length / 2 - 1, gas = 5_000_000) {
  const code = `0x365f5f375f5f${push4(size)}5f${push4(number)}${push4(gas)}fa5f525a60205260405ff3`;
  return [{ to: ABSENT, data }, 'latest', { [ABSENT]: { code } }];
}

async function sameEverywhere(c, call, ...overrides) {
  for (const method of ['eth_call', 'eth_estimateGas']) await c.same(method, call, 'latest', ...overrides);
}

async function estimated(c, call) {
  const { result } = await c.same('eth_estimateGas', call);
  await rpc(c.node, 'eth_call', { ...call, gas: result }, 'latest');
}

export async function authorizationOf(account, address, nonce = 0) {
  const { r, s, yParity } = await account.signAuthorization({ address, chainId: 1, nonce });
  return { chainId: '0x1', address, nonce: hex(nonce), yParity: hex(yParity), r: hex(r), s: hex(s) };
}

export const reads = {
  async 'call-plain'(c) {
    await c.same('eth_call', { to: TOKENS[0], input: c.tokenCall('symbol').data });
    await c.same('eth_call', { ...c.probeCall('sender'), from: c.safe }, 'pending');
    await sameEverywhere(c, { from: alice, to: bob, value: '0x1' });
    await sameEverywhere(c, { from: alice, to: alice, value: '0x1' });
    await sameEverywhere(c, { from: alice, to: ABSENT, value: '0x1' });
  },
  async 'call-delegated-account'(c) {
    const { abi } = c.own.Batcher;
    await sameEverywhere(c, { to: delegated, data: encodeFunctionData({ abi, functionName: 'version' }) });
    const data = encodeFunctionData({ abi, functionName: 'execute', args: [[{ to: bob, value: 1n, data: '0x' }]] });
    await sameEverywhere(c, { from: delegated, to: delegated, data });
  },
  async 'call-with-authorization'(c) {
    const data = encodeFunctionData({ abi: c.own.Batcher.abi, functionName: 'version' });
    for (const user of [await c.user(), accountOf('not yet there')]) {
      const call = { from: alice, to: user.address, authorizationList: [await authorizationOf(user, c.batcher)] };
      await sameEverywhere(c, { ...call, data });
      await sameEverywhere(c, { ...call, type: '0x4' });
      await c.same('eth_createAccessList', { ...call, data });
    }
    await sameEverywhere(c, { from: alice, to: bob, authorizationList: [] });
  },
  async 'call-with-any-y-parity'(c) {
    const data = encodeFunctionData({ abi: c.own.Batcher.abi, functionName: 'version' });
    const user = accountOf('not yet there');
    const signed = await authorizationOf(user, c.batcher);
    // Up to 255 the authorization is skipped (EIP-7702); beyond, it is malformed.
    for (const yParity of [2, 27, 28, 255, 256, 2n ** 64n]) {
      const call = { from: alice, to: user.address, data, authorizationList: [{ ...signed, yParity: hex(yParity) }] };
      await sameEverywhere(c, call);
      await c.same('eth_createAccessList', call);
    }
  },
  async 'call-override-storage'(c) {
    const slots = { [balanceSlot(ABSENT)]: pad('0x2a') };
    await sameEverywhere(c, c.tokenCall('balanceOf', ABSENT), { [TOKENS[0]]: { stateDiff: slots } });
    await sameEverywhere(c, c.tokenCall('balanceOf', alice), { [TOKENS[0]]: { state: slots } });
    await sameEverywhere(
      c,
      { ...c.tokenCall('transfer', bob, 42n), from: ABSENT },
      { [TOKENS[0]]: { stateDiff: slots } },
    );
  },
  async 'call-override-account'(c) {
    await sameEverywhere(c, { to: ABSENT }, { [ABSENT]: { code: returning('602a') } });
    await sameEverywhere(c, { from: ABSENT, to: bob, value: '0x5' }, { [ABSENT]: { balance: '0x5' } });
    await sameEverywhere(c, { from: ABSENT, data: returning('30') }, { [ABSENT]: { nonce: '0x9' } });
    await c.same('eth_call', { to: ABSENT, data: '0x01' }, 'latest', {
      [precompile(2)]: { movePrecompileToAddress: ABSENT },
    });
    await c.same('eth_call', { to: precompile(1) }, 'latest', { [precompile(1)]: { code: returning('602a') } });
  },
  async 'call-override-keeps-warmth'(c) {
    // Each call returns the gas that is left after an EXTCODEHASH.
    for (const address of ['01', '77']) {
      await c.same('eth_call', { to: ABSENT, gas: hex(1e6) }, 'latest', {
        [ABSENT]: { code: returning(`60${address}3f5a`) },
        [precompile(1)]: { movePrecompileToAddress: precompile(0x77) },
      });
    }
  },
  async 'call-block-context'(c) {
    const overrides = {
      number: '0xffff',
      time: hex(2 ** 32),
      gasLimit: hex(9e7),
      feeRecipient: bob,
      prevRandao: pad('0x05'),
      baseFeePerGas: '0x9',
      blobBaseFee: '0x3',
    };
    // GASPRICE, COINBASE to CHAINID, BASEFEE, BLOBBASEFEE, SLOTNUM, GAS.
    for (const opcode of ['3a', '41', '42', '43', '44', '45', '46', '48', '4a', '4b', '5a']) {
      await c.same('eth_call', { data: returning(opcode) }, 'latest');
      await c.same('eth_call', { from: alice, data: returning(opcode), ...FEES }, 'latest', {}, overrides);
    }
  },
  async 'call-reverts'(c) {
    const calls = [c.probeCall('reason'), c.probeCall('custom'), c.probeCall('overflow', 1n)];
    for (const call of [...calls, c.probeCall('echoRevert', toHex('cafe')), c.probeCall('echoRevert', '0x')]) {
      await sameEverywhere(c, call);
    }
  },
  async 'call-halts'(c) {
    await sameEverywhere(c, c.probeCall('invalidOpcode'));
    for (const gas of [100, 21_500, 23_500]) await sameEverywhere(c, { ...c.probeCall('bump'), gas: hex(gas) });
    for (const data of ['0x01', '0x21', '0x600556', '0x6001600060003e', '0x60ef60005360016000f3', '0x620100016000f3']) {
      await sameEverywhere(c, { data });
    }
    // A creation whose revert data begins with 0xef does not halt, and leaves its creator the gas.
    for (const data of ['0x60ef5f5360015ffd', '0x6760ef5f5360015ffd5f52600860185ff03d5a015f5260205ff3']) {
      await sameEverywhere(c, { data, gas: hex(1_000_000) });
    }
  },
  'call-with-30m-gas': (c) => sameEverywhere(c, { ...c.tokenCall('balanceOf', alice), gas: hex(30_000_000) }),
  async 'call-with-fees'(c) {
    for (const more of [
      FEES,
      { ...FEES, type: '0x2', chainId: '0x1', nonce: '0x0' },
      { gasPrice: hex(3e9) },
      { gasPrice: '0x1' },
      { gasPrice: hex(3e9), ...FEES },
      { maxPriorityFeePerGas: hex(1e9) },
      { maxFeePerGas: hex(3e9) },
      { chainId: '0x5' },
      { ...FEES, from: ABSENT },
      { value: '0x1', from: ABSENT },
      { ...FEES, value: hex(parseEther('10')) },
      { ...FEES, blobVersionedHashes: [pad('0x01', { dir: 'right' })], maxFeePerBlobGas: '0x9' },
    ]) {
      await sameEverywhere(c, { ...c.tokenCall('transfer', bob, 1n), from: alice, ...more });
    }
  },
  async 'call-malformed'(c) {
    for (const call of [
      { to: '0x12' },
      { to: bob, data: '0x1' },
      { to: bob, value: '12' },
      { to: bob, accessList: 3 },
      'x',
    ]) {
      await sameEverywhere(c, call);
    }
  },
  'call-osaka-opcode': (c) => sameEverywhere(c, { data: returning('60011e') }),
  async 'call-precompiles'(c) {
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const { x, y } = publicKey.export({ format: 'jwk' });
    const signature = sign('sha256', Buffer.from('hello'), { key: privateKey, dsaEncoding: 'ieee-p1363' });
    const passkey = [
      createHash('sha256').update('hello').digest(),
      signature,
      ...[x, y].map((half) => Buffer.from(half, 'base64url')),
    ];
    await sameEverywhere(c, { to: precompile(0x100), data: toHex(Buffer.concat(passkey)) });
    const { r, s, v } = await rpc(c.node, 'eth_getTransactionByHash', c.oldTransaction);
    await sameEverywhere(c, {
      to: precompile(1),
      data: concat([pad('0x01'), pad(hex(27n + BigInt(v))), pad(r), pad(s)]),
    });
    for (const number of [2, 3, 4, 5, 6, 7, 8])
      await sameEverywhere(c, { to: precompile(number), data: pad('0x', { size: 192 }) });
    // KZG commits to the polynomial x with the secret of its setup, and its proof at any point is the generator.
    const commitment =
      '0xad3eb50121139aa34db1d545093ac9374ab7bca2c0f3bf28e27c8dcd8fc7cb42d25926fc0c97b336e9f0fb35e5a04c81';
    const generator =
      '0x97f1d3a73197d7942695638c4fa9ac0fc3688c4f9774b905a14e3a3f171bac586c55e83ff97a1aeffb3af00adb22c6bb';
    const evaluation = (value) =>
      concat(['0x01', `0x${sha256(commitment).slice(4)}`, pad('0x07'), pad(value), commitment, generator]);
    expect(
      'a true evaluation',
      (await c.same('eth_call', { to: precompile(10), data: evaluation('0x07') })).result?.length,
      130,
    );
    expectError('a false one', await ask(c.url, 'eth_call', { to: precompile(10), data: evaluation('0x08') }), /proof/);
  },
  async 'call-precompiles-that-refuse'(c) {
    for (const number of [...Array.from({ length: 0x11 }, (_, i) => i + 1), 0x100]) {
      for (const size of [0, 7, 64, 128, 160, 192, 256, 288, 384, 512]) {
        await c.same('eth_call', ...throughContract(number, filled('ff', size)));
      }
    }
    // Each of these costs more than a precompile gets here, and less than the call has.
    for (const [number, data, size] of [
      [5, concat([lengths(1025, 8, 1), filled('ff', 1034)])],
      [8, '0x', 40 * 192 + 1],
      [8, pad('0x01', { size: 40 * 192 })],
      [9, concat([pad(hex(2_000_000), { size: 4 }), pad('0x02', { size: 209 })])],
      [0xc, '0x', 200 * 160 + 1],
      [0xc, pad('0x01', { size: 199 * 160 + 128 }), 200 * 160],
      [0xe, '0x', 100 * 288 + 1],
      [0xe, pad('0x01', { size: 99 * 288 + 256 }), 100 * 288],
      [0xf, '0x', 40 * 384 + 1],
      [0xf, pad('0x01', { size: 40 * 384 })],
    ]) {
      await c.same('eth_call', ...throughContract(number, data, size));
    }
    // EIP-7823.
    for (const data of [lengths(1025, 1, 1), lengths(1, 1025, 1), lengths(1, 1, 1025), lengths(0, 1025, 0)]) {
      await c.same('eth_call', ...throughContract(5, data));
      await sameEverywhere(c, { to: precompile(5), data });
      await c.same('eth_call', { to: precompile(5), data, gas: hex(500_000) });
    }
    expectError('a false point', await ask(c.url, 'eth_call', { to: precompile(6), data: filled('01', 128) }), /./);
  },
  async 'call-precompiles-that-cost-much'(c) {
    for (const [number, data, size] of [
      [2, '0x', 3_000_000],
      [3, '0x', 320_000],
      [5, concat([lengths(1024, 8, 1024), filled('ff', 1032)])],
      [8, '0x', 40 * 192],
      [9, pad(hex(2_000_000), { size: 4 }), 213],
      [0xc, '0x', 200 * 160],
      [0xe, '0x', 100 * 288],
      [0xf, '0x', 40 * 384],
    ]) {
      await c.same('eth_call', ...throughContract(number, data, size, 1_110_000));
      const paid = await ask(c.url, 'eth_call', ...throughContract(number, data, size));
      expectError(precompile(number), paid, /a precompile gets at most 1100000 gas/);
    }
  },
  async 'call-blockhash'(c) {
    for (const back of [0n, 1n, 2n, 63n, 80n]) await c.same('eth_call', c.probeCall('parentHash', back), 'latest');
  },
  'estimate-token-transfer': (c) => estimated(c, { ...c.tokenCall('transfer', ABSENT, 1n), from: alice }),
  'estimate-whole-balance': async (c) =>
    estimated(c, { ...c.tokenCall('transfer', ABSENT, HOLDING), from: (await c.user()).address }),
  'estimate-swap'(c) {
    const args = [0n, [c.weth, TOKENS[0]], alice, 2n ** 40n];
    const data = encodeFunctionData({ abi: built.router.abi, functionName: 'swapExactETHForTokens', args });
    return estimated(c, { from: alice, to: c.router, value: hex(parseEther('1')), data });
  },
  'estimate-token-behind-proxy': (c) =>
    estimated(c, { ...c.tokenCall('transfer', ABSENT, 1n), to: TOKENS[3], from: bob }),
  'estimate-wrap-ether': (c) => estimated(c, { from: alice, to: c.weth, value: '0x1', data: '0xd0e30db0' }),
  'estimate-deployment': (c) => estimated(c, { from: alice, data: c.own.Probe.bytecode }),
  'estimate-safe': (c) => estimated(c, safeTransfer(c)),
  'estimate-of-a-revert': (c) =>
    c.same('eth_estimateGas', { ...c.tokenCall('transfer', bob, HOLDING * 2n), from: alice }),
  async 'access-list'(c) {
    await c.same('eth_createAccessList', { ...c.tokenCall('balanceOf', alice), from: alice }, 'latest');
    await c.same('eth_createAccessList', { ...c.tokenCall('transfer', ABSENT, 1n), to: TOKENS[3], from: bob });
    await c.same('eth_createAccessList', c.probeCall('reason'));
  },
};

/** Returns the owner's call that has the Safe pay a token. */
export function safeTransfer(c, to = ABSENT) {
  const owner = accountOf('owner').address;
  const approvedBySender = `${pad(owner)}${'00'.repeat(32)}01`;
  const args = [
    TOKENS[0],
    0n,
    c.tokenCall('transfer', to, 1n).data,
    0,
    0n,
    0n,
    0n,
    zeroAddress,
    zeroAddress,
    approvedBySender,
  ];
  return {
    from: owner,
    to: c.safe,
    data: encodeFunctionData({ abi: built.safe.abi, functionName: 'execTransaction', args }),
  };
}

export const alone = {
  async 'call-that-loops'(c) {
    await c.same('eth_call', { data: returning('602a') });
    let hasEnded = false;
    // It hashes, which takes seconds; bare jumps use up their gas in a fraction of one.
    const looping = ask(c.url, 'eth_call', { data: '0x5b6110005f20505f56' }).finally(() => (hasEnded = true));
    for (let i = 0; i < 5; i++) await c.same('eth_call', { data: returning('602a') });
    expect('the loop has ended before five calls after it', hasEnded, false);
    expectError('the loop', await looping, /out of gas|execution aborted/);
  },
};
