import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrowserProvider } from 'ethers';
import { custom, decodeErrorResult, decodeFunctionResult, encodeFunctionResult, type Hex, multicall3Abi } from 'viem';
import { resultWithoutLookups } from '../src/wallet/evm/offchain-lookup.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { callOnEmptyChain } from './empty-chain.js';
import { checkLookups, ECHO, ECHO_CODE } from './offchain-lookup.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';
import { slowTest } from './slow.js';

const RANDOM = Random.printed();
const echo = { balance: 10n ** 19n, nonce: 1, code: ECHO_CODE, slots: new Map() };
const both = new TwoParties(new FakeState(RANDOM, undefined, [[ECHO.slice(2), echo]]));
const AGGREGATE = { abi: multicall3Abi, functionName: 'aggregate3' } as const;

for (const ccipRead of [undefined, true]) {
  slowTest(
    `viem and ethers ${ccipRead ? 'fetch' : 'do not fetch'} a contract's URL with ccipRead ${ccipRead}`,
    async () => {
      const ethereum = await both.provider({ chainId: 1, publicContracts: 'none', roundPause: 1, ccipRead });

      await checkLookups(custom(ethereum), new BrowserProvider(ethereum), ccipRead === true);
    },
  );
}

test('other reverts keep their data, and a contract that catches a lookup sees it whole', async () => {
  const overrides = { [ECHO]: { code: `0x${ECHO_CODE}` } };
  // Calls the echo with the selector, and returns the first word of its revert.
  const catching = `0x63556f183060e01b5f526020602060205f73${ECHO.slice(2)}5afa60206020f3`;

  await assert.rejects(callOnEmptyChain('osaka', { to: ECHO, data: '0x556f1830' }, overrides), {
    code: 3,
    data: undefined,
  });
  await assert.rejects(callOnEmptyChain('osaka', { to: ECHO, data: '0x00556f1830' }, overrides), {
    data: '0x00556f1830',
  });
  assert.equal(await callOnEmptyChain('osaka', { data: catching }, overrides), word(0x556f1830n << 224n));
});

test("of a Multicall's results, only the failures that ask for a lookup change", () => {
  for (let round = 0; round < 50; round++) {
    const results = Array.from({ length: 1 + RANDOM.below(5) }, () => ({
      success: RANDOM.below(2) === 0,
      returnData: `0x${RANDOM.below(2) === 0 ? '556f1830' : ''}${RANDOM.hex(RANDOM.below(70))}` as Hex,
    }));
    const given = resultWithoutLookups('eth_call', encodeFunctionResult({ ...AGGREGATE, result: results })) as Hex;

    const decoded = decodeFunctionResult({ ...AGGREGATE, data: given });
    assert.equal(decoded.length, results.length);
    decoded.forEach(({ success, returnData }, i) => {
      if (results[i].success || !results[i].returnData.startsWith('0x556f1830')) {
        assert.deepEqual({ success, returnData }, results[i]);
      } else {
        assert.match(`${success} ${String(decodeErrorResult({ data: returnData }).args)}`, /^false .*'ccipRead'\.$/);
      }
    });
  }
});

test("what only resembles a Multicall's results is left as it is", () => {
  const real = encodeFunctionResult({ ...AGGREGATE, result: [{ success: false, returnData: '0x556f1830' }] });
  const huge = 'f'.repeat(64);
  const changed = [0, 1, 2, 3, 4, 5].map((i) => real.slice(0, 2 + 64 * i) + huge + real.slice(66 + 64 * i));

  for (const other of ['0x556f1830', real.slice(0, -2), `${real}00`, ...changed]) {
    assert.equal(resultWithoutLookups('eth_call', other), other);
  }
});
