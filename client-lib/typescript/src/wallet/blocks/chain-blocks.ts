import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import { ALIGNED, around, only, type Range } from './block-range.js';
import type { BlockReceipts } from './block-receipts.js';
import type { BlockStore } from './block-store.js';
import { type HeaderChain, notAtHand } from './header-chain.js';
import type { PartyBlocks } from './party-blocks.js';
import { MAX_PARTY_BLOCKS, MAX_SUFFIX } from './party-history.js';
import type { VerifiedBlock } from './verified-block.js';

/**
 * Decides who is asked for a block: the parties for the newest ones, and the upstream for older ones, or for all while
 * neither party serves blocks. That depends on numbers of blocks alone.
 */
export class ChainBlocks {
  constructor(
    readonly chain: HeaderChain,
    readonly parties: PartyBlocks,
    readonly upstream: BlockStore | undefined,
  ) {}

  get areFromParties(): boolean {
    return this.parties.areServed;
  }

  /** Returns whether this block and all newer ones come from the parties. */
  isFromParties(latest: Block, number: number): boolean {
    return this.areFromParties && this.parties.reaches(latest, number);
  }

  /** Returns whether this block and all newer ones come from the parties whether or not a request needs them. */
  isFollowed(latest: Block, number: number): boolean {
    return this.areFromParties && Math.max(0, number) >= this.parties.followedFrom(latest);
  }

  /** Returns the first block of the longest suffix that the parties are asked for. */
  firstOfSuffix(latest: Block): number {
    return this.parties.firstOfSuffix(latest);
  }

  /** Fails unless somebody can be asked for a block. */
  requireSource(latest: Block, number: number): void {
    if (this.upstream === undefined && !this.isFromParties(latest, number)) {
      throw this.lacksUpstream();
    }
  }

  /** Returns the error for what is older than the parties are asked for. */
  lacksUpstream(): ProviderError {
    if (this.chain.isCovered) {
      return notAtHand('This needs blocks that are not at hand.');
    }
    const { reach } = this.parties;
    const raise = reach < MAX_SUFFIX ? `'searchBlocks' raises that to ${MAX_SUFFIX}. ` : '';
    return failed(
      `Only the last ${reach} blocks come from the parties. ${raise}For older history, set 'upstream', which then ` +
        'learns which ranges of blocks you look at. A few of them can identify you.',
    );
  }

  /** Returns a block of the chain. */
  async block(latest: Block, number: number): Promise<VerifiedBlock> {
    return this.isFromParties(latest, number)
      ? (await this.one(latest, number)).block
      : this.store().block(latest, number);
  }

  /** Returns a block that is named by a tag, and so tells nothing of the user. */
  async tagged(latest: Block, header: BlockHeader): Promise<VerifiedBlock> {
    return this.isFromParties(latest, header.number) ? this.block(latest, header.number) : this.store().single(header);
  }

  /** Returns such a block with its receipts. */
  async taggedWithReceipts(latest: Block, header: BlockHeader): Promise<BlockReceipts> {
    return this.isFromParties(latest, header.number)
      ? this.one(latest, header.number)
      : this.store().singleWithReceipts(header);
  }

  /** Returns a block of the chain with its receipts. */
  async one(latest: Block, number: number): Promise<BlockReceipts> {
    return (await this.withReceipts(latest, only(number)))[0];
  }

  /** Returns blocks of the chain that lie in one aligned range, oldest first. */
  async withReceipts(latest: Block, wanted: Range): Promise<BlockReceipts[]> {
    return this.isFromParties(latest, wanted.first)
      ? this.parties.get(latest, wanted)
      : this.store().withReceipts(latest, wanted);
  }

  /** Returns the longest suffix, oldest first. A hash is searched in all of it, wherever it is. */
  suffix(latest: Block): Promise<BlockReceipts[]> {
    return this.parties.get(latest, { first: this.firstOfSuffix(latest), last: latest.number });
  }

  /** Returns blocks of one aligned range in which an own transaction is searched. The parties are asked as far as they reach. */
  async sinceSent(latest: Block, wanted: Range): Promise<VerifiedBlock[]> {
    if (await this.reachBack(latest, wanted.first)) {
      return (await this.parties.getOlder(latest, wanted)).map(({ block }) => block);
    }
    return this.isFromParties(latest, wanted.first)
      ? (await this.parties.get(latest, wanted)).map(({ block }) => block)
      : this.store().toSearch(latest, wanted);
  }

  /** Returns the receipts of the block in which that search of these blocks has found it, from whoever gave them. */
  async receiptsSinceSent(latest: Block, searched: Range, number: number): Promise<BlockReceipts> {
    if (await this.reachBack(latest, searched.first)) {
      return (await this.parties.getOlder(latest, only(number)))[0];
    }
    return this.isFromParties(latest, searched.first)
      ? this.one(latest, number)
      : (await this.store().withReceipts(latest, only(number)))[0];
  }

  /** Returns a header of the chain for that search. */
  async headerSinceSent(latest: Block, number: number): Promise<BlockHeader> {
    await this.reachBack(latest, number);
    return this.chain.header(latest, number);
  }

  /** Returns the block in an aligned range that has a transaction, by the upstream. */
  async find(latest: Block, range: Range, transaction: Hex): Promise<Block | undefined> {
    return this.store().find(latest, range, transaction);
  }

  /** Returns those of the upstream's blocks with a transaction that were verified before, on the chain or not. Asks nobody. */
  findAtHand(transaction: Hex): Block[] {
    return this.upstream?.findAtHand(transaction) ?? [];
  }

  /** If the parties keep a block that is older than any suffix, fetches the headers back to its range, and returns true. */
  private async reachBack(latest: Block, number: number): Promise<boolean> {
    const { first } = around(number, number);
    const isOlder =
      this.areFromParties &&
      !this.chain.isCovered &&
      !this.parties.reaches(latest, number) &&
      latest.number - first < MAX_PARTY_BLOCKS - ALIGNED;
    if (isOlder) {
      await this.chain.fetchFromParties(latest, first);
    }
    return isOlder;
  }

  private store(): BlockStore {
    if (this.upstream === undefined) {
      throw this.lacksUpstream();
    }
    return this.upstream;
  }
}
