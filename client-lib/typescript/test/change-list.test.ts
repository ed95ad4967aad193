import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hexToBytes } from '@ethereumjs/util';
import { quantity } from '../src/wallet/rpc/parameters.js';
import { changeListKey, readChangeList } from '../src/wallet/state/change-list.js';
import { vectors } from './vectors.js';

const { lists, malformed } = vectors('change-lists.json');
const hex = (digits: string | null) => (digits === null ? undefined : `0x${digits}`);

function changed({ gone, nonce, balance, storageRoot, codeHash, slots }: any) {
  return gone
    ? null
    : {
        nonce: quantity(BigInt(nonce)),
        balance: quantity(BigInt(balance)),
        storageHash: hex(storageRoot),
        codeHash: hex(codeHash),
        slots: new Map(slots.map(({ slot, word }: any) => [changeListKey(`0x${slot}`), hex(word)])),
      };
}

for (const { name, rlp, blockHash, accounts } of lists) {
  test(`reads ${name}`, () => {
    assert.deepEqual(readChangeList(hexToBytes(`0x${rlp}`)), {
      blockHash: hex(blockHash),
      accounts: new Map(accounts.map((one: any) => [changeListKey(`0x${one.address}`), changed(one)])),
    });
  });
}

for (const { name, rlp } of malformed) {
  test(`refuses ${name}`, () => assert.throws(() => readChangeList(hexToBytes(`0x${rlp}`))));
}
