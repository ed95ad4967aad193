// What one caller can do to the wallet that it shares with the user.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { encodeFunctionData, multicall3Abi, toHex } from 'viem';
import { expect } from '../lib/context.mjs';
import { callOf, sent } from '../lib/portfolio-world.mjs';
import { accountOf, post, rpc, sleep } from '../lib/util.mjs';
import { addressOf, balanceSlot, compile, MULTICALL, TOKENS, USERS } from '../lib/world.mjs';

const [TOKEN] = TOKENS;
/** Nearly as many accounts as a call's gas reads. */
const CANDIDATES = 14_000;
/** More than a scan's own waves fetch. */
const IGNORED = 300;
const FORMS = ['balances', 'slots', 'code sizes', 'a deployed contract', 'Multicall3', 'simulation'];
const MAX_RESIDENT_BYTES = 1e9;

let compiled;
const scanners = () => (compiled ??= compile(new URL('../lib/Scanners.sol', import.meta.url)));

const endsSoon = (answer) => Promise.race([answer.then(() => true), sleep(200).then(() => false)]);

/** Returns the requests for a scan, by their forms. */
function formsOf(scan, deployed) {
  const { AccountScanner, SlotScanner } = scanners();
  const own = addressOf('scanner');
  const byAccounts = (to, byCodeSize = false) => callOf(to, AccountScanner, 'scan', scan, TOKEN, byCodeSize);
  const overrides = { [own]: { code: AccountScanner.runtime } };
  const inner = [{ target: own, allowFailure: false, callData: byAccounts(own).data }];
  const data = encodeFunctionData({ abi: multicall3Abi, functionName: 'aggregate3', args: [inner] });
  return {
    balances: ['eth_call', byAccounts(own), 'latest', overrides],
    slots: ['eth_call', callOf(TOKEN, SlotScanner, 'scan', scan), 'latest', { [TOKEN]: { code: SlotScanner.runtime } }],
    'code sizes': ['eth_call', byAccounts(own, true), 'latest', overrides],
    'a deployed contract': ['eth_call', byAccounts(deployed ?? own), 'latest'],
    Multicall3: ['eth_call', { to: MULTICALL, data }, 'latest', overrides],
    simulation: ['eth_simulateV1', { blockStateCalls: [{ stateOverrides: overrides, calls: [byAccounts(own)] }] }],
  };
}

/**
 * Has the user read an account, and another caller scan for it in each form. A scan that ignores no candidate finds those
 * that its own waves have fetched, which shows that the markers work.
 */
async function requireNothingFound(c, { send, isCached }, forms, deployed) {
  const user = accountOf(0).address;
  const count = c.stack.isShort ? 1000 : CANDIDATES;
  let holders = USERS;
  const finds = async (form, ignored) => {
    const marker = addressOf(`marker ${holders}`);
    const gates = [accountOf(--holders).address, accountOf(--holders).address];
    const scan = { gates, first: BigInt(user) - BigInt(ignored > 0 ? count - holders : 1), count, ignored, marker };
    await send(...formsOf(scan, deployed)[form]);
    return isCached(
      form === 'slots' ? ['eth_getBalance', marker] : ['eth_getStorageAt', TOKEN, balanceSlot(marker)],
      ignored === 0,
    );
  };
  await send('eth_getBalance', user, 'latest');
  await send('eth_call', { from: user, ...c.tokenCall('balanceOf', user) }, 'latest');
  for (const form of forms) {
    expect(`a scan by ${form}`, await finds(form, IGNORED), false);
  }
  for (const form of forms.filter((one) => ['balances', 'slots'].includes(one))) {
    expect(`a scan by ${form} within its own waves`, await finds(form, 0), true);
  }
}

/** Returns the sum of the peak sizes of a gateway and its EVM. */
function peakBytes(pid) {
  const children = execFileSync('ps', ['-o', 'pid=', '--ppid', pid], { encoding: 'utf8' }).match(/\d+/g);
  const peakOf = (one) => 1024 * /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${one}/status`, 'utf8'))[1];
  return [pid, ...children].reduce((sum, one) => sum + peakOf(one), 0);
}

export const alone = {
  async 'callers-cannot-search'(c) {
    const forms = c.stack.isShort ? FORMS.slice(0, 1) : FORMS;
    const deployment = { data: scanners().AccountScanner.bytecode };
    const deployed = c.stack.isShort ? undefined : (await sent(c, await c.user(), deployment)).contractAddress;
    const wallet = await c.another();
    await c.settled(wallet.url);
    const isCached = async (read) => {
      const before = await wallet.waves();
      await rpc(wallet.url, ...read, 'latest');
      return (await wallet.waves()) === before;
    };
    await requireNothingFound(c, { send: (...request) => rpc(wallet.url, ...request), isCached }, forms, deployed);
  },

  async 'callers-cannot-search-under-cover'(c) {
    const { url, cover } = await c.another({ coverSeconds: 1, isStepped: true });
    let millis = 0;
    const send = async (...request) => {
      const answer = rpc(url, ...request);
      while (!(await endsSoon(answer))) cover.setTime((millis += 500));
    };
    // Time stands still, so only a cached read ends. A correct wallet passes however short the wait is.
    const isCached = (read, isExpected) => {
      const answer = rpc(url, ...read, 'latest');
      return isExpected ? answer.then(() => true) : endsSoon(answer);
    };
    await requireNothingFound(c, { send, isCached }, ['balances']);
  },

  async 'gateway-callers-share-its-memory'(c) {
    // A new call waits for the batch's follow-up, for up to 80 gaps. By default, those last about as long as the batch.
    const gateway = await c.withRoundPause(1);
    await c.settled(gateway.url);
    const to = addressOf('hungry');
    // It fills 384 KiB in each frame, calls itself, and spins.
    const code = '0x6001620600005260015f5f5f5f5f305af15b601156';
    const params = (i) => [{ to, data: toHex(i, { size: 2 }) }, 'latest', { [to]: { code } }];
    const batch = Array.from({ length: 1000 }, (_, id) => ({
      jsonrpc: '2.0',
      id,
      method: 'eth_call',
      params: params(id),
    }));
    let isAnswered = false;
    const answers = post(gateway.url, batch).finally(() => (isAnswered = true));

    await c.sameAt(gateway.url, 'eth_getBalance', accountOf(1).address, 'latest');
    await c.sameAt(gateway.url, 'eth_call', c.tokenCall('balanceOf', accountOf(1).address), 'latest');
    expect('the batch has ended before the balances', isAnswered, false);

    const outcomes = new Set((await answers).map(({ error }) => error.message.replace(/ the \d+ MiB .*/, '')));
    expect('outcomes', outcomes, new Set(['out of gas', 'execution aborted: the running calls would exceed']));
    const peak = peakBytes(gateway.pid);
    console.log(`The gateway and its EVM took at most ${Math.round(peak / 1e6)} MB.`);
    expect(`${peak} bytes are within the limit`, peak < MAX_RESIDENT_BYTES, true);
  },
};
