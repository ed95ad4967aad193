// Seeded random calls of real contracts, and of random programs.
import { encodeFunctionData, keccak256, pad, parseEther, toBytes, toHex } from 'viem';
import { expect } from '../lib/context.mjs';
import { accountOf, ask, hex, rpc, show } from '../lib/util.mjs';
import { ABSENT, balanceSlot, built, HOLDING, MULTICALL, PAYEE, TOKENS } from '../lib/world.mjs';
import { authorizationOf, safeTransfer } from './calls.mjs';

export const SEED = process.env.SEED ?? '1';

export class Random {
  #count = 0;

  constructor(name) {
    this.name = `${name} ${SEED}`;
  }

  below(bound) {
    return Number(BigInt(keccak256(toHex(`${this.name} ${this.#count++}`))) % BigInt(bound));
  }

  oneOf(...choices) {
    return choices[this.below(choices.length)];
  }

  some(most, make) {
    return Array.from({ length: this.below(most + 1) }, make);
  }
}

export function contractCall(c, random, from) {
  const anybody = () =>
    random.oneOf(from, PAYEE, accountOf(1).address, c.safe, pad(hex(0xa00 + random.below(9)), { size: 20 }));
  const amount = () => random.oneOf(0n, 1n, 1000n, HOLDING / 7n, HOLDING, HOLDING * 2n);
  const token = () => random.oneOf(TOKENS[0], TOKENS[0], TOKENS[1], TOKENS[3], c.weth);
  const call = (to, { abi }, functionName, args, value) => ({
    to,
    data: encodeFunctionData({ abi, functionName, args }),
    ...(value !== undefined && { value: hex(value) }),
  });
  const ether = () => random.oneOf(0n, 1n, parseEther('0.01'), parseEther('11'));
  const simple = () =>
    random.oneOf(
      () => call(token(), built.token, 'transfer', [anybody(), amount()]),
      () => call(token(), built.token, 'approve', [random.oneOf(c.router, anybody()), amount()]),
      () => call(token(), built.token, 'transferFrom', [from, anybody(), amount()]),
      () => call(token(), built.token, 'balanceOf', [anybody()]),
      () => call(c.weth, built.weth, 'deposit', [], ether()),
      () => call(c.weth, built.weth, 'withdraw', [amount()]),
      () =>
        call(c.router, built.router, 'swapExactETHForTokens', [0n, [c.weth, TOKENS[0]], anybody(), 2n ** 40n], ether()),
      () =>
        call(c.router, built.router, 'swapExactTokensForETH', [
          amount(),
          0n,
          [TOKENS[0], c.weth],
          anybody(),
          2n ** 40n,
        ]),
      () => call(c.router, built.router, 'getAmountsOut', [amount(), [TOKENS[0], c.weth]]),
      () => c.probeCall(random.oneOf('bump', 'reason', 'custom', 'invalidOpcode')),
      () => ({ to: anybody(), value: hex(ether()) }),
    )();
  const abi = [
    {
      type: 'function',
      name: 'tryAggregate',
      inputs: [{ type: 'bool' }, { type: 'tuple[]', components: [{ type: 'address' }, { type: 'bytes' }] }],
    },
  ];
  const inner = () => {
    const { to, data = '0x' } = simple();
    return to === c.probe ? [PAYEE, '0x'] : [to, data];
  };
  return random.oneOf(
    simple,
    simple,
    simple,
    () => call(MULTICALL, { abi }, 'tryAggregate', [random.oneOf(true, false), random.some(4, inner)]),
    () => ({ data: random.oneOf(c.own.Probe, c.own.Names).bytecode, value: random.oneOf('0x0', '0x0', '0x1') }),
  )();
}

