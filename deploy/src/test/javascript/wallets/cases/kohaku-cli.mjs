// Replays the requests of `kohaku balances`, as kohaku-cli's source has them at commit 5dbc206. No registry has the program.
import { createPublicClient, erc20Abi, getAbiItem, http } from 'viem';
import { mainnet } from 'viem/chains';
import { expect } from '../lib/context.mjs';
import { accountOf } from '../lib/util.mjs';
import { ABSENT, TOKENS } from '../lib/world.mjs';

/** @typedef {import('viem').PublicClient} Client */

const BATCH_CALLS = 100;
const SCAN_BLOCKS = 499n;
const ACCOUNTS = [0, 1, 2, 3, 4, 5, 6, 'owner', 'delegated', 'unused'].map((name) => accountOf(name).address);

/**
 * Returns a client with kohaku-cli's batches. It does not retry, so that no failure is hidden.
 *
 * @param {string} url
 * @param {number[]} [batches] gets the number of calls in each request
 * @returns {Client}
 */
function clientAt(url, batches = []) {
  const transport = http(url, {
    batch: { batchSize: BATCH_CALLS, wait: 10 },
    timeout: 180_000,
    retryCount: 0,
    fetchFn: (input, init) => (batches.push(JSON.parse(init.body).length), fetch(input, init)),
  });
  return createPublicClient({ chain: mainnet, transport, cacheTime: 0 });
}

/**
 * Checks whether the next address was used, describes the tokens, and then asks for all balances at once.
 *
 * @param {Client} client
 */
async function balances(client) {
  const read = (address, functionName, ...args) => client.readContract({ address, abi: erc20Abi, functionName, args });
  const chainId = await client.getChainId();
  const next = { address: ABSENT };
  const use = await Promise.all([client.getTransactionCount(next), client.getBalance(next), client.getCode(next)]);
  const tokens = await Promise.all(TOKENS.flatMap((token) => [read(token, 'decimals'), read(token, 'symbol')]));
  const held = await Promise.all(
    ACCOUNTS.flatMap((address) => [
      client.getBalance({ address }),
      ...TOKENS.map((token) => read(token, 'balanceOf', address)),
    ]),
  );
  return { chainId, use, tokens, held };
}

/**
 * Scans one contract's logs by an event and its first argument. A token stands in for the stealth announcer.
 *
 * @param {Client} client
 */
async function scan(client) {
  const event = getAbiItem({ abi: erc20Abi, name: 'Transfer' });
  const filter = { address: TOKENS[0], event, args: { from: accountOf('owner').address } };
  const latest = await client.getBlockNumber();
  const found = [];
  for (let fromBlock = 0n; fromBlock <= latest; fromBlock += SCAN_BLOCKS) {
    const end = fromBlock + SCAN_BLOCKS - 1n;
    found.push(...(await client.getLogs({ ...filter, fromBlock, toBlock: end < latest ? end : latest })));
  }
  return found;
}

export const alone = {
  async 'kohaku-cli-balances'(c) {
    const right = await balances(clientAt(c.node));
    for (const publicContracts of ['none', TOKENS]) {
      const { url } = await c.another({ publicContracts });
      await c.settled(url);
      const batches = [];
      expect('balances', await balances(clientAt(url, batches)), right);
      expect('batches', batches, [1, 3, 40, BATCH_CALLS, BATCH_CALLS, 10]);
    }
  },
  async 'kohaku-cli-stealth-scan'(c) {
    // The test chain may be shorter than the default of 256 blocks, which a scan on mainnet exceeds.
    const searchBlocks = 64;
    const plain = await c.another({ searchBlocks });
    await c.settled(plain.url);
    const refusal = await scan(clientAt(plain.url)).catch((error) => error.details);
    expect(`the advice in "${refusal}"`, /--public-logs|publicLogs/.test(refusal), true);

    const { url } = await c.another({ searchBlocks, upstream: c.node, publicLogs: [`${TOKENS[0]}@1`] });
    await c.settled(url);
    const logs = await scan(clientAt(url));
    expect('there are logs', logs.length > 0, true);
    expect('logs', logs, await scan(clientAt(c.node)));
  },
};
