import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import type { TestContext } from 'node:test';
import type { Block } from '../../src/index.js';

export const CONSENSUS = resolve('../../deploy/src/test/javascript');
const isInstalled = existsSync(`${CONSENSUS}/node_modules`);

/** Why tests that need a consensus client are skipped, if they are. */
export const skip =
  !isInstalled && !process.env.CI && 'run npm ci --ignore-scripts --prefix deploy/src/test/javascript first';

/**
 * Starts a consensus client that has signed this block, and an execution client that knows it, until the test ends.
 *
 * @param hasGloas whether the chain forks as mainnet does, which Helios cannot follow
 */
export async function consensusOn(
  t: TestContext,
  block: Block,
  hasGloas = false,
): Promise<{ executionRpc: string; consensusRpc: string; checkpoint: string }> {
  const { startConsensus } = await import(`${CONSENSUS}/consensus/server.mjs`);
  const { MAINNET } = await import(`${CONSENSUS}/consensus/config.mjs`);
  const executionRpc = await nodeWith(t, block);
  const { url, checkpoint, stop } = await startConsensus(executionRpc, hasGloas ? { config: MAINNET } : {});
  t.after(() => stop());
  return { executionRpc, consensusRpc: url, checkpoint };
}

/** Returns the URL of an execution client that knows one block, from which the consensus is made. */
async function nodeWith(t: TestContext, { number, hash, stateRoot }: Block): Promise<string> {
  const zeros = (bytes: number) => `0x${'00'.repeat(bytes)}`;
  const result = {
    number: `0x${number.toString(16)}`,
    hash,
    stateRoot,
    parentHash: zeros(32),
    miner: zeros(20),
    receiptsRoot: zeros(32),
    logsBloom: zeros(256),
    gasLimit: '0x1c9c380',
    gasUsed: '0x0',
    extraData: '0x',
    baseFeePerGas: '0x7',
  };
  const server = createServer((_, response) => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ jsonrpc: '2.0', id: 1, result }));
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
