// A consensus server of its own for Helios: one key sits in all 512 seats of the sync committee, and each slot's block has what
// the Ethereum node's newest block has. So Helios follows a local chain as if it were mainnet.
import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import blst from '@chainsafe/blst';
import { Tree } from '@chainsafe/persistent-merkle-tree';
import { ssz } from '@lodestar/types';

const GENESIS_TIME = 1606824023;
const GENESIS_ROOT = Buffer.from('4b363db94e286120d76eb905340fdd4e54bfe9f06bf33ff6cf5ad27f511bfe95', 'hex');
const FORK_VERSION = Buffer.from('06000000', 'hex');
const SYNC_COMMITTEE_DOMAIN = Buffer.from('07000000', 'hex');
const SEATS = 512;
const SLOT_SECONDS = 12;
const EPOCH_SLOTS = 32;
// Where the parts that light clients need stand in the state's Merkle tree, and the payload in that of a block's body.
const STATE_LEAVES = 64;
const FINALIZED_CHECKPOINT = 20;
const CURRENT_COMMITTEE = 22;
const NEXT_COMMITTEE = 23;
const EXECUTION_PAYLOAD = 25n;

const { BeaconBlock, BeaconBlockBody, ExecutionPayload, LightClientBootstrap, LightClientHeader, SyncCommittee } = ssz.electra;
const { LightClientFinalityUpdate, LightClientOptimisticUpdate } = ssz.electra;
const ZERO = Buffer.alloc(32);
const sha256 = (...parts) => createHash('sha256').update(Buffer.concat(parts)).digest();
const bytes = (hex) => Buffer.from((hex.length % 2 ? '0' : '') + hex.slice(2), 'hex');

const secretKey = blst.SecretKey.fromKeygen(Buffer.alloc(32, 7));
const publicKeys = Array(SEATS).fill(secretKey.toPublicKey());
const committee = SyncCommittee.defaultValue();
committee.pubkeys = publicKeys.map((key) => key.toBytes());
committee.aggregatePubkey = blst.aggregatePublicKeys(publicKeys).toBytes();

function beaconState(finalizedRoot) {
  const leaves = Array(STATE_LEAVES).fill(ZERO);
  leaves[FINALIZED_CHECKPOINT] = sha256(ZERO, finalizedRoot);
  leaves[CURRENT_COMMITTEE] = leaves[NEXT_COMMITTEE] = Buffer.from(SyncCommittee.hashTreeRoot(committee));
  const levels = [leaves];
  while (levels.at(-1).length > 1) {
    const last = levels.at(-1);
    levels.push(Array.from({ length: last.length / 2 }, (_, i) => sha256(last[2 * i], last[2 * i + 1])));
  }
  const branch = (leaf) => levels.slice(0, -1).map((level, depth) => level[(leaf >> depth) ^ 1]);
  return { root: levels.at(-1)[0], branch };
}

function beaconBlock(slot, state, from) {
  const block = BeaconBlock.defaultValue();
  block.slot = slot;
  block.stateRoot = state.root;
  Object.assign(block.body.executionPayload, {
    parentHash: bytes(from.parentHash),
    feeRecipient: bytes(from.miner),
    stateRoot: bytes(from.stateRoot),
    receiptsRoot: bytes(from.receiptsRoot),
    logsBloom: bytes(from.logsBloom),
    blockNumber: Number(from.number),
    gasLimit: Number(from.gasLimit),
    gasUsed: Number(from.gasUsed),
    // Helios refuses blocks that are old, as those of a chain that began with mainnet's first block.
    timestamp: GENESIS_TIME + slot * SLOT_SECONDS,
    extraData: bytes(from.extraData),
    baseFeePerGas: BigInt(from.baseFeePerGas),
    blockHash: bytes(from.hash),
  });
  return block;
}