/** Returns code that stores, calls, creates and destroys, and then returns the gas that is left. */
export function program(c, random, self, depth = 0) {
  const push = (value) => {
    const digits = toHex(toBytes(BigInt(value))).slice(2);
    return `${(0x5f + digits.length / 2).toString(16)}${digits}`;
  };
  const small = () => push(random.oneOf(0, 0, 1, 2));
  const target = () => push(random.oneOf(self, ABSENT, PAYEE, c.probe, accountOf('delegated').address, '0x4', '0xb0b'));
  const gas = () => push(random.oneOf(0, 2300, 30_000, 150_000, 400_000));
  const child = () => random.oneOf('60016000f3', '33ff', '60006000fd', 'fe', '600160005560206000f3').padEnd(64, '0');
  const step = () =>
    random.oneOf(
      () => `${small()}${small()}55`,
      () => `${small()}${small()}55`,
      () => `${small()}5450`,
      () => `${small()}${small()}5d`,
      () => `${target()}${random.oneOf('31', '3b', '3f')}50`,
      () => `5f5f5f5f${small()}${target()}${gas()}${random.oneOf('f1', 'f1', 'f2')}50`,
      () => `5f5f5f5f${target()}${gas()}${random.oneOf('f4', 'fa')}50`,
      () => `7f${child()}5f5260205f${small()}f050`,
      () => `7f${child()}5f52${small()}60205f${small()}f550`,
      () => `${small()}60205fa1`,
    )();
  const end = random.oneOf('5a5f5260205ff3', '5a5f5260205ff3', '5a5f5260205ffd', depth ? 'fe' : '00', `${target()}ff`);
  return `0x${random.some(7, step).join('')}${end}`;
}

export async function decorated(c, random, call, sender) {
  const more = random.oneOf(
    {},
    {},
    { gasPrice: hex(2e9) },
    { maxFeePerGas: hex(2e9), maxPriorityFeePerGas: hex(random.oneOf(0, 1e9)) },
    { gas: hex(random.oneOf(22_000, 40_000, 90_000, 300_000)) },
    { accessList: [{ address: TOKENS[0], storageKeys: [balanceSlot(sender.address)] }] },
  );
  const authority = random.oneOf(accountOf(2), accountOf('not yet there'), accountOf('delegated'));
  const authorization = await authorizationOf(
    authority,
    random.oneOf(c.batcher, pad('0x', { size: 20 })),
    random.below(2),
  );
  const isDelegating = call.to && !more.gasPrice && random.below(6) === 0;
  return { from: sender.address, ...call, ...more, ...(isDelegating && { authorizationList: [authorization] }) };
}

async function compareAll(c, count, make) {
  const problems = [];
  for (let done = 0; done < count; done += 10) {
    const some = [];
    for (let i = 0; i < Math.min(10, count - done); i++) some.push(await make());
    await Promise.all(
      some.map(async ([call, ...overrides]) => {
        for (const method of ['eth_call', 'eth_estimateGas', 'eth_createAccessList']) {
          // geth never answers if a list that it has found leaves too little gas to come to the slots in it.
          const asked =
            method === 'eth_createAccessList' && Number(call.gas) < 100_000 ? { ...call, gas: undefined } : call;
          await c.same(method, asked, 'latest', ...overrides).catch(({ message }) => problems.push(message));
        }
      }),
    );
  }
  problems.forEach((problem) => console.log(problem));
  expect(`requests that differ with seed ${SEED}`, problems.length, 0);
}

export const reads = {
  async 'random-calls'(c) {
    const random = new Random('calls');
    await compareAll(c, c.stack.isShort ? 10 : 300, async () => {
      const sender = accountOf(random.below(3));
      const call = random.below(20) === 0 ? safeTransfer(c) : contractCall(c, random, sender.address);
      return [await decorated(c, random, call, sender)];
    });
  },
  async 'random-programs'(c) {
    const random = new Random('programs');
    const [self, other] = ['0xc0de', '0xb0b'].map((address) => pad(address, { size: 20 }));
    await compareAll(c, 300, async () => [
      await decorated(c, random, { to: self }, accountOf(0)),
      {
        [self]: { code: program(c, random, other), balance: '0x9', stateDiff: { [pad('0x1')]: pad('0x1') } },
        [other]: { code: program(c, random, ABSENT, 1), balance: '0x9' },
      },
    ]);
  },
};

export const alone = {
  async 'random-estimates-are-enough'(c) {
    const random = new Random('sent');
    const user = await c.user();
    for (let sent = 0; sent < 25;) {
      const call = { from: user.address, ...contractCall(c, random, user.address) };
      const [{ result }, right] = [await c.same('eth_estimateGas', call), await ask(c.node, 'eth_estimateGas', call)];
      if (right.error) continue;
      const request = { to: call.to, data: call.data, value: BigInt(call.value ?? 0), gas: BigInt(result) };
      const hash = await c.wallet(user, c.node).sendTransaction(request);
      await c.mineWith(hash);
      expect(`status of ${show(request)}`, (await rpc(c.node, 'eth_getTransactionReceipt', hash)).status, '0x1');
      sent++;
    }
  },
};
