// Reads light-client messages, and checks their Merkle branches. Signatures are left to the verifier.
import type { ChainConfig } from './chain-config.js';
import { Committee } from './committee.js';
import { Fields } from './fields.js';
import { type Header, readBranch, readHeader, slotOf } from './header.js';
import { requireThat } from './problem.js';
import { isZero, proves } from './ssz.js';

/** Generalized indices in the beacon state, whose tree changed in Electra and in Gloas. */
const STATE_INDEX = {
  finality_branch: { gloas: 735, electra: 169, capella: 105 },
  current_sync_committee_branch: { gloas: 2945, electra: 86, capella: 54 },
  next_sync_committee_branch: { gloas: 2946, electra: 87, capella: 55 },
};
type StateBranch = keyof typeof STATE_INDEX;

export interface Bootstrap {
  readonly header: Header;
  readonly committee: Committee;
}

/** An update of any kind. The attested header's state has `finalized` and `nextCommittee`. */
export interface Update {
  readonly attested: Header;
  readonly finalized: Header | undefined;
  readonly nextCommittee: Committee | undefined;
  readonly signatureSlot: number;
  /** For each seat, whether it has signed. */
  readonly signers: readonly boolean[];
  readonly signature: Uint8Array;
}

export function readBootstrap(json: unknown, config: ChainConfig): Bootstrap {
  const message = new Fields(json, 'data');
  const header = readHeader(message.object('header'), config);
  const committee = readCommittee(message.object('current_sync_committee'), config);
  requireInState(message, 'current_sync_committee_branch', committee.root, header, config);
  return { header, committee };
}

export function readUpdate(json: unknown, config: ChainConfig): Update {
  const message = new Fields(json, 'data');
  const attested = readHeader(message.object('attested_header'), config);
  const aggregate = message.object('sync_aggregate');
  const bits = aggregate.bytes('sync_committee_bits', config.seats / 8);
  return {
    attested,
    finalized: readFinalized(message, attested, config),
    nextCommittee: readNextCommittee(message, attested, config),
    signatureSlot: Number(message.uint('signature_slot')),
    signers: Array.from({ length: config.seats }, (_, seat) => ((bits[seat >> 3] >> (seat & 7)) & 1) === 1),
    signature: aggregate.bytes('sync_committee_signature', 96),
  };
}

/** Returns the slot that an update claims for one of its headers, and checks nothing else. */
export function claimedSlot(json: unknown, header: 'attested_header' | 'finalized_header'): number {
  return slotOf(new Fields(json, 'data').object(header));
}

export function hasSupermajority({ signers }: Update): boolean {
  return 3 * signers.filter(Boolean).length >= 2 * signers.length;
}

function readFinalized(message: Fields, attested: Header, config: ChainConfig): Header | undefined {
  // Until the first finality, the state has a zero root in place of the genesis block's.
  if (!hasPart(message, 'finalized_header', 'finality_branch') || slotOf(message.object('finalized_header')) === 0) {
    return undefined;
  }
  const finalized = readHeader(message.object('finalized_header'), config);
  requireInState(message, 'finality_branch', finalized.root, attested, config);
  return finalized;
}

function readNextCommittee(message: Fields, attested: Header, config: ChainConfig): Committee | undefined {
  if (!hasPart(message, 'next_sync_committee', 'next_sync_committee_branch')) {
    return undefined;
  }
  const committee = readCommittee(message.object('next_sync_committee'), config);
  requireInState(message, 'next_sync_committee_branch', committee.root, attested, config);
  return committee;
}

/** SSZ has no optional fields, so a full update leaves a part out by a branch of zeros. */
function hasPart(message: Fields, part: string, branch: StateBranch): boolean {
  return (message.has(part) || message.has(branch)) && !readBranch(message, branch).every(isZero);
}

export function readCommittee(committee: Fields, { seats }: ChainConfig): Committee {
  const keys = committee.list('pubkeys', 48, seats);
  requireThat(keys.length === seats, `a sync committee has fewer than ${seats} keys`);
  return new Committee(keys, committee.bytes('aggregate_pubkey', 48));
}

function requireInState(message: Fields, name: StateBranch, leaf: Uint8Array, of: Header, config: ChainConfig): void {
  const fork = config.isFrom('GLOAS', of.slot) ? 'gloas' : config.isFrom('ELECTRA', of.slot) ? 'electra' : 'capella';
  requireThat(proves(readBranch(message, name), leaf, STATE_INDEX[name][fork], of.stateRoot), `its ${name} is wrong`);
}
