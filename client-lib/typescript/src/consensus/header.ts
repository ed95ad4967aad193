import type { ChainConfig } from './chain-config.js';
import type { Fields } from './fields.js';
import { requireThat } from './problem.js';
import { hashPair, merkleize, proves, rootOfBytes, rootOfNumber } from './ssz.js';

/** The deepest branch so far has 11 nodes. */
const MAX_BRANCH_NODES = 32;
/** Generalized indices in a beacon block's body. */
const PAYLOAD_INDEX = 25;
const BLOCK_HASH_INDEX = { gloas: 2856, deneb: 812, capella: 412 };

/** A beacon block's header, and the execution block to which it commits. */
export interface Header {
  readonly slot: number;
  readonly root: Uint8Array;
  readonly parentRoot: Uint8Array;
  readonly stateRoot: Uint8Array;
  /** The hash of the block's payload; from Gloas on, of the payload on which the block's bid builds. */
  readonly executionHash: Uint8Array;
}

export function readBranch(fields: Fields, name: string): Uint8Array[] {
  return fields.list(name, 32, MAX_BRANCH_NODES);
}

/** Reads only the slot of a `LightClientHeader`. */
export function slotOf(header: Fields): number {
  return Number(header.object('beacon').uint('slot'));
}

/** Reads a `LightClientHeader`, and checks that its body has the execution block. Nobody has vouched for it yet. */
export function readHeader(header: Fields, config: ChainConfig): Header {
  const beacon = header.object('beacon');
  const slot = slotOf(header);
  requireThat(config.isFrom('CAPELLA', slot), 'a header is from before Capella');
  const [parentRoot, stateRoot, bodyRoot] = ['parent_root', 'state_root', 'body_root'].map((name) =>
    beacon.bytes(name, 32),
  );
  const numbers = ['slot', 'proposer_index'].map((name) => rootOfNumber(beacon.uint(name)));
  const { executionHash, leaf, index } = header.has('execution_block_hash')
    ? blockHashLeaf(header, slot, config)
    : payloadLeaf(header.object('execution'), slot, config);
  requireThat(
    proves(readBranch(header, 'execution_branch'), leaf, index, bodyRoot),
    'an execution block is not in its beacon block',
  );
  return { slot, root: merkleize([...numbers, parentRoot, stateRoot, bodyRoot]), parentRoot, stateRoot, executionHash };
}

interface ExecutionLeaf {
  readonly executionHash: Uint8Array;
  readonly leaf: Uint8Array;
  readonly index: number;
}

/** A Gloas message has this form for all its headers, so the header's own slot decides where the hash lies. */
function blockHashLeaf(header: Fields, slot: number, config: ChainConfig): ExecutionLeaf {
  const executionHash = header.bytes('execution_block_hash', 32);
  const fork = config.isFrom('GLOAS', slot) ? 'gloas' : config.isFrom('DENEB', slot) ? 'deneb' : 'capella';
  return { executionHash, leaf: executionHash, index: BLOCK_HASH_INDEX[fork] };
}

function payloadLeaf(payload: Fields, slot: number, config: ChainConfig): ExecutionLeaf {
  requireThat(!config.isFrom('GLOAS', slot), 'a header has a payload, although Gloas has begun');
  const bytes = (name: string, length = 32): Uint8Array => rootOfBytes(payload.bytes(name, length));
  const uint = (name: string, bits?: bigint): Uint8Array => rootOfNumber(payload.uint(name, bits));
  const extraData = payload.bytes('extra_data', 0, 32);
  const blobFields = ['blob_gas_used', 'excess_blob_gas'];
  const hasBlobs = config.isFrom('DENEB', slot);
  requireThat(
    hasBlobs || blobFields.every((name) => !payload.has(name) || payload.uint(name) === 0n),
    'a header from before Deneb has blob gas',
  );
  const leaf = merkleize([
    bytes('parent_hash'),
    bytes('fee_recipient', 20),
    bytes('state_root'),
    bytes('receipts_root'),
    bytes('logs_bloom', 256),
    bytes('prev_randao'),
    uint('block_number'),
    uint('gas_limit'),
    uint('gas_used'),
    uint('timestamp'),
    hashPair(rootOfBytes(extraData), rootOfNumber(BigInt(extraData.length))),
    uint('base_fee_per_gas', 256n),
    bytes('block_hash'),
    bytes('transactions_root'),
    bytes('withdrawals_root'),
    ...(hasBlobs ? blobFields.map((name) => uint(name)) : []),
  ]);
  return { executionHash: payload.bytes('block_hash', 32), leaf, index: PAYLOAD_INDEX };
}
