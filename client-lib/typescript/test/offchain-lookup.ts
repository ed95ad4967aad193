// Real libraries at their defaults call a contract that asks for an off-chain lookup. The provider's test imports this
// file. The gateway's test bundles and runs it, with a gateway's URL and whether that allows such lookups.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type AbstractProvider, JsonRpcProvider } from 'ethers';
import { createPublicClient, encodeErrorResult, type Hex, http, offchainLookupAbiItem, type Transport } from 'viem';
import { mainnet } from 'viem/chains';

/** The chain must have {@link ECHO_CODE} here, and some ether. */
export const ECHO: Hex = `0x${'ec'.repeat(20)}`;
/** Reverts with its call data. */
export const ECHO_CODE = '365f5f37365ffd';
const NAMES_OPTION = /off-chain lookup.*--ccip-read.*'ccipRead'/s;

export async function checkLookups(transport: Transport, ethers: AbstractProvider, areAllowed: boolean): Promise<void> {
  let requests = 0;
  const server = createServer((_, reply) => {
    requests++;
    reply.writeHead(404, { connection: 'close' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/{sender}/{data}`;
  const data = encodeErrorResult({ abi: [offchainLookupAbiItem], args: [ECHO, [url], '0xa11ce0', '0x12345678', '0x'] });
  const call = { to: ECHO, data };
  const viem = createPublicClient({ chain: mainnet, transport });
  const batching = createPublicClient({ chain: mainnet, transport, batch: { multicall: { deployless: true } } });
  const followers = [() => viem.call(call), () => ethers.call({ ...call, enableCcipRead: true })];
  try {
    for (const follow of followers) {
      const error = await follow().then(
        () => assert.fail('The call has succeeded.'),
        (failure) => failure,
      );
      assert.equal(requests, Number(areAllowed));
      assert.equal(NAMES_OPTION.test(error.info?.error?.message ?? error.message), !areAllowed, error.message);
      requests = 0;
    }
    const identity = { to: `0x${'04'.padStart(40, '0')}`, data: '0x556f1830' } as const;
    const [before, lookup, after]: any[] = await Promise.allSettled([identity, call, identity].map(batching.call));
    assert.equal(requests, Number(areAllowed));
    assert.deepEqual(before, { status: 'fulfilled', value: { data: identity.data } });
    assert.deepEqual([lookup.status, after], ['rejected', before]);

    for (const [method, first] of [
      ['eth_estimateGas', call],
      ['eth_fillTransaction', { ...call, from: ECHO, gasPrice: '0x174876e800' }],
      ['eth_simulateV1', { blockStateCalls: [{ calls: [call] }] }],
    ]) {
      const answer = await viem.request({ method, params: [first] } as any).catch((error) => error.walk());
      const text = JSON.stringify(answer) + answer.message;
      assert.deepEqual([text.includes(data), NAMES_OPTION.test(text)], [areAllowed, !areAllowed], text);
    }
  } finally {
    server.close();
    ethers.destroy();
  }
}

export function checkGateway(url: string, areAllowed: boolean): Promise<void> {
  return checkLookups(http(url), new JsonRpcProvider(url), areAllowed);
}
