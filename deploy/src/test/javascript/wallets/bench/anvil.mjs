// Starts the anvil on which the benchmark's contracts are deployed. It ends with this process.
import { spawn } from 'node:child_process';
import { createServer } from 'node:http';
import { concat, createWalletClient, encodeFunctionData, http, publicActions, toHex } from 'viem';
import { accountOf, foundry, listen, rpc, until } from '../lib/util.mjs';
import { addressOf, balanceSlot, built, chainAt, PAYEE, word } from '../lib/world.mjs';

/** @typedef {import('viem').Address} Address */
/** @typedef {{ abi: import('viem').Abi, bytecode: import('viem').Hex }} Artifact */
/** @typedef {{ from?: Address, to: Address, data: string, value?: string }} Call */

export const owner = accountOf('owner');

const free = await listen(createServer());
await free.stop();
export const { url } = free;
const anvil = spawn(
  foundry('anvil'),
  [
    '--host=127.0.0.1',
    `--port=${new URL(url).port}`,
    '--chain-id=1',
    '--accounts=0',
    '--prune-history',
    '--hardfork=shanghai',
    '--timestamp=1700000000',
  ],
  { stdio: 'ignore' },
);
process.on('exit', () => anvil.kill());
await until('anvil', () => rpc(url, 'eth_chainId'));
const node = createWalletClient({
  account: owner,
  chain: chainAt(url),
  transport: http(url),
  pollingInterval: 20,
}).extend(publicActions);

/**
 * Returns a token with code of its own, which the owner and the payee hold.
 *
 * @param {number} i
 */
export async function token(i) {
  const address = addressOf(`quoted token ${i}`);
  await rpc(url, 'anvil_setCode', address, concat([built.token.runtime, toHex(i, { size: 1 })]));
  for (const holder of [owner.address, PAYEE]) {
    await rpc(url, 'anvil_setStorageAt', address, balanceSlot(holder), word(10n ** 27n));
  }
  return address;
}

/**
 * Returns the contract that the transaction has created, if any.
 *
 * @param {Promise<string>} sending
 */
async function mined(sending) {
  const receipt = await node.waitForTransactionReceipt({ hash: await sending });
  if (receipt.status !== 'success') throw new Error('a transaction of the set-up failed');
  return receipt.contractAddress;
}

const GAS = { gas: 12_000_000n, gasPrice: 2_000_000_000n };

/** @type {(contract: Artifact, ...args: unknown[]) => Promise<Address>} */
export const deploy = ({ abi, bytecode }, ...args) => mined(node.deployContract({ abi, bytecode, args, ...GAS }));

/** @type {(to: Address, contract: Artifact, name: string, ...args: unknown[]) => Call} */
export const callOf = (to, { abi }, functionName, ...args) => ({
  to,
  data: encodeFunctionData({ abi, functionName, args }),
});

/** @type {(call: Call, value?: bigint) => Promise<unknown>} */
export const send = (call, value) => mined(node.sendTransaction({ ...call, value, ...GAS }));

/** @type {(...call: Parameters<typeof callOf>) => Promise<unknown>} */
export const write = (...call) => send(callOf(...call));

/** @type {(...call: Parameters<typeof callOf>) => Promise<any>} */
export const read = (address, { abi }, functionName, ...args) =>
  node.readContract({ address, abi, functionName, args });
