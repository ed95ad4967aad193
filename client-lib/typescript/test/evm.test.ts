// How calls run ahead, and their bounds. That they give geth's results is shown by deploy/src/test/javascript/wallets.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readHeader } from '../src/view/block-header.js';
import { TimeSlices, Turns } from '../src/wallet/evm/time-slices.js';
import { Evm, type EvmSettings } from '../src/wallet/evm/evm.js';
import { forkOf } from '../src/wallet/evm/forks.js';
import { type Found, LAST_WAVE, type Leaf } from '../src/wallet/evm/leaves.js';
import { accountOf, isCode, slotOf } from '../src/wallet/state/leaf.js';
import type { Hex } from '../src/index.js';
import { quantity, word } from '../src/wallet/rpc/parameters.js';
import { keccak } from '../src/trie/keccak.js';
import { callOnEmptyChain } from './empty-chain.js';
import { headerOf } from './party/state.js';

const CONTRACT: Hex = `0x${'c0'.repeat(20)}`;
const RETURN_WORD = '5f5260205ff3';
/** Adds the slots 1, 2 and 3. */
const SUM = `6001546002540160035401${RETURN_WORD}`;
/** Returns the slot whose number is in slot 1. */
const INDIRECT = `60015454${RETURN_WORD}`;
/** Walks through the slots until one is not zero, and returns the next number. */
const WALK = `5f5b8054906001019015600157${RETURN_WORD}`;
const LOOP = '5b5f56';

let waves = 0n;

/** One contract, and a list of what was read of it. */
class State {
  readonly asked: (readonly Leaf[])[] = [];
  readonly first = {};
  lastRead: readonly Leaf[] = [];
  readonly done = (read: readonly Leaf[]) => (this.lastRead = read);

  constructor(
    private readonly code: string,
    public slots: Record<number, bigint> = {},
    readonly address = CONTRACT,
  ) {}

  readonly read = async (lacks: readonly Leaf[]): Promise<Found> => {
    this.asked.push(lacks);
    const leaf = { nonce: '0x1', balance: '0x0', storageHash: word(2n), codeHash: `0x${keccak(this.code)}` } as const;
    const valueOf = (name: Leaf) =>
      isCode(name) ? (`0x${this.code}` as const) : slotOf(name) ? word(this.slots[Number(slotOf(name))] ?? 0n) : leaf;
    const found = lacks.map((name) => [name, accountOf(name) === this.address ? valueOf(name) : null]);
    return Object.fromEntries([...found, [LAST_WAVE, word(++waves)]]);
  };

  /** Returns the slots of each read that had any, and forgets them. */
  slotsAsked(): number[][] {
    const all = this.asked.splice(0).map((lacks) => lacks.flatMap((name) => slotOf(name) ?? []).map(Number));
    return all.filter((slots) => slots.length > 0);
  }
}

function evmWith(settings: Partial<EvmSettings> = {}): Evm {
  return new Evm({ chainId: 1, now: () => 0, ...settings });
}

async function call(evm: Evm, state: State, root = 1n, moreFields = 0, number = 5): Promise<bigint> {
  const header = readHeader(`0x${headerOf('00'.repeat(32), word(root).slice(2), number, 1_800_000_000, moreFields)}`)!;
  return BigInt((await evm.answer('eth_call', [{ to: state.address }], { header, ancestors: [] }, state)) as Hex);
}

test('a call names all slots at once that do not depend on each other', async () => {
  const state = new State(SUM, { 1: 10n, 2: 20n, 3: 30n });

  assert.equal(await call(evmWith(), state), 60n);
  assert.deepEqual(state.slotsAsked(), [[1, 2, 3]]);
});

test('a wrong guess gives no result, and the values of an earlier block make better guesses for a single caller', async () => {
  const [evm, state] = [evmWith({ singleCaller: true }), new State(INDIRECT, { 0: 1n, 1: 7n, 7: 42n })];

  assert.equal(await call(evm, state), 42n);
  assert.deepEqual(state.slotsAsked(), [[1, 0], [7]]);
  assert.equal(await call(evm, state), 42n);
  assert.deepEqual(state.slotsAsked(), []);
  state.slots[7] = 43n;
  assert.equal(await call(evm, state, 2n), 43n);
  assert.deepEqual(state.slotsAsked(), [[1, 7]]);
  assert.deepEqual(state.lastRead.flatMap((name) => slotOf(name) ?? []).map(Number), [1, 7]);
});

test('what was read at one block is not proven at another that states the same root', async () => {
  const evm = evmWith();
  assert.equal(await call(evm, new State(SUM, { 1: 666n }), 1n, 0, 2), 666n);
  assert.equal(await call(evm, new State(SUM, { 1: 5n }), 1n, 0, 3), 5n);
});

test('a frame guesses at most 40 slots, or as many as it has read', async () => {
  const state = new State(WALK, { 150: 1n });

  assert.equal(await call(evmWith(), state), 151n);
  assert.deepEqual(
    state.slotsAsked().map((slots) => slots.length),
    [40, 40, 80],
  );
});

