// The form in which a verified header and its committee are kept beside their checkpoint.
import type { Hex } from '../hex.js';
import type { ChainConfig } from './chain-config.js';
import { Fields } from './fields.js';
import { type Bootstrap, readCommittee } from './messages.js';
import { requireThat } from './problem.js';
import { areEqual, fromHex, merkleize, rootOfNumber, toHex } from './ssz.js';

export function toStored(bootstrap: Bootstrap, config: ChainConfig): object {
  const { header, committee } = bootstrap;
  return {
    parentRoot: toHex(header.parentRoot),
    stateRoot: toHex(header.stateRoot),
    executionHash: toHex(header.executionHash),
    checksum: toHex(checksumOf(bootstrap, config)),
    committee: committee.toJson(),
  };
}

/** Reads what `toStored` returned for the block with this root and slot. Throws if it is damaged. */
export function fromStored(json: unknown, root: Hex, slot: number, config: ChainConfig): Bootstrap {
  const stored = new Fields(json, 'bootstrap');
  const header = {
    slot,
    root: fromHex(root),
    parentRoot: stored.bytes('parentRoot', 32),
    stateRoot: stored.bytes('stateRoot', 32),
    executionHash: stored.bytes('executionHash', 32),
  };
  const bootstrap = { header, committee: readCommittee(stored.object('committee'), config) };
  requireThat(areEqual(stored.bytes('checksum', 32), checksumOf(bootstrap, config)), 'its checksum is wrong');
  return bootstrap;
}

/** No update proves a committee against the finalized header, so damage has to be found by a checksum. */
function checksumOf({ header, committee }: Bootstrap, config: ChainConfig): Uint8Array {
  const { slot, root, parentRoot, stateRoot, executionHash } = header;
  const chain = fromHex(config.genesisValidatorsRoot);
  return merkleize([chain, rootOfNumber(BigInt(slot)), root, parentRoot, stateRoot, executionHash, committee.root]);
}
