// The bounds that the longest list of public contracts meets. WalletsIT reads such a list from real parties.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import type { Account } from '../src/read/account.js';
import type { PlainReader } from '../src/read/plain-reader.js';
import { MAINNET_CONTRACTS } from '../src/wallet/contracts/contract-list.js';
import { MAX_CONTRACTS } from '../src/wallet/contracts/list-entries.js';
import { CODE_OF, LeafCache } from '../src/wallet/evm/leaves.js';
import { Gate } from '../src/wallet/gate/gate.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { profileOf } from '../src/wallet/state/call-profile.js';
import { CodeStore } from '../src/wallet/state/code-store.js';
import { PersistedJson } from '../src/wallet/state/persisted-json.js';
import { PlainReading } from '../src/wallet/state/plain-reading.js';
import { ReadHistory } from '../src/wallet/state/read-history.js';

/** Half as much again as the average token of mainnet has. */
const CODE_BYTES = 12_300;
const HASHES = Array.from({ length: MAX_CONTRACTS + MAINNET_CONTRACTS.length }, (_, i) => word(BigInt(i)));
const CONTRACTS = HASHES.map((hash): Hex => `0x${hash.slice(-40)}`);

const unsaved = <T>(): PersistedJson<T> => new PersistedJson(undefined, '');

test('the wallet keeps all its code', () => {
  const [store, code] = [new CodeStore(unsaved()), `0x${'00'.repeat(CODE_BYTES)}` as const];
  HASHES.forEach((hash) => store.add(code, hash));

  assert.ok(HASHES.every((hash) => store.find(hash)));
});

test('the EVM keeps all its code', () => {
  const [{ publicCodes }, code] = [new LeafCache(new Gate(() => 0, false)), new Uint8Array(CODE_BYTES)];
  HASHES.forEach((hash) => publicCodes.set(hash, code));

  assert.equal(publicCodes.size, HASHES.length);
});

test('its accounts are read in parts that a plain reader takes', async () => {
  const reader: PlainReader = {
    async accounts(wanted) {
      assert.ok(wanted.length <= 10_000);
      return wanted.map(
        ({ address }) => ({ nonce: 1n, balance: BigInt(address), storageProof: [] }) as unknown as Account,
      );
    },
    codes: () => assert.fail(),
  };

  const found = await new PlainReading(reader, new CodeStore(unsaved())).read(CONTRACTS);

  assert.ok(
    [...found].every(
      ([address, account]) => typeof account === 'object' && BigInt(account.balance) === BigInt(address),
    ),
  );
});

test('a second pass over all its contracts is not new', () => {
  const history = new ReadHistory(unsaved());
  const profile = profileOf(
    CONTRACTS.map((contract) => CODE_OF + contract),
    new Set(CONTRACTS),
  );
  history.add(profile, []);

  assert.equal(history.isNew(profile), false);
});
