// What the shared stories cannot show of the light client: its config, its HTTP, and vectors from elsewhere.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { bls12_381 } from '@noble/curves/bls12-381.js';
import { BeaconApi } from '../src/consensus/beacon-api.js';
import { ChainConfig } from '../src/consensus/chain-config.js';
import { checkpointKey, Checkpoints } from '../src/consensus/checkpoints.js';
import { Committee } from '../src/consensus/committee.js';
import { LightClient } from '../src/consensus/light-client.js';
import { readBootstrap } from '../src/consensus/messages.js';
import { compareSpec } from '../src/consensus/spec-comparison.js';
import { rootOfNumber, toHex } from '../src/consensus/ssz.js';
import { Verifier } from '../src/consensus/verifier.js';
import networks from '../src/consensus/networks.json' with { type: 'json' };
import { configOf, followAndDamage, readGzip, VECTORS } from './light-client/vectors.js';
import { CONSENSUS, skip } from './party/consensus.js';
import { isQuick } from './slow.js';

const NEVER = '18446744073709551615';
const LONG_MILLIS = 600_000;

test("the specification's updates from Fulu to Gloas pass, and a sample of changes to them is refused", async () => {
  const file = readGzip(`${VECTORS}/fulu-to-gloas.json.gz`);
  const { heads, refused } = await followAndDamage(file, configOf(file.chain), 7);

  assert.deepEqual(
    heads,
    file.updates.map(({ expected }: any) => expected),
  );
  assert.ok(refused > 50, `${refused}`);
});

test('only the last 32 heads are kept', async () => {
  const headerAt = (slot: number) => {
    const root = rootOfNumber(BigInt(slot));
    return { slot, root, parentRoot: rootOfNumber(BigInt(slot - 1)), stateRoot: root, executionHash: root };
  };
  const first = 7_000_000;
  const bootstrap = { header: headerAt(first), committee: { hasSigned: async () => true } as any };
  const verifier = new Verifier(ChainConfig.of(1), toHex(bootstrap.header.root), bootstrap, Infinity);
  const rest = { finalized: undefined, nextCommittee: undefined, signers: [true], signature: new Uint8Array() };
  for (let slot = first + 1; slot <= first + 40; slot++) {
    await verifier.accept({ attested: headerAt(slot), signatureSlot: slot + 1, ...rest }, Infinity);
  }

  assert.deepEqual([verifier.heads.length, verifier.heads[0].slot], [32, first + 9]);
});

test("mainnet's Gloas begins when geth's Amsterdam does, unless the user corrects it", () => {
  const slot = ChainConfig.of(1).slotAt(1_800_974_423_000);

  assert.deepEqual(
    [slot - 1, slot].map((one) => ChainConfig.of(1).versionAt(one)),
    ['0x06000000', '0x07000000'],
  );
  for (const never of [NEVER, Number(NEVER)]) {
    assert.equal(ChainConfig.of(1, { GLOAS_FORK_EPOCH: never, OTHER: [] }).isFrom('GLOAS', slot), false);
  }
  assert.equal(ChainConfig.of(1, { GLOAS_FORK_VERSION: 0x07000001 }).versionAt(slot), '0x07000001');
  assert.equal(ChainConfig.of(1, { SLOT_DURATION_MS: 6000, SECONDS_PER_SLOT: 12 }).slotMillis, 6000);
  Object.keys(networks).forEach((id) => assert.equal(ChainConfig.of(Number(id)).seats, 512));
});

test('an unusable config is refused, with the key that is wrong', () => {
  const refused: [any, RegExp][] = [
    [{ gloasForkEpoch: 1 }, /keys of the consensus specification/],
    ['GLOAS_FORK_EPOCH: 1', /keys of the consensus specification/],
    [null, /keys of the consensus specification/],
    [{ GLOAS_FORK_EPOCH: 1 }, /GLOAS_FORK_EPOCH must not be before FULU_FORK_EPOCH/],
    [{ GLOAS_FORK_EPOCH: '1e6' }, /GLOAS_FORK_EPOCH must be a whole number/],
    [{ GLOAS_FORK_VERSION: '0x07' }, /GLOAS_FORK_VERSION must be 0x and 8 hex digits/],
    [{ PRESET_BASE: 'constructor' }, /PRESET_BASE/],
    [{ SECONDS_PER_SLOT: 0 }, /SECONDS_PER_SLOT/],
    [{ SYNC_COMMITTEE_SIZE: 12 }, /multiple of 8/],
    // Another chain inherits nothing from mainnet.
    [{ GENESIS_VALIDATORS_ROOT: `0x${'11'.repeat(32)}` }, /GENESIS_TIME/],
    [{ GENESIS_VALIDATORS_ROOT: `0x${'11'.repeat(32)}`, GENESIS_TIME: 0 }, /CAPELLA_FORK_EPOCH is missing/],
  ];
  for (const [keys, message] of refused) {
    assert.throws(() => ChainConfig.of(1, keys), { reason: 'REQUEST_INVALID', message });
  }
});

test('the warning of another config names the key and both values', () => {
  const { message } = compareSpec(ChainConfig.of(1), {
    ...networks[1],
    GLOAS_FORK_EPOCH: NEVER,
    HEZE_FORK_EPOCH: '9',
  })!;

  assert.match(message, /GLOAS_FORK_EPOCH is not scheduled there and 505600 here; HEZE_FORK_EPOCH is 9 there/);
});

test('a checkpoint outlives notes that fail', () => {
  const checkpoints = new Checkpoints(
    { getItem: () => assert.fail(), setItem: () => assert.fail() },
    ChainConfig.of(1),
  );
  const checkpoint = { root: '0x01', slot: 32, origin: '0x01', isOriginTrusted: false } as const;
  assert.equal(checkpoints.load(), undefined);

  checkpoints.save(checkpoint);

  assert.equal(checkpoints.load(), checkpoint);
});

