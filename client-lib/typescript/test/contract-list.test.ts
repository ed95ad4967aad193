import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getAddress } from 'ethers';
import { contractListOf, MAINNET_CONTRACTS, type PublicContracts } from '../src/wallet/contracts/contract-list.js';
import { requireValid } from '../src/wallet/settings.js';
import { vectors } from './vectors.js';

interface Vector {
  readonly name: string;
  readonly chainId?: number;
  readonly lists: string[];
  readonly addresses?: string[];
  readonly error?: string;
}

const [ONE, TWO] = ['a1', 'b2'].map((byte) => `0x${byte.repeat(20)}`);

function numbered(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `0x${(i + 1).toString(16).padStart(40, '0')}`);
}

function assertRefused(setting: unknown, words: string, chainId = 1): void {
  assert.throws(
    () => contractListOf(setting as PublicContracts, chainId),
    (error: Error & { reason?: string }) => {
      assert.equal(error.reason, 'REQUEST_INVALID');
      assert.ok(error.message.includes(words), error.message);
      assert.doesNotMatch(error.message, /b86991|175474|ababab/);
      return true;
    },
  );
}

for (const { name, chainId = 1, lists, addresses, error } of vectors('wallet/contract-lists.json').cases as Vector[]) {
  test(name, () => {
    const asTexts = lists.map((list) => (typeof list === 'string' ? list : JSON.stringify(list)));
    for (const setting of [lists, asTexts]) {
      if (error === undefined) {
        assert.deepEqual(contractListOf(setting.length === 0 ? undefined : setting, chainId), addresses);
      } else {
        assertRefused(setting, error, chainId);
      }
    }
  });
}

test('the default list has distinct addresses with checksums, unless a list replaces it', () => {
  assert.deepEqual(
    MAINNET_CONTRACTS.map((address) => getAddress(address)),
    MAINNET_CONTRACTS,
  );
  const usual = contractListOf(undefined, 1);
  assert.deepEqual(usual, MAINNET_CONTRACTS.map((address) => address.toLowerCase()).sort());
  assert.ok(usual.length >= 150 && usual.length <= 300);
  assert.deepEqual(contractListOf('default', 1), usual);
  assert.deepEqual(contractListOf(ONE, 1), [ONE]);
  assert.deepEqual(contractListOf([ONE, 'default'], 1), [...usual, ONE].sort());
});

test('addresses, tokens and lists stand side by side', () => {
  const tokens = [
    { chainId: 1n, address: TWO },
    { chainId: 10n, address: numbered(1)[0] },
  ];
  assert.deepEqual(contractListOf([...tokens, ONE], 1), [ONE, TWO]);
  assert.deepEqual(contractListOf([{ tokens }, [ONE]], 1), [ONE, TWO]);
  assert.deepEqual(contractListOf({ tokens }, 1), [TWO]);
  assert.deepEqual(contractListOf([], 1), []);
  assertRefused(tokens, 'publicContracts: has no contract on chain 5', 5);
  assertRefused([ONE, TWO.slice(0, -1)], 'publicContracts[1], line 1: has an invalid address');
});

test('what is no list is refused with the settings', () => {
  for (const wrong of [null, false, 1, Promise.resolve(ONE), new Uint8Array(4), new URL('https://tokens.example')]) {
    assertRefused(wrong, "must be 'none', 'default', a list's text");
  }
  assertRefused('./tokens.json', 'is the name of a file');
  assert.throws(() => requireValid({ parties: [], publicContracts: 'off' }), /publicContracts, line 1/);
});

test('contracts and characters are bounded', () => {
  const full = numbered(10_000);
  assert.equal(contractListOf([full, 'default'], 1).length, 10_000 + MAINNET_CONTRACTS.length);
  assertRefused([full, ONE], '10001 contracts in total');
  assertRefused(numbered(10_001).join('\n'), 'line 10001: exceeds the limit');
  assertRefused(ONE.padEnd((8 << 20) + 1), 'larger than 8 MiB');
});
