// Runs wallets' libraries against the gateway and the provider, and compares with geth. WalletsIT starts this.
//
//   node run.mjs STACK.json [--short] [--only=gateway|provider] [NAME...]    NAME: how the names of cases begin
//
// A file of cases exports up to three groups. `reads` run side by side on a chain that stands still; `journeys` run side
// by side while blocks come; `alone` have the chain to themselves. Names that begin with "gateway" or "provider" are for that alone.
import { refused } from './lib/loopback.mjs';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { Chain } from './lib/chain.mjs';
import { context } from './lib/context.mjs';
import { ENDPOINTS } from './lib/endpoints.mjs';
import { rpc, until, within } from './lib/util.mjs';
import { fill } from './lib/world.mjs';

/** One case of each kind. */
const SHORT = {
  gateway: `state-accounts call-reverts call-override-storage estimate-swap access-list fees-and-blocks logs-in-range
    random-calls viem-send-all-tokens ethers-wait-ws web3-send-ether cast-send-legacy metamask-send-ether own-pending
    reorg upstream-forges gateway-helios carried-values lists-falsified traffic-is-alike portfolio-follows-upgrades
    simulate-approval-and-swap cover-hides-a-busy-wallet cover-refuses-bad-settings`.split(/\s+/),
  provider:
    `state-accounts call-reverts estimate-swap fees-and-blocks viem-send-all-tokens own-pending reorg upstream-forges
    carried-values lists-falsified traffic-is-alike fees-of-many-blocks upstream-limits-its-rate portfolio-follows-upgrades
    simulate-approval-and-swap cover-hides-a-busy-wallet cover-refuses-bad-settings`.split(/\s+/),
};
const AT_ONCE = { reads: 8, journeys: 5, alone: 1 };
const BLOCK_MILLIS = 2000;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { short: { type: 'boolean' }, only: { type: 'string' } },
});
const [file, ...names] = positionals;
const stack = JSON.parse(readFileSync(file, 'utf8'));
const chain = new Chain(stack.node, stack.fork);
stack.world ??= await fill(chain);
writeFileSync(file, JSON.stringify(stack));
Object.assign(stack, { chain, isShort: options.short });

const files = await Promise.all(
  readdirSync(new URL('cases', import.meta.url)).map((name) => import(`./cases/${name}`)),
);
const brief = (error) =>
  [error?.shortMessage ?? error?.message ?? error, error?.details ?? error?.error?.message]
    .filter(Boolean)
    .join(' | ')
    .replace(/\s+/g, ' ')
    .slice(0, 2500);
// Libraries let errors escape from their own timers. A case that depends on one fails by itself.
process.on('unhandledRejection', (error) => console.log(`escaped: ${brief(error)}`));

function casesOf(group, kind) {
  return files
    .flatMap((one) => Object.entries(one[group] ?? {}))
    .filter(([name]) => !name.startsWith(kind === 'gateway' ? 'provider' : 'gateway'))
    .filter(([name]) => !options.short || SHORT[kind].includes(name))
    .filter(([name]) => names.length === 0 || names.some((wanted) => name.startsWith(wanted)));
}

const count = { passed: 0, failed: 0 };

async function run(kind, endpoint, [name, body]) {
  const c = context(stack, kind, endpoint);
  const begin = Date.now();
  const problem = await within(900, 'the case', body(c)).then(() => undefined, brief);
  for (const ending of c.endings.reverse())
    await Promise.resolve()
      .then(ending)
      .catch(() => {});
  count[problem ? 'failed' : 'passed']++;
  const seconds = ((Date.now() - begin) / 1000).toFixed(1);
  console.log(`${problem ? 'FAIL' : 'pass'} ${kind} ${name} (${seconds} s)${problem ? `: ${problem}` : ''}`);
}

const endpoints = [];
for (const kind of options.only ? [options.only] : Object.keys(ENDPOINTS)) {
  endpoints.push({ kind, endpoint: await ENDPOINTS[kind](stack, {}) });
}
chain.followed = (number) =>
  until('the parties', async () => Number(await rpc(endpoints[0].endpoint.url, 'eth_blockNumber')) >= number);
// Group by group, so that the blocks of the set-up are still among those that the parties give when they are read.
for (const [group, atOnce] of Object.entries(AT_ONCE)) {
  for (const { kind, endpoint } of endpoints) {
    const waiting = casesOf(group, kind);
    const work = async () => {
      while (waiting.length > 0) {
        const next = waiting.shift();
        if (group !== 'journeys') await context(stack, kind, endpoint).settled();
        await run(kind, endpoint, next);
      }
    };
    const stop = group === 'journeys' && waiting.length > 0 ? chain.tick(BLOCK_MILLIS) : undefined;
    await Promise.all(Array.from({ length: atOnce }, work));
    await stop?.();
  }
}
await Promise.all(endpoints.map(({ endpoint }) => endpoint.stop()));
if (refused.length > 0) {
  count.failed++;
  console.log(`FAIL a library has tried to reach ${[...new Set(refused)].join(', ')}`);
}
console.log(`${count.passed} passed, ${count.failed} failed`);
process.exit(count.failed > 0 ? 1 : 0);
