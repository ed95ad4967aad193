// A beacon chain that signs whatever execution blocks it is given, from Capella to Gloas. It has no clock and no I/O, and shares
// no code with the wallets: signatures come from blst, and roots and generalized indices from Lodestar's SSZ types.
import { ssz } from '@lodestar/types';
import { Body, SSZ_BY_FORK } from './body.mjs';
import { Committee } from './committee.mjs';
import { Schedule } from './config.mjs';
import { sha256, sparseTree, toBytes, toHex, ZERO } from './merkle.mjs';

/** @typedef {import('./config.mjs').Fork} Fork */
/** @typedef {{ version: Fork, data: Record<string, any> }} Reply a reply of the Beacon API, which the caller may change */
/**
 * @typedef {object} Block
 * @property {number} slot
 * @property {string} root
 * @property {Fork} fork
 * @property {import('./body.mjs').ExecutionBlock} execution
 * @property {Block} [finalized]
 * @property {Committee} committee
 * @property {Committee} nextCommittee
 * @property {Record<string, string>} beacon the header in JSON
 * @property {Body} body
 * @property {(path: string[]) => string[]} branch proves a field of the state
 */
/**
 * @typedef {object} Signing
 * @property {number} [signatureSlot] default: the slot after the block's
 * @property {number | number[]} [signers] the seats that sign, or their number; default: all
 * @property {Committee} [committee] default: that of the signature's slot
 * @property {Fork} [domainFork] default: the fork of the slot before the signature's
 */

const DOMAIN_SYNC_COMMITTEE = Buffer.from('07000000', 'hex');
const FINALIZED_ROOT = ['finalizedCheckpoint', 'root'];
const CURRENT_COMMITTEE = ['currentSyncCommittee'];
const NEXT_COMMITTEE = ['nextSyncCommittee'];

export class BeaconChain {
  /** @type {Map<string, Committee>} */
  #committees = new Map();
  #seed;
  /** @type {Block | undefined} the block that was added last */
  head;

  /**
   * @param {import('./config.mjs').Config} config
   * @param {string} [seed] chains with different seeds share no key
   */
  constructor(config, seed = 'honest') {
    this.schedule = new Schedule(config);
    this.#seed = seed;
  }

  /**
   * @param {number} period
   * @param {string} [seed] another one than the chain's gives a rival committee
   */
  committee(period, seed = this.#seed) {
    const name = `${seed} ${period}`;
    if (!this.#committees.has(name)) this.#committees.set(name, new Committee(this.schedule.seats, name));
    return this.#committees.get(name);
  }

  /**
   * Adds a block, which becomes the head.
   *
   * @param {object} block
   * @param {number} block.slot
   * @param {import('./body.mjs').ExecutionBlock} block.execution the block that the header proves: the payload, or from
   *   Gloas on the parent's payload
   * @param {Block} [block.parent] default: the head
   * @param {Block} [block.finalized] default: the parent's; without any, the state has genesis's zero root
   * @param {Committee} [block.nextCommittee] default: that of the next period
   * @returns {Block}
   */
  addBlock({ slot, execution, parent = this.head, finalized = parent?.finalized, nextCommittee }) {
    const fork = this.schedule.forkAt(slot);
    const period = this.schedule.periodOf(slot);
    const committee = this.committee(period);
    nextCommittee ??= this.committee(period + 1);
    const indexOf = (path) => SSZ_BY_FORK[fork].BeaconState.getPathInfo(path).gindex;
    const leaves = new Map([
      [indexOf(FINALIZED_ROOT), finalized ? toBytes(finalized.root) : ZERO],
      [indexOf(CURRENT_COMMITTEE), committee.root],
      [indexOf(NEXT_COMMITTEE), nextCommittee.root],
    ]);
    const state = sparseTree(leaves, `state ${slot}`);
    const body = new Body(fork, execution);
    const parentRoot = parent ? toBytes(parent.root) : sha256(`before ${slot}`);
    const header = { slot, proposerIndex: slot % 61, parentRoot, stateRoot: state.root, bodyRoot: body.root };
    const root = toHex(ssz.phase0.BeaconBlockHeader.hashTreeRoot(header));
    const beacon = ssz.phase0.BeaconBlockHeader.toJson(header);
    const branch = (path) => state.branch(indexOf(path)).map(toHex);
    this.head = { slot, root, fork, execution, finalized, committee, nextCommittee, beacon, body, branch };
    return this.head;
  }

  /**
   * @param {Block} block
   * @returns {Reply}
   */
  bootstrap(block) {
    const data = {
      header: headerOf(block, block.fork),
      current_sync_committee: block.committee.toJson(),
      current_sync_committee_branch: block.branch(CURRENT_COMMITTEE),
    };
    return { version: block.fork, data };
  }

  /**
   * @param {Block} block the attested one
   * @param {Signing} [signing]
   * @returns {Reply}
   */
  optimisticUpdate(block, signing = {}) {
    const { schedule } = this;
    const {
      signatureSlot = block.slot + 1,
      committee = this.committee(schedule.periodOf(signatureSlot)),
      domainFork = schedule.forkAt(Math.max(signatureSlot, 1) - 1),
    } = signing;
    const forkDigest = ssz.phase0.ForkData.hashTreeRoot({
      currentVersion: toBytes(schedule.versionOf(domainFork)),
      genesisValidatorsRoot: toBytes(String(schedule.config.GENESIS_VALIDATORS_ROOT)),
    });
    const domain = Buffer.concat([DOMAIN_SYNC_COMMITTEE, forkDigest.subarray(0, 28)]);
    const message = ssz.phase0.SigningData.hashTreeRoot({ objectRoot: toBytes(block.root), domain });
    const data = {
      attested_header: headerOf(block, block.fork),
      sync_aggregate: committee.sign(message, signing.signers),
      signature_slot: String(signatureSlot),
    };
    return { version: block.fork, data };
  }

  /**
   * @param {Block} block the attested one
   * @param {Signing} [signing]
   * @returns {Reply}
   */
  finalityUpdate(block, signing) {
    const { LightClientHeader } = SSZ_BY_FORK[block.fork === 'fulu' ? 'electra' : block.fork];
    const reply = this.optimisticUpdate(block, signing);
    reply.data.finalized_header = block.finalized
      ? headerOf(block.finalized, block.fork)
      : LightClientHeader.toJson(LightClientHeader.defaultValue());
    reply.data.finality_branch = block.branch(FINALIZED_ROOT);
    return reply;
  }

  /**
   * Returns an element of the reply to `updates`. It has the next committee even if the signature lies in another period.
   *
   * @param {Block} block the attested one
   * @param {Signing} [signing]
   * @returns {Reply}
   */
  update(block, signing) {
    const reply = this.finalityUpdate(block, signing);
    reply.data.next_sync_committee = block.nextCommittee.toJson();
    reply.data.next_sync_committee_branch = block.branch(NEXT_COMMITTEE);
    return reply;
  }
}

/**
 * @param {Block} block
 * @param {Fork} shape the fork of the message that carries the header
 */
const headerOf = (block, shape) => ({ beacon: { ...block.beacon }, ...block.body.proof(shape) });
