// Records what this version's gateway keeps in its folder and its provider in `notes`, and what both answer from that.
// Every later version replays the record. WalletsIT starts this; CONTRIBUTING.md says when.
//
//   node record-release.mjs STACK.json FILE
import './lib/loopback.mjs';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startConsensus } from '../consensus/server.mjs';
import { payment } from './cases/history.mjs';
import { Chain } from './lib/chain.mjs';
import { context } from './lib/context.mjs';
import { ENDPOINTS } from './lib/endpoints.mjs';
import { accountOf, rpc, sleep, until } from './lib/util.mjs';
import { fill, TOKENS } from './lib/world.mjs';

/** The number of blocks after which a transaction's outcome is settled. */
const SETTLING_BLOCKS = 65;

const [stackFile, file] = process.argv.slice(2);
const stack = JSON.parse(readFileSync(stackFile, 'utf8'));
stack.chain = new Chain(stack.node, stack.fork);
stack.world ??= await fill(stack.chain);

/** Restarts the wallet with the called token on its list of public contracts, so that it also stores that code as public. */
async function readPublicContract(kind, stopped, call) {
  const endpoint = await stopped.again({ publicContracts: [call.to] });
  await context(stack, kind, endpoint).settled();
  await rpc(endpoint.url, 'eth_call', call, 'latest');
  await sleep(2000);
  await endpoint.stop();
}

/** Reads code, makes a call, and sends one transaction that is mined and one that stays pending. */
async function use(kind, endpoint) {
  const c = context(stack, kind, endpoint);
  const user = await c.user();
  const call = c.tokenCall('balanceOf', accountOf(0).address);
  await c.settled();
  const code = await rpc(c.url, 'eth_getCode', TOKENS[0], 'latest');
  await rpc(c.url, 'eth_call', call, 'latest');
  const { transactionHash } = await c.mineWith(await rpc(c.url, 'eth_sendRawTransaction', await payment(c, user)));
  for (let i = 0; i < SETTLING_BLOCKS; i++) await c.mine();
  const receipt = await rpc(c.url, 'eth_getTransactionReceipt', transactionHash);
  const hash = await rpc(c.url, 'eth_sendRawTransaction', await payment(c, user, 1));
  const pending = await rpc(c.url, 'eth_getTransactionByHash', hash);
  const head = await stack.chain.head();
  await sleep(2000);
  await endpoint.stop();
  await readPublicContract(kind, endpoint, call);
  await stack.chain.mineWith(hash);
  return { head, call, code, receipt, pending };
}

function filesIn(folder) {
  const isKept = (name) =>
    /^(private|code|public-code|checkpoints)/.test(name) && statSync(join(folder, name)).isFile();
  const names = readdirSync(folder, { recursive: true }).filter(isKept);
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'latin1')]));
}

/** Whether the checkpoint among these stored texts has today's committee. In the first minutes of a period, none has. */
function isCurrent(texts, { follower }) {
  const { schedule } = follower.chain;
  const slot = Number(/"slot":(\d+)/.exec(texts.join())?.[1]);
  return schedule.periodOf(slot) === schedule.periodOf(follower.head.slot);
}

/** Returns a signed head with a new block, which a wallet must verify with its stored committee alone. */
async function signedHead({ url }) {
  await stack.chain.mine();
  const { hash: blockHash } = await rpc(stack.node, 'eth_getBlockByNumber', 'latest', false);
  return until('a signed head', async () => {
    const update = await (await fetch(`${url}/eth/v1/beacon/light_client/optimistic_update`)).json();
    return update.data.attested_header.execution.block_hash === blockHash && { time: Date.now(), update, blockHash };
  });
}

const notes = new Map();
const provider = await use('provider', await ENDPOINTS.provider(stack, {}, notes));

const first = await ENDPOINTS.gateway(stack, { flags: ['--secret-url'] });
const gateway = await use('gateway', first);

// Both also store a checkpoint with its committee. The provider's other notes must stay as its user left them, so it
// gets new ones.
const server = await startConsensus(stack.node);
const consensus = { url: server.url, checkpoint: server.checkpoint };
const checkpointNotes = new Map();
for (const [wallet, stored] of [
  [await first.again({ flags: [], consensus }), () => Object.values(filesIn(first.folder))],
  [await ENDPOINTS.provider(stack, { consensus }, checkpointNotes), () => [...checkpointNotes.values()]],
]) {
  await until('the light client', () => rpc(wallet.url, 'eth_blockNumber'));
  await until("today's committee", () => isCurrent(stored(), server));
  await wallet.stop();
}

const record = {
  about: 'Made by record-release.mjs. Each character of a file is one byte.',
  gateway: { ...gateway, url: first.url, files: filesIn(first.folder) },
  provider: { ...provider, notes: Object.fromEntries([...checkpointNotes, ...notes]) },
  signedHead: await signedHead(server),
};
writeFileSync(file, `${JSON.stringify(record, null, 1)}\n`);
process.exit(0);
