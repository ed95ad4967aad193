import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { Worker } from 'node:worker_threads';
import { MorphogenError } from '../src/failure.js';
import type { Hex } from '../src/hex.js';
import { readHeader } from '../src/view/block-header.js';
import { Evm } from '../src/wallet/evm/evm.js';
import type { EvmWorker } from '../src/wallet/index.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { ProviderEvm } from '../src/wallet/worker/provider-evm.js';
import { NO_ACCOUNTS } from './empty-chain.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState, headerOf } from './party/state.js';
import { slowTest } from './slow.js';

const BROWSER = process.env.BROWSER_PATH ?? '/usr/bin/chromium';
const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const BLOCK = {
  header: readHeader(`0x${headerOf('00'.repeat(32), '00'.repeat(32), 5, 1_800_000_000)}`)!,
  ancestors: [],
};
const TO: Hex = `0x${'c0'.repeat(20)}`;
/** Under cover traffic, only a Worker runs this. */
const PAIRING = [{ to: `0x${'08'.padStart(40, '0')}`, data: `0x${'00'.repeat(192)}` }];
const SERVER = new URL('../src/wallet/worker/evm-server.js', import.meta.url).href;
const SCRIPT = `import('${SERVER}').then(({ serveEvm }) => serveEvm(require('node:worker_threads').parentPort))`;

const nodeWorker = (script = SCRIPT) => new Worker(script, { eval: true });

function start(t: TestContext, newWorker: (() => EvmWorker) | false | undefined, sendsCover = true) {
  const timers: (() => void)[] = [];
  const clock = {
    now: () => 0,
    wallTime: () => 0,
    after: (_: number, task: () => void) => (timers.push(task), () => {}),
  };
  const evm = new ProviderEvm({ chainId: 1, sendsCover }, newWorker, clock);
  evm.start();
  t.after(() => evm.close());
  const call = (params: unknown[], state = {}) => evm.answer('eth_call', params, BLOCK, { ...NO_ACCOUNTS, ...state });
  return { evm, call, timers };
}

test('a Worker passes on results, reads and errors, and is replaced after a crash', async (t) => {
  let worker!: Worker;
  const { evm, call } = start(t, () => (worker = nodeWorker()));
  const moved = new MorphogenError('EPOCH_REPLACED', 'Moved.');
  const leaving = new AbortController();
  const hanging = (action: () => unknown) => () => new Promise(() => void action());
  const read: string[] = [];

  await assert.rejects(call([{ to: TO }], { read: () => Promise.reject(moved) }), (error) => error === moved);
  await assert.rejects(
    call([{ to: TO }], { signal: leaving.signal, read: hanging(() => leaving.abort()) }),
    /call was aborted/,
  );
  await assert.rejects(call([{ to: TO, value: 1n }]), { code: -32602 });
  await assert.rejects(call([{ to: TO }], { read: hanging(() => worker.terminate()) }), /Worker has ended/);

  assert.equal(await call(PAIRING), word(1n));
  assert.equal(await call([{ to: TO }], { done: (all: string[]) => read.push(...all) }), '0x');
  assert.ok(read.includes(TO));
  await assert.rejects(call([{ to: TO }, 'latest', { [TO]: { code: '0x60015ffd' } }]), { code: 3, data: '0x00' });
  const traces = {};
  assert.deepEqual(Object.keys(await evm.warmUp([TO], BLOCK, (lacks) => NO_ACCOUNTS.read(lacks, 1), traces)), [TO]);
  assert.deepEqual(Object.keys(traces), [TO]);
});

for (const sendsCover of [true, false]) {
  test(`if a Worker cannot be made, fails or is silent, calls ${sendsCover ? 'under cover are refused' : 'run on this thread'}`, async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    const silent = start(t, () => ({ on: () => {}, postMessage: () => {}, terminate: () => {} }), sendsCover);
    silent.timers[0]();
    const others = [() => assert.fail(), () => nodeWorker('throw new Error()'), undefined];

    for (const { call } of [silent, ...others.map((newWorker) => start(t, newWorker, sendsCover))]) {
      const answer = await call([{ to: TO }]).catch(({ message }) => message);
      assert.match(String(answer), sendsCover ? /Set 'evmWorker'/ : /^0x$/);
    }
    // A warning is given once.
    assert.equal(warn.mock.callCount(), Number(sendsCover));
  });
}

test('with evmWorker false, calls under cover run on this thread, with its limit', async (t) => {
  const { call } = start(t, false);

  assert.equal(await call([{ to: TO }]), '0x');
  await assert.rejects(call(PAIRING), /at most 10000 gas/);
});

slowTest('a provider with a Worker executes nothing on its own thread', async (t) => {
  const call = { method: 'eth_call', params: [{ to: `0x${STATE.addressWith(3)}` }, 'latest'] };
  const local = t.mock.method(Evm.prototype, 'answer');

  assert.match(await (await both.provider({ evmWorker: nodeWorker })).request(call), /^0x[0-9a-f]{64}$/);
  assert.equal(local.mock.callCount(), 0);
  await assert.rejects(both.provider({ evmWorker: 'worker.js' as never }), /evmWorker: must be a function/);
});

slowTest("a browser's Worker runs calls", async (t) => {
  if (!existsSync(BROWSER) && !process.env.CI) {
    return t.skip('needs chromium; BROWSER_PATH says where it is');
  }
  const [{ build }, { chromium }] = await Promise.all([import('esbuild'), import('playwright-core')]);
  const contents =
    "export * from './worker/provider-evm.js'; export * from './clock.js'; export { serveEvm } from './index.js';";
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: 'src/wallet' },
    bundle: true,
    globalName: 'library',
    write: false,
  });
  const browser = await chromium.launch({ executablePath: BROWSER });
  t.after(() => browser.close());
  const page = await browser.newPage();
  await page.addScriptTag({ content: outputFiles[0].text });

  const result = await page.evaluate(
    ([params, block]) => {
      const { library } = globalThis as any;
      const url = URL.createObjectURL(new Blob([document.scripts[0].text, ';library.serveEvm(self)']));
      const evm = new library.ProviderEvm(
        { chainId: 1, sendsCover: true },
        () => new globalThis.Worker(url),
        library.SYSTEM_CLOCK,
      );
      evm.start();
      return evm.answer('eth_call', params, block, {
        first: {},
        read: async (lacks: string[]) =>
          Object.fromEntries(lacks.map((leaf) => [leaf, leaf.startsWith('code') ? '0x' : null])),
        done: () => {},
      });
    },
    [PAIRING, BLOCK],
  );
  assert.equal(result, word(1n));
});
