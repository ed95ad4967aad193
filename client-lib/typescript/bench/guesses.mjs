// Counts the secrets that another caller of a wallet finds. The user reads or sends every tenth of some candidates, so ten
// times that count estimates the guesses that were tested. The baseline is a wallet whose gates are open. Then the user
// pays beside 20 hostile requests.
//
//   node bench/guesses.mjs [--gateway] [--cover SECONDS] [--seconds 10] PARTY PARTY
import { randomBytes, randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { encodeFunctionData, keccak256, multicall3Abi } from 'viem';
import { generatePrivateKey, privateKeyToAccount } from 'viem/accounts';
import { startGateway, startProvider, startRelay } from './guessed-wallets.mjs';

const PLANTED = 40;
const CANDIDATES = 10 * PLANTED;
const HOSTILE = 20;
/** A WebSocket of the gateway takes 100 calls at a time. */
const AT_ONCE = 100;
/** No wave is answered this soon. */
const TIMEOUT_MILLIS = 25;
const MULTICALL = '0xca11bde05977b3631167028862be2a173976ca11';

/** @typedef {import('./guessed-wallets.mjs').Caller} Caller */
/** @typedef {import('./guessed-wallets.mjs').Wallet} Wallet */
/** @typedef {[method: string, params: unknown[]]} Request */

/** @type {(bytes: number) => `0x${string}`} */
const random = (bytes) => `0x${randomBytes(bytes).toString('hex')}`;

/** @type {(accounts: string[]) => Request} */
const codeThatReads = (accounts) => [
  'eth_call',
  [{ data: `0x${accounts.map((account) => `73${account.slice(2)}3150`).join('')}00` }, 'latest'],
];

/** @type {(account: string) => Request} */
function multicall(account) {
  const call = { target: MULTICALL, allowFailure: false, callData: `0x4d2301cc${account.slice(2).padStart(64, '0')}` };
  const data = encodeFunctionData({ abi: multicall3Abi, functionName: 'aggregate3', args: [[call]] });
  // The demo's chain has no Multicall3. This code reads the balance that the inner call names.
  const offset = (data.indexOf(account.slice(2)) - 26) / 2;
  const code = `0x61${offset.toString(16).padStart(4, '0')}353100`;
  return ['eth_call', [{ to: MULTICALL, data }, 'latest', { [MULTICALL]: { code } }]];
}

/** @type {(wallet: Wallet, user: Caller) => Promise<{ from: string, hash: string }>} */
async function send({ chainId }, user, account = privateKeyToAccount(generatePrivateKey())) {
  const raw = await account.signTransaction({ chainId, nonce: 0, to: random(20), gas: 21_000n, gasPrice: 1n });
  await user.ask('eth_sendRawTransaction', [raw]);
  return { from: account.address, hash: keccak256(raw) };
}

/** @type {(request: (secret: string) => Request, user: Caller) => Promise<string[]>} */
async function plantByReading(request, user) {
  const secrets = Array.from({ length: PLANTED }, () => random(20));
  await Promise.all(secrets.map((secret) => user.ask(...request(secret))));
  return secrets;
}

/**
 * Sends guesses for some seconds. A guess counts as right if its answer comes in time and `isRight`.
 *
 * @type {(wallet: Wallet, secrets: string[], request: (guess: string) => Request, timeout: number,
 *   isRight: (result: unknown) => boolean) => Promise<string>}
 */
async function flood(wallet, secrets, request, timeout, isRight) {
  const found = new Set();
  const [begin, waves] = [performance.now(), await wallet.waves()];
  let sent = 0;
  while (performance.now() - begin < 1000 * seconds) {
    const caller = await wallet.newCaller();
    for (let i = 0; i < AT_ONCE; i++, sent++) {
      // Wrong guesses are new each time, as in a search of millions.
      const guess = secrets[randomInt(CANDIDATES)] ?? random(secrets[0].length / 2 - 1);
      caller.ask(...request(guess)).then(
        (result) => secrets.includes(guess) && isRight(result) && found.add(guess),
        () => {},
      );
    }
    await sleep(timeout);
    caller.leave();
  }
  const turns = (await wallet.waves()) - waves + Math.ceil((performance.now() - begin) / 1000);
  return `${found.size} of ${PLANTED} (${sent} sent, ${turns} waves and seconds)`;
}

/** @type {(wallet: Wallet) => Promise<Record<string, string>>} */
async function attack(wallet) {
  const user = await wallet.newCaller();
  /** @type {Record<string, (secret: string) => Request>} */
  const reads = {
    balances: (account) => ['eth_getBalance', [account, 'latest']],
    nonces: (account) => ['eth_getTransactionCount', [account, 'latest']],
    Multicalls: multicall,
    'crafted code': (account) => codeThatReads([account]),
  };
  /** @type {Record<string, string>} */
  const found = {};
  for (const [name, request] of Object.entries(reads)) {
    found[name] = await flood(wallet, await plantByReading(request, user), request, TIMEOUT_MILLIS, () => true);
  }
  const payments = [];
  while (payments.length < PLANTED) {
    payments.push(await send(wallet, user));
  }
  const [hashes, senders] = [payments.map(({ hash }) => hash), payments.map(({ from }) => from)];
  await Promise.all(senders.map((sender) => user.ask(...reads.balances(sender))));
  /** @type {(hash: string) => Request} */
  const byHash = (hash) => ['eth_getTransactionByHash', [hash]];
  /** @type {(sender: string) => Request} */
  const pendingNonce = (sender) => ['eth_getTransactionCount', [sender, 'pending']];
  found['hashes, abandoned'] = await flood(wallet, hashes, byHash, TIMEOUT_MILLIS, Boolean);
  found['hashes, awaited'] = await flood(wallet, hashes, byHash, 1000 * seconds, Boolean);
  found['pending nonces, awaited'] = await flood(wallet, senders, pendingNonce, 1000 * seconds, (one) => one !== '0x0');
  user.leave();
  return found;
}

/** @type {(wallet: Wallet, request: () => Request) => Promise<string>} */
async function payBeside(wallet, request) {
  const [hostile, user] = [await wallet.newCaller(), await wallet.newCaller()];
  const end = new AbortController();
  const keepOpen = async () => {
    while (!end.signal.aborted) {
      await hostile.ask(...request()).catch(() => sleep(1));
    }
  };
  void Promise.all(Array.from({ length: HOSTILE }, keepOpen));
  await sleep(1000);
  const [account, begin] = [privateKeyToAccount(generatePrivateKey()), performance.now()];
  const elapsed = () => `${((performance.now() - begin) / 1000).toFixed(1)} s`;
  await user.ask('eth_getBalance', [account.address, 'latest']);
  const balance = elapsed();
  await user.ask('eth_getTransactionCount', [account.address, 'pending']);
  await user.ask('eth_estimateGas', [{ from: account.address, to: random(20) }]);
  await send(wallet, user, account);
  end.abort();
  [hostile, user].forEach((caller) => caller.leave());
  return `a balance after ${balance}, and a payment after ${elapsed()}`;
}

const { values, positionals: parties } = parseArgs({
  allowPositionals: true,
  options: { gateway: { type: 'boolean' }, cover: { type: 'string' }, seconds: { type: 'string', default: '10' } },
});
const seconds = Number(values.seconds);
if (parties.length !== 2 || !(seconds > 0)) {
  console.error('Usage: node bench/guesses.mjs [--gateway] [--cover SECONDS] [--seconds 10] PARTY PARTY');
  process.exit(2);
}
const relay = await startRelay();
const coverSeconds = values.cover === undefined ? undefined : Number(values.cover);
for (const singleCaller of [false, true]) {
  const wallet = await (values.gateway ? startGateway : startProvider)({ parties, relay, coverSeconds, singleCaller });
  try {
    console.log(singleCaller ? 'With open gates, the caller found:' : 'With default settings, the caller found:');
    Object.entries(await attack(wallet)).forEach(([name, found]) => console.log(`  by ${name}: ${found}`));
    if (!singleCaller && coverSeconds === undefined) {
      const scan = () => codeThatReads(Array.from({ length: 200 }, () => random(20)));
      console.log(`Beside ${HOSTILE} calls that read 200 accounts each, ${await payBeside(wallet, scan)}.`);
      const receipt = await payBeside(wallet, () => ['eth_getTransactionReceipt', [random(32)]]);
      console.log(`Beside ${HOSTILE} requests for unknown receipts, ${receipt}.`);
    }
  } finally {
    await wallet.stop();
  }
}
process.exit(0);
