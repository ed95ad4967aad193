// Kept traces save a warm-up its executions, and change nothing that the parties see.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { EMPTY_ROOT } from '../src/trie/account.js';
import { Engine } from '../src/wallet/evm/engine.js';
import { Evm } from '../src/wallet/evm/evm.js';
import type { AccountLeaf, Found, Leaf } from '../src/wallet/evm/leaves.js';
import type { EncodedTraces } from '../src/wallet/evm/warm-up-trace.js';
import { RELEASE } from '../src/wallet/evm/warm-up.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { PersistedJson } from '../src/wallet/state/persisted-json.js';
import { WarmUpTraces } from '../src/wallet/state/warm-up-traces.js';
import { addressOf, blockOf, POINTER, PROXY, TOKEN, TokenChain, wordOf } from './token-chain.js';

const CONTRACT = addressOf('contract');
const OTHER = addressOf('other');
const PUSH_OTHER = `73${OTHER.slice(2)}`;
const OSAKA = new Evm({ chainId: 1, fork: 'osaka', now: () => 0 });

/** The chain as a start finds it. */
interface World {
  readonly code?: string;
  readonly otherCode?: string;
  readonly slots?: Record<Hex, Hex>;
  readonly accounts?: Partial<AccountLeaf>;
  readonly block?: number;
  readonly evm?: Evm;
}

async function start(world: World, traces: EncodedTraces): Promise<object> {
  const { code = PROXY, otherCode = TOKEN, slots = { [POINTER]: wordOf(OTHER) }, block = 5, evm = OSAKA } = world;
  const chain = new TokenChain();
  chain.put(CONTRACT, code, slots);
  chain.put(OTHER, otherCode);
  const asked: (readonly Leaf[])[] = [];
  const read = async (lacks: readonly Leaf[]): Promise<Found> => {
    asked.push(lacks);
    const found = await chain.read(lacks);
    [CONTRACT, OTHER].forEach((address) => Object.assign(found[address] ?? {}, world.accounts));
    return found;
  };
  return { asked, leaves: await evm.warmUp([CONTRACT], blockOf(block), read, traces) };
}

test('a later start executes nothing, although the block, balances and storage roots have changed', async (t) => {
  const traces = {};
  const first = await start({}, traces);
  const executions = t.mock.method(Engine.prototype, 'newEvm');

  for (const block of [6, 7]) {
    assert.deepEqual(await start({ block, accounts: { balance: '0x9', storageHash: word(9n) } }, traces), first);
  }
  assert.equal(executions.mock.callCount(), 0);
});

/** Reads the slots from its selector on, until one is not zero. */
const WALKER = '5f3560e01c' + '5b8054906001019015600557';
const endsOf = (...selectors: bigint[]) => Object.fromEntries(selectors.map((one) => [word(one + 6n), word(1n)]));
const RICH: World = { accounts: { balance: '0x9' } };

const CHANGES: Record<string, [before: World, change: World]> = {
  'an upgrade': [{}, { slots: { [POINTER]: wordOf(addressOf('absent')) } }],
  'new code': [{}, { otherCode: '600954' }],
  'a new delegation': [{ code: TOKEN }, { code: `ef0100${OTHER.slice(2)}` }],
  'a slot that is no longer zero': [{ code: '5f5454' }, { slots: { [word(0n)]: word(3n) } }],
  'emptied storage': [{}, { accounts: { storageHash: `0x${EMPTY_ROOT}` } }],
  'an emptied account': [{ code: `${PUSH_OTHER}3f54`, otherCode: '' }, { accounts: { nonce: '0x0' } }],
  "the block's number": [{ otherCode: '4354' }, { block: 6 }],
  'its own balance': [{ code: '4754' }, RICH],
  "another's balance": [{ code: `${PUSH_OTHER}3154` }, RICH],
  'a payment': [{ code: `5f5f5f5f6001${PUSH_OTHER}5af1` }, RICH],
  "a creation's nonce": [{ code: '5f5f5ff0' }, { accounts: { nonce: '0x2' } }],
  'a fork': [{ code: '5f1e54' }, { evm: new Evm({ chainId: 1, fork: 'prague', now: () => 0 }) }],
  'the limit on leaves': [
    {
      code: WALKER,
      slots: { ...endsOf(0x70a08231n, 0x313ce567n + 5n), [word(0x95d89b41n)]: word(1n), [word(0x06fdde03n)]: word(1n) },
    },
    { slots: endsOf(0x70a08231n, 0x313ce567n + 5n) },
  ],
};

for (const [name, [before, change]] of Object.entries(CHANGES)) {
  test(`a wallet with traces reads as a new one does, where the reads depend on ${name}`, async () => {
    const [after, traces] = [{ ...before, ...change }, {}];
    const [first, fresh] = [await start(before, traces), await start(after, {})];

    assert.notDeepEqual(fresh, first);
    assert.deepEqual(await start(after, traces), fresh);
    assert.deepEqual(await start(after, traces), fresh);
    assert.deepEqual(await start(before, traces), first);
  });
}

test('a damaged trace changes no read, and is replaced', async () => {
  const traces: EncodedTraces = {};
  const first = await start({}, traces);
  const text = traces[CONTRACT];

  for (const damaged of ['x', text.slice(0, -2), text.replace('360894', '360895')]) {
    const kept = { [CONTRACT]: damaged };
    assert.deepEqual([await start({}, kept), kept], [first, traces]);
  }
});

test("traces are bound to the package's version", () => {
  assert.equal(RELEASE, JSON.parse(readFileSync('package.json', 'utf8')).version);
});

test('the first trace of each listed contract is stored, within a bound', () => {
  const written = [JSON.stringify({ [OTHER]: 7, [addressOf('no longer listed')]: 'old' })];
  const notes = { getItem: () => written.at(-1)!, setItem: (_: string, text: string) => void written.push(text) };
  const open = (): WarmUpTraces => new WarmUpTraces(new PersistedJson(notes, 'key'), [CONTRACT, OTHER]);
  const traces = open();

  traces.keep({ [CONTRACT]: 'first', [OTHER]: 'x'.repeat(1 << 19) });
  traces.keep({ [CONTRACT]: 'second' });
  open().keep({ [CONTRACT]: 'first' });

  assert.deepEqual(written.slice(1), [JSON.stringify({ [CONTRACT]: 'first' })]);
  assert.deepEqual(open().of([CONTRACT, OTHER]), { [CONTRACT]: 'first', [OTHER]: '' });
});