test('a call that loops holds up no other, and ends when its gas is used up', async () => {
  let millis = 0;
  const evm = evmWith({ now: () => millis++ });
  const ended: unknown[] = [];
  const loop = new State(LOOP, {}, `0x${'10'.repeat(20)}`);
  const looping = call(evm, loop, 9n).catch(({ message }) => ended.push(message));
  while (millis < 1000) {
    await new Promise(setImmediate);
  }

  ended.push(await call(evm, new State(SUM, { 1: 5n })));
  await looping;

  assert.deepEqual(ended, [5n, 'out of gas']);
});

test('turns that come first get every slice, however long they have run', async () => {
  let millis = 0;
  const slices = new TimeSlices();
  const order: string[] = [];
  const run = (name: string, turns: Turns): Promise<void> =>
    turns.spend(async () => {
      for (let i = 0; i < 3; i++) {
        order.push(name);
        millis += 100;
        await turns.pace();
      }
    });

  await Promise.all([
    run('warm-up', new Turns(slices, () => millis).first()),
    run('call', new Turns(slices, () => millis)),
  ]);

  assert.deepEqual(order, ['warm-up', 'warm-up', 'warm-up', 'call', 'call', 'call']);
});

test('a result does not depend on the clock', async () => {
  let millis = 0;
  const countDown = `62010000${'5b6001900380600457'}${RETURN_WORD}`;

  assert.equal(await call(evmWith({ now: () => (millis += 60_000) }), new State(countDown)), 0n);
  assert.ok(millis > 3_600_000);
});

test('a call that is given up stops at its next slice, and is not done', async () => {
  const controller = new AbortController();
  let millis = 0;
  const now = (): number => (++millis === 100 ? (controller.abort(), millis) : millis);
  const state = Object.assign(new State(LOOP), { signal: controller.signal });

  await assert.rejects(call(evmWith({ now }), state), /call was aborted/);
  assert.ok(millis < 130, `${millis}`);
  assert.deepEqual(state.lastRead, []);
});

test('a contract that refuses a zero in one of its first slots has the others guessed', async () => {
  // The failing side reads a slot, so no jump is forced.
  const state = new State(`5f546009575f545ffd5b600454${RETURN_WORD}`, { 0: 1n, 4: 9n });

  assert.equal(await call(evmWith(), state), 9n);
  assert.deepEqual(state.slotsAsked(), [[0, 1, 2, 3, 4, 5, 6, 7]]);
});

test('jumps, pushes and words of memory behave at their edges', async () => {
  const run = (code: string) =>
    callOnEmptyChain('osaka', { to: CONTRACT }, { [CONTRACT]: { code: `0x${code}` } }).catch(({ message }) => message);
  const bytes = Array.from({ length: 32 }, (_, i) => (0xe0 + i).toString(16)).join('');

  for (let size = 1; size <= 32; size++) {
    const operand = bytes.slice(0, 2 * size);
    assert.equal(await run(`${(0x5f + size).toString(16)}${operand}${RETURN_WORD}`), word(BigInt(`0x${operand}`)));
  }
  assert.equal(await run(`7f${bytes}600352600451${RETURN_WORD}`), `0x${bytes.slice(2)}00`);
  assert.equal(await run('7f01'), '0x');
  assert.equal(await run('600456605b00'), 'invalid jump destination');
  assert.equal(await run('6401000000075600' + '5b'), 'invalid jump destination');
  assert.equal(await run('5f60ff5700'), '0x');
  assert.equal(await run('56'), 'stack underflow');
  assert.equal(await run('5f1951'), 'out of gas');
  assert.equal(await run('5b5f5f56'), 'stack limit reached 1024 (1023)');
});

test('calls are refused where the rules are unknown, or not the ones that are set', async () => {
  await assert.rejects(call(evmWith(), new State(SUM), 1n, 3), /24 fields.*upgrade Morphogen/);
  await assert.rejects(call(evmWith({ fork: 'cancun' }), new State(SUM)), /set to cancun.*prague or osaka/);
  await assert.rejects(call(evmWith({ chainId: 11155111 }), new State(SUM)), /does not fit the forks of chain/);
});

test("Hoodi's headers must be Amsterdam's from its time on", () => {
  const headerAt = (time: number) => readHeader(`0x${headerOf('00'.repeat(32), '00'.repeat(32), 5, time)}`)!;

  assert.equal(forkOf(headerAt(1797361943), 560048), 'bpo2');
  assert.throws(() => forkOf(headerAt(1797361944), 560048), /does not fit the forks of chain/);
});

test("mainnet's Amsterdam is known by its headers, from its time on and on development chains before it", () => {
  for (const time of [1800974423, 1790000000]) {
    const header = readHeader(`0x${headerOf('00'.repeat(32), '00'.repeat(32), 5, time)}`)!;

    assert.equal(forkOf(header, 1), 'bpo2');
    assert.equal(forkOf({ ...header, fieldCount: 23 }, 1), 'amsterdam');
  }
});

test('an authorization with a yParity of up to 255 is skipped, and one beyond is malformed, as at geth', async () => {
  const authorization = { chainId: '0x1', address: CONTRACT, nonce: '0x0', r: '0x1', s: '0x1' };
  const callWith = (yParity: number) =>
    callOnEmptyChain('osaka', { to: CONTRACT, authorizationList: [{ ...authorization, yParity: quantity(yParity) }] });

  assert.deepEqual(await Promise.all([2, 27, 28, 255].map(callWith)), ['0x', '0x', '0x', '0x']);
  await assert.rejects(callWith(256), { code: -32602, message: /yParity/ });
});
