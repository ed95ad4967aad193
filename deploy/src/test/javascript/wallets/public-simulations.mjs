// Runs the cases for eth_simulateV1 of ethereum/execution-apis in the EVM that gateway and provider share.
//
//   node public-simulations.mjs SET SCRATCH_FOLDER
//
// ExecutionApisIT starts this, and describes the folder SET.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pad, toHex } from 'viem';
import { bundle } from './lib/bundle.mjs';
import { hex } from './lib/util.mjs';

const [set, folder] = process.argv.slice(2);
const { Evm, readHeader, RLP, accountOf, isCode, slotOf } = await bundle(
  { folder },
  'evm',
  `export { RLP } from '@ethereumjs/rlp';
  export * from './view/block-header.js';
  export * from './wallet/evm/evm.js';
  export * from './wallet/state/leaf.js';`,
);

/** @type {(name: string) => any} */
const jsonOf = (name) => JSON.parse(readFileSync(join(set, name), 'utf8'));
const { config } = jsonOf('genesis.json');
const accounts = new Map(Object.entries(jsonOf('headstate.json').accounts).map(([at, one]) => [at.toLowerCase(), one]));

/** The chain's headers, newest first. */
const headers = [];
for (let rest = readFileSync(join(set, 'chain.rlp')); rest.length > 0;) {
  const { data, remainder } = RLP.decode(rest, true);
  headers.unshift(readHeader(toHex(RLP.encode(data[0]))));
  rest = remainder;
}

/** @param {string} leaf */
function valueAtHead(leaf) {
  const account = accounts.get(accountOf(leaf));
  if (isCode(leaf)) return account?.code ?? '0x';
  if (slotOf(leaf)) return pad(`0x${account?.storage?.[slotOf(leaf)] ?? '00'}`);
  if (!account) return null;
  const { nonce, balance, root, codeHash } = account;
  return { nonce: hex(nonce), balance: hex(balance), storageHash: root, codeHash };
}

/**
 * Returns what parties would have stated of the chain at this block. No case names one from Prague to Osaka.
 *
 * @param {{ timestamp: number }} header
 */
function statedAt({ timestamp }) {
  const name = timestamp < config.bpo2Time ? 'bpo1' : 'bpo2';
  return {
    statedFork: { name, since: config[`${name}Time`], until: Infinity },
    blobs: Object.fromEntries(Object.entries(config.blobSchedule[name]).map(([key, value]) => [key, hex(value)])),
  };
}

/**
 * @param {unknown[]} params
 * @param {number} depth how far the named block is below the head
 * @param {string} [fork] the rules, if not the block's own
 */
function simulate(params, depth, fork) {
  const ancestors = headers.slice(depth).map(({ parentHash }) => parentHash);
  const block = { header: headers[depth], ancestors, ...statedAt(headers[depth]) };
  const read = async (leaves) => {
    assert.equal(depth, 0, 'the set has only the state at its head');
    return Object.fromEntries(leaves.map((leaf) => [leaf, valueAtHead(leaf)]));
  };
  const evm = new Evm({ chainId: config.chainId, fork });
  return evm.answer('eth_simulateV1', params, block, { first: {}, read, done() {} });
}

/**
 * Returns the set's blocks with the stand-ins of docs/protocol/wallet-traffic.md: a state root of zero, and our hash wherever a
 * simulated block's hash occurs.
 *
 * @param {{ hash: string }[]} blocks
 * @param {{ hash: string }[]} ours
 */
function withStandIns(blocks, ours) {
  assert.equal(ours.length, blocks.length);
  const text = JSON.stringify(blocks.map((block) => ({ ...block, stateRoot: pad('0x00') })));
  return JSON.parse(blocks.reduce((all, { hash }, i) => all.replaceAll(hash.slice(2), ours[i].hash.slice(2)), text));
}

/** The cases in which we differ on purpose, with our error. */
const REFUSED = {
  'empty-with-block-num-set-firstblock': /no fork from London/,
  // geth refuses this too (EIP-2681); the one that recorded the set did not.
  'overflow-nonce': /nonce has max value/,
};

/** In this case the set counts reverted logs, which geth no longer does. */
const WITH_REVERTED_LOGS = 'use-as-many-features-as-possible';

/** In these the set lets a validated call exceed Osaka's cap (EIP-7825), which geth 1.17.12 no longer does. Prague has none. */
const WITHOUT_GAS_CAP = [
  'blobs',
  'check-that-nonce-increases',
  'fee-recipient-receiving-funds',
  'simple-validation-fulltx',
];

/** @param {{ calls: { logs: { logIndex: string }[] }[] }} block */
function renumberLogs({ calls }) {
  calls.flatMap(({ logs }) => logs).forEach((log, i) => (log.logIndex = hex(i)));
}

for (const file of readdirSync(join(set, 'eth_simulateV1'))) {
  const name = file.replace(/^ethSimulate-|\.io$/g, '');
  const lines = readFileSync(join(set, 'eth_simulateV1', file), 'utf8').match(/(?<=^(>>|<<) ).*/gm);
  const [{ params }, { result, error }] = lines.map((line) => JSON.parse(line));
  const depth = params[1] === 'latest' ? 0 : headers[0].number - Number(params[1]);
  // A future block is refused before the EVM is asked. The wallet case simulate-future-block compares that with geth.
  if (depth < 0) continue;
  await test(name, async () => {
    const simulation = simulate(params, depth, WITHOUT_GAS_CAP.includes(name) ? 'prague' : undefined);
    if (error || name in REFUSED) {
      await assert.rejects(simulation, REFUSED[name] ?? { code: error.code });
    } else {
      const ours = JSON.parse(JSON.stringify(await simulation));
      if (name === WITH_REVERTED_LOGS) result.forEach(renumberLogs);
      assert.deepEqual(ours, withStandIns(result, ours));
    }
  });
}
