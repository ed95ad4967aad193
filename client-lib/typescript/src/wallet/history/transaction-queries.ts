import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Recent } from '../../recent.js';
import { ALIGNED, around, piecesOf } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import type { Json } from '../blocks/rlp-shape.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import type { BlockQueries } from './block-queries.js';
import { SentSearch } from './sent-search.js';
import type { SentStore } from './sent-store.js';
import { ageOf, NONE, type Outcome, outcomeOf, PENDING_BLOCKS, type SentTransaction } from './sent-transaction.js';

const MAX_AWAITED = 4096;

/** Finds transactions and receipts by their hashes: the user's own however old, those of others within a limit. */
export class TransactionQueries {
  /** Hashes whose receipts were asked for in vain. Secret. */
  private readonly awaited = new Recent<Hex, true>(MAX_AWAITED);
  private readonly search: SentSearch;

  /** @param keepGoing hears at which block a transaction is open */
  constructor(
    private readonly blocks: BlockQueries,
    private readonly keepGoing: (latest: Block) => void,
    private readonly sent: SentStore,
  ) {
    this.search = new SentSearch(sent, blocks);
  }

  /** Answers eth_getTransactionReceipt. */
  async receipt(hash: Hex): Promise<Json | null> {
    const outcome = await this.find(hash);
    if (outcome === undefined) {
      this.awaited.set(hash, true);
      throw this.notFound();
    }
    return outcome.receipt;
  }

  /** Answers eth_getTransactionByHash. */
  async transaction(hash: Hex): Promise<Json | null> {
    const outcome = await this.find(hash);
    // Who has asked for the receipt waits for a transaction that was sent elsewhere, and takes null for "not yet".
    if (outcome === undefined && !this.awaited.get(hash)) {
      throw this.notFound();
    }
    return (outcome ?? NONE).transaction;
  }

  /** Looks for the transactions that are open in new blocks, and keeps the follower going for them. */
  advance(latest: Block): void {
    for (const one of this.sent.all()) {
      const isFree = !this.blocks.store.areFromParties || this.search.needsNoFetch(one, latest);
      if (isFree && !one.isSettled && ageOf(one, latest) <= PENDING_BLOCKS) {
        if (one.outcome === undefined) {
          this.keepGoing(latest);
        }
        this.search.advance(one.hash);
      }
    }
  }

  /** Returns what a wallet gets for a hash; nothing if the transaction may be older than the search has reached. */
  private async find(hash: Hex): Promise<Outcome | undefined> {
    const { store, names } = this.blocks;
    const latest = await names.head.latest();
    const own = await this.own(hash, latest);
    let outcome = own?.outcome;
    if (outcome === undefined && own !== undefined && store.areFromParties) {
      // A relay may take one that was mined before. A suffix would tell the parties that the wallet waits.
      outcome = outcomeIn(store.parties.atHand(), hash, ({ header }) => names.chain.links(latest, header));
    } else if (outcome === undefined && !(own !== undefined && isExpected(own, latest))) {
      outcome = await this.ofOthers(hash, latest);
    }
    if (outcome !== undefined) {
      return outcome;
    }
    if (own !== undefined && this.sent.isPending(own, latest)) {
      return { transaction: own.pending ?? null, receipt: null };
    }
    const isAbsent = own !== undefined || this.searchedFrom(latest) === 0 || this.blocks.limits.nullReceipts;
    return isAbsent ? NONE : undefined;
  }

  private async own(hash: Hex, latest: Block): Promise<SentTransaction | undefined> {
    const known = this.sent.find(hash);
    if (known?.outcome === undefined) {
      this.keepGoing(latest);
    }
    // A copy, since libraries change what they get.
    return known && structuredClone(await this.search.await(hash));
  }

  private async ofOthers(hash: Hex, latest: Block): Promise<Outcome | undefined> {
    const { store, names } = this.blocks;
    const inSuffix = store.areFromParties ? outcomeIn(await store.suffix(latest), hash) : undefined;
    if (inSuffix !== undefined) {
      return inSuffix;
    }
    const last = store.areFromParties ? store.firstOfSuffix(latest) - 1 : latest.number;
    const searched = { first: this.searchedFrom(latest), last };
    for (const block of store.findAtHand(hash)) {
      // The newer blocks are searched in whole ranges below, whichever of them are at hand.
      if (block.number < searched.first && (await names.chain.header(latest, block.number)).hash === block.hash) {
        return outcomeIn([await store.one(latest, block.number)], hash);
      }
    }
    for (const range of piecesOf(searched).reverse()) {
      const block = await store.find(latest, range, hash);
      if (block !== undefined) {
        return outcomeIn([await store.one(latest, block.number)], hash);
      }
    }
    return undefined;
  }

  /** Returns the oldest block in which a transaction of others is searched. */
  private searchedFrom(latest: Block): number {
    const { store, limits } = this.blocks;
    const oldest = Math.max(0, latest.number - limits.searchBlocks + 1);
    return store.areFromParties && (store.upstream === undefined || oldest >= store.firstOfSuffix(latest))
      ? store.firstOfSuffix(latest)
      : around(oldest, oldest).first;
  }

  /** Null would mean that there is no such transaction; a wallet would call a paid one dropped. */
  private notFound(): ProviderError {
    const { store, limits } = this.blocks;
    const count = store.upstream ? limits.searchBlocks : store.parties.reach;
    const searched = store.chain.isCovered
      ? 'the blocks that cover traffic has at hand'
      : `the last ${count} blocks (searchBlocks; more than 256 need an upstream)`;
    return failed(
      `The transaction is not in ${searched}, and was not sent through this provider. It may be pending, or older. To get ` +
        'null instead, set nullReceipts.',
    );
  }
}

function outcomeIn(
  searched: readonly BlockReceipts[],
  hash: Hex,
  counts: (block: BlockReceipts) => boolean = () => true,
): Outcome | undefined {
  for (const block of searched) {
    const index = block.block.transactions.findIndex((one) => one.hash === hash);
    if (index >= 0 && counts(block)) {
      return outcomeOf(block, index);
    }
  }
  return undefined;
}

/**
 * Returns whether the user's transaction is looked for in new blocks alone. A relay may take one that was mined long
 * before, or not answer. So one that does not come is searched like those of others, once the upstream has seen from the
 * following of blocks that it does not.
 */
function isExpected({ isAccepted, sentAt }: SentTransaction, latest: Block): boolean {
  const since = around(latest.number, latest.number).first - ALIGNED;
  return isAccepted && (sentAt ?? since) >= since;
}
