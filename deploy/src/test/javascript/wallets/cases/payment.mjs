// Pays as "Sending" in docs/gateway.md says, with that text's own script and command.
import { exec } from 'node:child_process';
import { mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { formatEther, parseEther } from 'viem';
import { expect } from '../lib/context.mjs';
import { recipeOf } from '../lib/manual.mjs';
import { rpc } from '../lib/util.mjs';
import { addressOf } from '../lib/world.mjs';

const PACKAGES = new URL('../../node_modules', import.meta.url);
const GUARD = new URL('../lib/strict-loopback.mjs', import.meta.url);

export const journeys = {
  async 'gateway-payment-of-the-manual'(c) {
    const { code, commands } = recipeOf('gateway.md', 'Sending');
    const user = await c.user();
    const payee = addressOf(`payee of ${user.address}`);
    const balanceOf = async (address) => BigInt(await rpc(c.node, 'eth_getBalance', address, 'latest'));
    const before = await balanceOf(user.address);
    const relay = await c.proxy();
    const { url } = await c.another({ relay: relay.url });
    const cwd = mkdtempSync(join(c.stack.folder, 'payment-'));
    symlinkSync(PACKAGES, join(cwd, 'node_modules'));
    writeFileSync(join(cwd, 'pay.mjs'), code);
    writeFileSync(join(cwd, 'key.txt'), `${user.key}\n`);

    const command = commands[0].replace('http://127.0.0.1:8545', url).replace('PAYEE', payee);
    const env = { PATH: process.env.PATH, NODE_OPTIONS: `--import=${GUARD.href}` };
    expect(`the gateway in "${command}"`, command.includes(url), true);
    const { stdout } = await promisify(exec)(command, { cwd, env });

    const [hash] = /0x\w{64}/.exec(stdout) ?? [];
    const { blockNumber } = await rpc(c.node, 'eth_getTransactionReceipt', hash);
    const lines = [`Balance: ${formatEther(before)} ETH`, `Sent: ${hash}`, `Block ${Number(blockNumber)}: success`];
    expect('printed', stdout.trim().split('\n'), lines);
    expect("the payee's balance", await balanceOf(payee), parseEther('0.01'));
    const asked = new Set(relay.asked.map((request) => JSON.parse(request)[0]));
    expect('what the relay was asked', asked, new Set(['eth_chainId', 'eth_sendRawTransaction']));
  },
};