test('notes without room for the committee keep the checkpoint alone', () => {
  const file = readGzip(`${VECTORS}/fulu-to-gloas.json.gz`);
  const config = configOf(file.chain);
  const bootstrap = readBootstrap(file.bootstrap, config);
  const bare = { root: file.checkpoint, slot: bootstrap.header.slot, origin: file.checkpoint, isOriginTrusted: false };
  let kept: string | null = null;
  const notes = {
    getItem: () => kept,
    setItem: (_: string, text: string) => (kept = text.length < 1024 ? text : assert.fail()),
  };

  new Checkpoints(notes, config).save({ ...bare, bootstrap });

  assert.deepEqual(new Checkpoints(notes, config).load(), bare);
});

test('every server is asked for the bootstrap of the checkpoint that release 0.7.0 stored', async () => {
  const { notes: kept } = JSON.parse(readFileSync(`${VECTORS}/../../releases/0.7.0-wallets.json`, 'utf8')).provider;
  const config = ChainConfig.of(1);
  const { root, slot, origin } = JSON.parse(kept[checkpointKey(config)]);
  const urls = ['https://a.invalid', 'https://b.invalid'];
  for (const checkpoint of [origin, undefined]) {
    const asked: string[] = [];
    const apis = urls.map((url) => new BeaconApi(url, LONG_MILLIS, async (to) => (asked.push(to), { status: 503 })));
    const notes = { getItem: (key: string) => kept[key], setItem: () => {} };
    const client = new LightClient(apis, { config, checkpoint, maxAgeSeconds: 0 }, notes, () => config.timeOf(slot));

    await client.poll();

    assert.deepEqual(
      asked,
      urls.flatMap((url) => [`${url}/eth/v1/config/spec`, `${url}/eth/v1/beacon/light_client/bootstrap/${root}`]),
    );
    assert.deepEqual(client.warnings, []);
  }
});

async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

for (const name of ["the platform's fetch", ...(isQuick ? [] : ['node-fetch'])]) {
  const options = { skip: name === 'node-fetch' && skip };
  const fetcher = () => (name === 'node-fetch' ? createRequire(`${CONSENSUS}/`)('node-fetch') : undefined);

  test(`with ${name}, the URL's path and query are kept`, options, async (t) => {
    const url = await serve(t, (request, response) =>
      response.end(JSON.stringify([{ data: [request.url, request.headers.accept] }])),
    );
    const seen = [];
    for await (const data of new BeaconApi(`${url}/secret/?key=k`, LONG_MILLIS, fetcher()).updates(3, 1)) {
      seen.push(data);
    }

    const path = '/secret/eth/v1/beacon/light_client/updates?start_period=3&count=1&key=k';
    assert.deepEqual(seen, [[path, 'application/json']]);
  });

  test(`with ${name}, a bad reply is a problem that quotes neither URL nor server`, options, async (t) => {
    const replies: [RequestListener, RegExp][] = [
      [(_, response) => response.end(`{"data":"${'secret'.repeat(1 << 18)}"}`), /an oversized reply/],
      [(_, response) => response.end('secret'), /other than JSON/],
      [(_, response) => response.writeHead(429).end('secret'), /HTTP status 429/],
      [(_, response) => response.writeHead(302, { location: '/elsewhere' }).end(), /cannot be reached/],
      [(_, response) => response.destroy(), /cannot be reached/],
      [(_, response) => response.end('{"version":"secret words","data":{}}'), /fork with an unreadable name/],
      [(_, response) => response.end('{"version":"heze","data":{}}'), /fork heze.*Upgrade/],
    ];
    for (const [listener, message] of replies) {
      let requests = 0;
      const url = await serve(t, (request, response) => (requests++, listener(request, response)));
      const asked = new BeaconApi(`${url}/secret`, LONG_MILLIS, fetcher()).optimisticUpdate();

      await assert.rejects(asked, (error: Error) => message.test(error.message) && !error.message.includes('secret'));
      assert.equal(requests, 1);
    }
  });
}

test('a reply that never ends is given up', async () => {
  let signal: AbortSignal | undefined;
  const api = new BeaconApi('https://consensus.invalid', 1, async (_, init) => {
    signal = init.signal;
    return new Response(new ReadableStream());
  });

  await assert.rejects(api.optimisticUpdate(), { code: 'UNREACHABLE', message: /does not answer within/ });
  assert.equal(signal?.aborted, true);
});

test('a signature outside the subgroup, or of keys that cancel out, is refused', async () => {
  const { G1, G2, fields, longSignatures } = bls12_381;
  const [message, key] = [new Uint8Array(32), G1.Point.BASE.toBytes()];
  const right = longSignatures.hash(message, 'BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_');
  // The point of the twist with x = 2 lies outside the subgroup.
  const x = fields.Fp2.fromBigTuple([2n, 0n]);
  const y = fields.Fp2.sqrt(fields.Fp2.add(fields.Fp2.pow(x, 3n), fields.Fp2.fromBigTuple([4n, 4n])));
  assert.equal(G2.Point.fromAffine({ x, y }).isTorsionFree(), false);
  const outside = Uint8Array.of(0x80, ...new Uint8Array(94), 2);
  const infinity = Uint8Array.of(0xc0, ...new Uint8Array(95));
  const committee = new Committee([key], key);

  assert.equal(await committee.hasSigned(message, [true], right.toBytes()), true);
  assert.throws(() => longSignatures.Signature.fromBytes(outside), /subgroup/);
  assert.equal(await committee.hasSigned(message, [true], outside), false);
  assert.equal(await committee.hasSigned(message, [false], infinity), false);
});
