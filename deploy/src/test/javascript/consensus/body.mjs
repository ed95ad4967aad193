// The body of a beacon block, and what a light client's header proves of it.
import { Tree } from '@chainsafe/persistent-merkle-tree';
import { ssz } from '@lodestar/types';
import { sha256, toBytes, toHex, ZERO } from './merkle.mjs';

export const SSZ_BY_FORK = { ...ssz };

/** @typedef {import('./config.mjs').Fork} Fork */
/** @typedef {{ hash: string } & Record<string, any>} ExecutionBlock as JSON-RPC gives it; only the hash is needed */

const PAYLOAD_BYTES = {
  parentHash: 'parentHash',
  feeRecipient: 'miner',
  stateRoot: 'stateRoot',
  receiptsRoot: 'receiptsRoot',
  logsBloom: 'logsBloom',
  prevRandao: 'mixHash',
  extraData: 'extraData',
  blockHash: 'hash',
};
const PAYLOAD_NUMBERS = {
  blockNumber: 'number',
  gasLimit: 'gasLimit',
  gasUsed: 'gasUsed',
  timestamp: 'timestamp',
  baseFeePerGas: 'baseFeePerGas',
  blobGasUsed: 'blobGasUsed',
  excessBlobGas: 'excessBlobGas',
};

/** @param {Fork} fork */
function blockHashIndex(fork) {
  const path =
    fork === 'gloas' ? ['signedExecutionPayloadBid', 'message', 'parentBlockHash'] : ['executionPayload', 'blockHash'];
  return SSZ_BY_FORK[fork].BeaconBlockBody.getPathInfo(path).gindex;
}

export class Body {
  #fork;
  #value;
  #tree;

  /**
   * @param {Fork} fork
   * @param {ExecutionBlock} execution the payload; from Gloas on, the block on which the bid builds
   */
  constructor(fork, execution) {
    const type = SSZ_BY_FORK[fork].BeaconBlockBody;
    const value = type.defaultValue();
    if (fork === 'gloas') {
      const bid = { parentBlockHash: toBytes(execution.hash), blockHash: sha256(`after ${execution.hash}`) };
      Object.assign(value.signedExecutionPayloadBid.message, bid);
    } else {
      fill(value.executionPayload, execution);
    }
    this.#fork = fork;
    this.#value = value;
    this.#tree = new Tree(type.value_toTree(value));
    this.root = this.#tree.root;
  }

  toJson() {
    return SSZ_BY_FORK[this.#fork].BeaconBlockBody.toJson(this.#value);
  }

  /**
   * Returns the execution fields of a light client's header, in the shape of the body's fork or of a later one.
   *
   * @param {Fork} shape
   */
  proof(shape) {
    if (shape === 'gloas') {
      const index = blockHashIndex(this.#fork);
      const branch = this.#tree.getSingleProof(index);
      const padding = Array(ssz.gloas.LightClientHeader.fields.executionBranch.length - branch.length).fill(ZERO);
      return {
        execution_block_hash: toHex(this.#tree.getRoot(index)),
        execution_branch: [...padding, ...branch].map(toHex),
      };
    }
    const { BeaconBlockBody, ExecutionPayload } = SSZ_BY_FORK[this.#fork];
    const { ExecutionPayloadHeader } = SSZ_BY_FORK[shape];
    const payload = this.#value.executionPayload;
    return {
      execution: ExecutionPayloadHeader.toJson({
        ...ExecutionPayloadHeader.defaultValue(),
        ...payload,
        transactionsRoot: ExecutionPayload.fields.transactions.hashTreeRoot(payload.transactions),
        withdrawalsRoot: ExecutionPayload.fields.withdrawals.hashTreeRoot(payload.withdrawals),
      }),
      execution_branch: this.#tree.getSingleProof(BeaconBlockBody.getPathInfo(['executionPayload']).gindex).map(toHex),
    };
  }
}

/**
 * @param {Record<string, unknown>} payload
 * @param {ExecutionBlock} block
 */
function fill(payload, block) {
  for (const [field, source] of Object.entries(PAYLOAD_BYTES)) {
    if (block[source] !== undefined) payload[field] = toBytes(block[source]);
  }
  for (const [field, source] of Object.entries(PAYLOAD_NUMBERS)) {
    if (block[source] === undefined || !(field in payload)) continue;
    payload[field] = typeof payload[field] === 'bigint' ? BigInt(block[source]) : Number(block[source]);
  }
}
