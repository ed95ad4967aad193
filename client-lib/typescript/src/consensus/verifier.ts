import { concatBytes } from '@noble/hashes/utils.js';
import type { Hex } from '../hex.js';
import type { ChainConfig } from './chain-config.js';
import type { Committee } from './committee.js';
import type { Header } from './header.js';
import { type Bootstrap, hasSupermajority, type Update } from './messages.js';
import { Problem, requireThat } from './problem.js';
import { areEqual, fromHex, hashPair, isZero, rootOfBytes, toHex } from './ssz.js';

const MAX_HEADS = 32;
const MAX_COMMITTEES = 3;
const DOMAIN_SYNC_COMMITTEE = Uint8Array.of(7, 0, 0, 0);

/**
 * Follows a beacon chain from a checkpoint by the signatures of its sync committees. It is stricter than the consensus
 * specification's sync protocol: two thirds must sign every update, and none is forced after a timeout. It does no I/O.
 */
export class Verifier {
  finalized: Header;
  /** The attested headers with increasing slots, oldest first. The parties may not have the newest one yet. */
  heads: readonly Header[];
  private readonly committees = new Map<number, Committee>();

  constructor(
    private readonly config: ChainConfig,
    checkpoint: Hex,
    { header, committee }: Bootstrap,
    currentSlot: number,
  ) {
    requireThat(toHex(header.root) === checkpoint, 'the bootstrap does not match the checkpoint');
    requireNotFuture(header.slot, currentSlot);
    this.finalized = header;
    this.heads = [header];
    this.committees.set(config.periodOf(header.slot), committee);
  }

  get newest(): Header {
    return this.heads[this.heads.length - 1];
  }

  /** The newest period whose committee is known. */
  get knownPeriod(): number {
    return Math.max(...this.committees.keys());
  }

  /** What a later start needs; undefined if finality lags so far that its committee is no longer kept. */
  get bootstrap(): Bootstrap | undefined {
    const committee = this.committees.get(this.config.periodOf(this.finalized.slot));
    return committee && { header: this.finalized, committee };
  }

  /** Takes an update of any kind, or throws a `Problem` and changes nothing. Calls must not overlap. */
  async accept(update: Update, currentSlot: number): Promise<void> {
    const { attested, finalized, nextCommittee, signatureSlot } = update;
    requireNotFuture(signatureSlot, currentSlot);
    requireThat(attested.slot < signatureSlot, 'it was signed before its block');
    requireThat((finalized?.slot ?? 0) <= attested.slot, 'its finalized block is newer than its attested one');
    requireThat(!isZero(attested.executionHash), 'it has no execution block');
    requireThat(hasSupermajority(update), 'fewer than two thirds of the sync committee have signed it');
    await this.requireSigned(update);
    const period = this.config.periodOf(attested.slot);
    // A committee that signs a state of the period before its own would only name itself.
    if (nextCommittee !== undefined && period === this.config.periodOf(signatureSlot)) {
      this.addCommittee(period + 1, nextCommittee);
    }
    if (finalized !== undefined && finalized.slot > this.finalized.slot) {
      this.finalized = finalized;
    }
    if (attested.slot > this.newest.slot) {
      this.addHead(attested);
    }
  }

  private async requireSigned({ attested, signatureSlot, signers, signature }: Update): Promise<void> {
    const { config } = this;
    const committee = this.committees.get(config.periodOf(signatureSlot));
    requireThat(committee !== undefined, 'no earlier update has named the sync committee that signs it');
    const version = rootOfBytes(fromHex(config.versionAt(signatureSlot - 1)));
    const forkDataRoot = hashPair(version, fromHex(config.genesisValidatorsRoot));
    const signingRoot = hashPair(attested.root, concatBytes(DOMAIN_SYNC_COMMITTEE, forkDataRoot.subarray(0, 28)));
    requireThat(await committee.hasSigned(signingRoot, signers, signature), 'its signature is wrong');
  }

  private addCommittee(period: number, committee: Committee): void {
    const known = this.committees.get(period);
    if (known !== undefined && !areEqual(known.root, committee.root)) {
      throw new Problem(
        'CONFLICTING_COMMITTEES',
        `Two different sync committees were signed for period ${period}, so the light client has stopped. The chain ` +
          "has split, or is under attack. Get a new 'consensus.checkpoint' from a source that you trust.",
      );
    }
    this.committees.set(period, known ?? committee);
    this.committees.delete(period - MAX_COMMITTEES);
  }

  private addHead(head: Header): void {
    // If the new head skips some known ones, a reorg has replaced them.
    const parent = this.heads.findIndex(({ root }) => areEqual(root, head.parentRoot));
    this.heads = [...(parent < 0 ? this.heads : this.heads.slice(0, parent + 1)), head].slice(-MAX_HEADS);
  }
}

/** One slot of leeway allows for a clock that is a little behind. */
function requireNotFuture(slot: number, currentSlot: number): void {
  if (slot > currentSlot + 1) {
    throw new Problem(
      'FUTURE_SLOT',
      `The consensus client sent a message for slot ${slot}, but this machine's clock says slot ${currentSlot}. ` +
        "Check the clock, and that 'consensus' serves this chain.",
    );
  }
}
