// web3.py with its defaults, among them binary frames on a WebSocket.
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { getAddress } from 'viem';
import { expect } from '../lib/context.mjs';
import { accountOf, hex, rpc, show } from '../lib/util.mjs';
import { built, PAYEE, TOKENS } from '../lib/world.mjs';

const INSTALLER = fileURLToPath(new URL('../../../../../../.ci/web3py.sh', import.meta.url));
const SCRIPT = fileURLToPath(new URL('../../../python/wallet.py', import.meta.url));
const run = promisify(execFile);

/** @type {Promise<{ stdout: string }> | undefined} */
let installed;

/**
 * Returns what wallet.py prints.
 *
 * @param {'read' | 'send' | 'subscribe'} action
 * @param {string} url
 */
async function web3py(c, action, url, given = {}) {
  const python = (await (installed ??= run('sh', [INSTALLER]))).stdout.trim();
  const input = show({ token: getAddress(TOKENS[0]), abi: built.token.abi, ...given });
  // An empty environment names no proxy.
  const running = run(python, [SCRIPT, action, url, input], { env: {} });
  c.atEnd(() => running.child.kill());
  const { stdout } = await running.catch((cause) => {
    throw new Error(`web3.py has failed: ${cause.stderr.slice(-2000)}`, { cause });
  });
  return JSON.parse(stdout);
}

export const reads = {
  async 'web3py-open-wallet'(c) {
    const given = { holder: accountOf(1).address };
    const seen = await web3py(c, 'read', c.url, given);
    expect('reason', seen.reason, 'execution reverted: ERC20: transfer amount exceeds balance');
    expect('answers', seen, await web3py(c, 'read', c.node, given));
  },
};

export const journeys = {
  async 'web3py-send-tokens'(c) {
    const { key } = await c.user();
    expect('outcome', await web3py(c, 'send', c.url, { key, payee: PAYEE }), { status: 1, values: [7] });
  },
  async 'web3py-new-heads-ws'(c) {
    const { head, unsubscribed } = await web3py(c, 'subscribe', c.ws);
    expect('hash', head.hash, (await rpc(c.node, 'eth_getBlockByNumber', hex(head.number), false)).hash);
    expect('unsubscribed', unsubscribed, true);
  },
};