function lightHeader(block) {
  const body = BeaconBlockBody.toView(block.body);
  const payload = block.body.executionPayload;
  const header = LightClientHeader.defaultValue();
  const { slot, proposerIndex, parentRoot, stateRoot } = block;
  header.beacon = { slot, proposerIndex, parentRoot, stateRoot, bodyRoot: body.hashTreeRoot() };
  header.execution = {
    ...payload,
    transactionsRoot: ExecutionPayload.fields.transactions.hashTreeRoot(payload.transactions),
    withdrawalsRoot: ExecutionPayload.fields.withdrawals.hashTreeRoot(payload.withdrawals),
  };
  header.executionBranch = new Tree(body.node).getSingleProof(EXECUTION_PAYLOAD);
  return header;
}

function signatures(header) {
  const fork = sha256(Buffer.concat([FORK_VERSION, Buffer.alloc(28)]), GENESIS_ROOT);
  const domain = Buffer.concat([SYNC_COMMITTEE_DOMAIN, fork.subarray(0, 28)]);
  const one = secretKey.sign(sha256(Buffer.from(ssz.phase0.BeaconBlockHeader.hashTreeRoot(header.beacon)), domain));
  const aggregate = ssz.altair.SyncAggregate.defaultValue();
  for (let seat = 0; seat < SEATS; seat++) {
    aggregate.syncCommitteeBits.set(seat, true);
  }
  aggregate.syncCommitteeSignature = blst.aggregateSignatures(Array(SEATS).fill(one)).toBytes();
  return aggregate;
}

/** Starts the server; returns its URL, the root of a block so many slots ago for Helios to begin with, and how to stop. */
export async function startConsensus(ethereumNode, checkpointAge = 3) {
  const slots = new Map();
  const currentSlot = () => Math.floor((Date.now() / 1000 - GENESIS_TIME) / SLOT_SECONDS);

  async function newestBlock() {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_getBlockByNumber', params: ['latest', false] });
    const answer = await fetch(ethereumNode, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    return (await answer.json()).result;
  }

  async function at(slot, finalizedRoot) {
    if (!slots.has(slot)) {
      const from = await newestBlock();
      const state = beaconState(finalizedRoot);
      const block = beaconBlock(slot, state, from);
      slots.set(slot, { block, state, header: lightHeader(block) });
    }
    return slots.get(slot);
  }

  const first = await at(currentSlot() - checkpointAge, ZERO);
  const checkpoint = Buffer.from(ssz.phase0.BeaconBlockHeader.hashTreeRoot(first.header.beacon));

  async function update() {
    const slot = currentSlot() - 1;
    const { header, state } = await at(slot, checkpoint);
    const update = { attestedHeader: header, syncAggregate: signatures(header), signatureSlot: slot + 1 };
    return { ...update, finalizedHeader: first.header, finalityBranch: [ZERO, ...state.branch(FINALIZED_CHECKPOINT)] };
  }

  async function answer(path) {
    const last = path.split('/').at(-1);
    if (path.includes('/light_client/bootstrap/')) {
      const currentSyncCommitteeBranch = first.state.branch(CURRENT_COMMITTEE);
      return LightClientBootstrap.toJson({ header: first.header, currentSyncCommittee: committee, currentSyncCommitteeBranch });
    }
    if (last === 'finality_checkpoints') {
      const finalized = { epoch: `${Math.floor(first.block.slot / EPOCH_SLOTS)}`, root: '0x' + checkpoint.toString('hex') };
      return { previous_justified: finalized, current_justified: finalized, finalized };
    }
    if (last === 'finality_update') {
      return LightClientFinalityUpdate.toJson(await update());
    }
    if (last === 'optimistic_update') {
      return LightClientOptimisticUpdate.toJson(await update());
    }
    const known = path.includes('/beacon/blocks/') && slots.get(Number(last));
    return known && { message: BeaconBlock.toJson(known.block), signature: '0x' + '00'.repeat(96) };
  }

  const server = createServer(async (request, response) => {
    response.setHeader('content-type', 'application/json');
    if (request.url.includes('/light_client/updates')) {
      return response.end('[]');
    }
    const data = await answer(request.url);
    response.statusCode = data ? 200 : 404;
    response.end(JSON.stringify({ version: 'electra', data }));
  });
  await new Promise((listening) => server.listen(0, '127.0.0.1', listening));
  const stop = () => server.close().closeAllConnections();
  return { url: `http://127.0.0.1:${server.address().port}`, checkpoint: '0x' + checkpoint.toString('hex'), stop };
}
