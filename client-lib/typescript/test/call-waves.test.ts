// The real EVM within a whole wallet: how many waves its calls take, and which.
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import type { Clock } from '../src/wallet/clock.js';
import { Evm } from '../src/wallet/evm/evm.js';
import { Story } from './story/story.js';
import {
  addressOf,
  blockOf,
  CHECKER,
  CHECKER_CODE,
  checkOf,
  DELEGATE,
  HOLDER,
  POINTER,
  PROXY,
  RETURN_WORD,
  TOKEN,
  wordOf,
} from './token-chain.js';

const [CALLED, IMPLEMENTATION, BEACON] = ['called', 'implementation', 'beacon'].map(addressOf);
const BALANCE_OF = ['eth_call', { to: CALLED, data: `0x70a08231${wordOf(HOLDER).slice(2)}` }];
const EIGHT_WAVES = '8 x 4,0,2/0,8,0 at 1';
/** Asks the contract in its pointer for the implementation. */
const BEACON_PROXY = `60205f5f5f62360894545afa505f51${DELEGATE}`;
/** A holder's slot names another, which has the balance. */
const CHECKPOINTS = `6004355480600957005b54${RETURN_WORD}`;

const contract = (code: string, pointer: Hex = '0x0', balance = 1) => ({
  code: `0x${code}`,
  slots: { [`${BigInt(POINTER)}`]: pointer, [`${BigInt(HOLDER)}`]: balance, 1: 1 },
});

/** Plays steps with an EVM whose reruns take this long on the story's clock. */
async function play(story: object, steps: object[], runMillis = 0): Promise<void> {
  const evm = new Evm({ chainId: 1, now: () => 0 });
  // A story's headers lack fields that the EVM needs.
  const block = blockOf(1);
  const evmOf = (clock: Clock): Pick<Evm, 'answer' | 'warmUp'> => ({
    warmUp: (contracts, _block, read) => evm.warmUp(contracts, block, read),
    answer: (method, parameters, _block, state) =>
      evm.answer(method, parameters, block, {
        ...state,
        async read(missing, needed) {
          const found = await state.read(missing, needed);
          await new Promise<void>((resume) => clock.after(runMillis, resume));
          return found;
        },
      }),
  });
  await new Story({ ...story, fields: 21 }, undefined, evmOf).playAll(steps);
}

for (const [name, state, result, after] of [
  ['an account', {}, '0x', 1],
  ['a token', { [CALLED]: contract(TOKEN) }, '%1', 2],
  ['a proxy', { [CALLED]: contract(PROXY, IMPLEMENTATION), [IMPLEMENTATION]: contract(TOKEN) }, '%1', 4],
  [
    'a beacon',
    {
      [CALLED]: contract(BEACON_PROXY, BEACON),
      [BEACON]: contract(`6236089454${RETURN_WORD}`, IMPLEMENTATION),
      [IMPLEMENTATION]: contract(TOKEN),
    },
    '%1',
    6,
  ],
  [
    'an empty checkpoint',
    { [CALLED]: contract(PROXY, IMPLEMENTATION, 0), [IMPLEMENTATION]: contract(CHECKPOINTS) },
    '0x',
    4,
  ],
  [
    'a held checkpoint',
    { [CALLED]: contract(PROXY, IMPLEMENTATION), [IMPLEMENTATION]: contract(CHECKPOINTS) },
    '%1',
    6,
  ],
] as const) {
  test(`${name} takes ${after} of the same eight waves`, () =>
    play({ state }, [{ call: BALANCE_OF, result, after, bursts: [EIGHT_WAVES], gaps: [40] }]));
}

for (const balance of [0, 1]) {
  test(`after an estimate of depth ${balance + 1}, an address in its data still needs a lookup`, () => {
    const named = [HOLDER, ...['first', 'second', 'third'].map(addressOf)];
    const data = `0x12345678${named.map((one) => wordOf(one).slice(2)).join('')}`;
    return play({ state: { [CALLED]: contract(CHECKPOINTS, '0x0', balance) } }, [
      { call: ['eth_estimateGas', { from: HOLDER, to: CALLED, data }], bursts: [EIGHT_WAVES] },
      { call: ['eth_getBalance', named[3]], bursts: ['1 x 8,8,0 at 1'] },
    ]);
  });
}

test('a chain of 40 dependent slots never widens', () => {
  const slots = Object.fromEntries(Array.from({ length: 40 }, (_, i) => [100 + i, 101 + i]));
  const state = { [CALLED]: { code: `0x6064${'54'.repeat(40)}${RETURN_WORD}`, slots } };
  return play({ state }, [{ call: BALANCE_OF, result: '%140', bursts: ['64 x 4,0,2/0,8,0 at 1', '8 x 8,8,0 at 1'] }]);
});

test('with runs of 200 ms, 20 listed tokens and one behind a proxy take five waves', () => {
  const tokens = Array.from({ length: 20 }, (_, i) => addressOf(`token ${i}`));
  const state = {
    ...Object.fromEntries(tokens.map((token) => [token, contract(TOKEN)])),
    [CHECKER]: contract(CHECKER_CODE),
    [CALLED]: contract(PROXY, IMPLEMENTATION),
    [IMPLEMENTATION]: contract(`${TOKEN}00`),
  };
  const calls = [
    { call: ['eth_call', ...checkOf(tokens)], result: '%20' },
    { call: BALANCE_OF, result: '%1', after: 5 },
  ];
  const steps = [{ calls, together: true, bursts: ['1 x 16,32,0 at 1', EIGHT_WAVES] }];
  return play({ state, settings: { publicContracts: [CHECKER, ...tokens] } }, steps, 200);
});
