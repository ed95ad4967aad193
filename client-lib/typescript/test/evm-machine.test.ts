import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Engine } from '../src/wallet/evm/engine.js';
import { Environment } from '../src/wallet/evm/environment.js';
import { Leaves, LeafCache } from '../src/wallet/evm/leaves.js';
import { Machine } from '../src/wallet/evm/machine.js';
import { Meter } from '../src/wallet/evm/meter.js';
import { Reads } from '../src/wallet/evm/reads.js';
import { RequestText } from '../src/wallet/evm/request-text.js';
import { readRequest } from '../src/wallet/evm/request.js';
import { Gate } from '../src/wallet/gate/gate.js';
import { addressOf, blockOf } from './token-chain.js';

test('logs do not pile up in a run that has no use for them', async () => {
  const [to, block] = [addressOf('logger'), blockOf(5)];
  const request = readRequest([{ to }, 'latest', { [to]: { code: `0x${'5f5fa0'.repeat(100)}00` } }], 1n);
  const attempt = {
    engine: Engine.of('osaka', 1),
    reads: new Reads(new Leaves(new LeafCache(new Gate(() => 0, false)), block.header.hash), new RequestText([])),
    meter: new Meter(() => undefined),
  };
  const machine = new Machine(attempt, new Environment('osaka', block, request.block), request.accounts);

  const kept = await machine.run(request.message, 100_000n, { keepsLogs: true });
  const dropped = await machine.run(request.message, 100_000n);

  assert.equal(kept.logs.length, 100);
  assert.deepEqual([dropped.logs.length, dropped.gasUsed], [0, kept.gasUsed]);
});
