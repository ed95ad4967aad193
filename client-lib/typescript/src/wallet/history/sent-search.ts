import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { ALIGNED, piecesOf } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import { within } from '../clock.js';
import { failed } from '../rpc/rpc-error.js';
import { notCachedError } from '../blocks/header-chain.js';
import type { BlockQueries } from './block-queries.js';
import type { SentStore } from './sent-store.js';
import { asOwn, isDeep, NONE, outcomeOf, type SentTransaction } from './sent-transaction.js';

/**
 * The search for a transaction starts this many blocks before the submission, since a lagging node may accept a
 * transaction that is already mined.
 */
const LOOKBACK_BLOCKS = 2;
const MAX_WAIT_MILLIS = 25_000;

/**
 * Finds out whether the user's transactions were mined or replaced, by scanning all blocks since each transaction's
 * submission.
 */
export class SentSearch {
  private readonly searching = new Map<Hex, Promise<SentTransaction | undefined>>();

  constructor(
    private readonly sent: SentStore,
    private readonly blocks: BlockQueries,
  ) {}

  /**
   * Searches for a sent transaction up to the latest block. On a timeout this throws, and the search continues in the
   * background.
   */
  await(hash: Hex): Promise<SentTransaction | undefined> {
    return within(MAX_WAIT_MILLIS, this.enqueueSearch(hash), () =>
      failed('The blocks since the transaction was sent are still being searched. Try again.'),
    );
  }

  /**
   * Starts a background search for a sent transaction, unless one is running. Errors are ignored: a request for the
   * receipt searches again and reports them.
   */
  advance(hash: Hex): void {
    if (!this.searching.has(hash)) {
      this.enqueueSearch(hash).catch(() => {});
    }
  }

  /** Returns whether the search for a sent transaction needs only prefetched blocks, and so causes no extra traffic. */
  needsNoFetch({ searched, sentAt }: SentTransaction, latest: Block): boolean {
    const { store } = this.blocks;
    const since = (sentAt ?? this.assumedSentAt(latest)) - LOOKBACK_BLOCKS;
    if (searched === undefined) {
      return store.isSearchable(latest, since);
    }
    // If the last searched block was reorged out, the search restarts up to 64 blocks earlier.
    const isOnChain =
      store.chain.cachedAncestry(latest.hash, latest.number - searched.number + 1).at(-1)?.hash === searched.hash;
    return store.isSearchable(latest, isOnChain ? searched.number : Math.max(since, searched.number - ALIGNED));
  }

  /** A transaction that was sent without a latest block is searched as far back as one that was sent elsewhere. */
  private assumedSentAt(latest: Block): number {
    return Math.min(this.blocks.store.firstOfSuffix(latest), latest.number) + LOOKBACK_BLOCKS;
  }

  /** Queues a search for this transaction behind any search for it that is already running. */
  private enqueueSearch(hash: Hex): Promise<SentTransaction | undefined> {
    const next = (): Promise<SentTransaction | undefined> => this.searchOwn(hash);
    const search = (this.searching.get(hash) ?? Promise.resolve()).then(next, next).finally(() => {
      if (this.searching.get(hash) === search) {
        this.searching.delete(hash);
      }
    });
    this.searching.set(hash, search);
    return search;
  }

  /** Searches for a transaction in the blocks from its submission up to the chain head. */
  private async searchOwn(hash: Hex): Promise<SentTransaction | undefined> {
    // Read the chain head only after the previous search for this transaction has ended. A head read earlier could be
    // behind that search's last block, and the chain would seem to have reorged.
    const latest = await this.blocks.names.head.latest();
    const known = this.sent.find(hash);
    if (known === undefined) {
      return undefined;
    }
    const { store } = this.blocks;
    const { searched, sentAt = this.assumedSentAt(latest) } = known;
    let one: SentTransaction = { ...known, sentAt };
    if (store.chain.hasCoverTraffic && one.outcome === undefined && !this.needsNoFetch(one, latest)) {
      return this.searchAfterGap(one, latest);
    }
    let first = Math.max(0, Math.min(sentAt, latest.number) - LOOKBACK_BLOCKS);
    if (searched !== undefined && (await this.verifyCanonical(one, searched, latest))) {
      first = searched.number + 1;
    } else if (searched !== undefined) {
      first = Math.max(first, Math.min(searched.number, latest.number) - ALIGNED);
      one = { ...one, searched: undefined, outcome: undefined, isSettled: false };
    }
    one = one.outcome === undefined ? await this.search(one, first, latest) : one;
    if (!one.isSettled && isDeep(one, latest)) {
      one = { ...one, isSettled: true };
      this.sent.update(one);
    }
    return one;
  }

  /**
   * Searches only cached blocks for a sent transaction, although some blocks since the submission are missing. The
   * wallet sends cover traffic, and fetching the missing blocks would show the parties that the user is active. Without
   * a match, throws and records no progress.
   */
  private async searchAfterGap(one: SentTransaction, latest: Block): Promise<SentTransaction> {
    for (const found of await this.blocks.store.suffix(latest)) {
      if ((await found.block.transactions.indexOfOwn(asOwn(one))) >= 0) {
        return this.search(one, found.header.number, latest);
      }
    }
    throw notCachedError(
      'The blocks since the transaction was sent are not all cached, and it is not in the cached ones.',
    );
  }

  private async verifyCanonical(
    one: SentTransaction,
    { number, hash }: NonNullable<SentTransaction['searched']>,
    latest: Block,
  ): Promise<boolean> {
    const { chain } = this.blocks.names;
    if (number > latest.number) {
      return false;
    }
    if (!one.isSettled) {
      return (await this.blocks.store.headerSinceSent(latest, number)).hash === hash;
    }
    // The block is too deep for a reorg. Still compare it with cached headers, in case a devnet was reset.
    const known = chain.cachedAncestry(latest.hash, latest.number - number + 1).at(-1);
    return known?.number !== number || known.hash === hash;
  }

  private async search(from: SentTransaction, first: number, latest: Block): Promise<SentTransaction> {
    let one = from;
    for (const piece of piecesOf({ first, last: latest.number })) {
      for (const { block, receipts } of await this.blocks.store.blocksSinceSent(latest, piece)) {
        const { number, hash } = block.header;
        const index = await block.transactions.indexOfOwn(asOwn(one));
        one = { ...one, searched: { number, hash } };
        if (index >= 0) {
          return this.saveFound(one, await receipts(), index);
        }
      }
      this.sent.update(one);
    }
    return one;
  }

  /**
   * Saves what has used a transaction's nonce. That is the user's own from now on, and pending again after a reorg.
   * Libraries ask for a replacement's receipt, and a search for its hash would show the parties when it was mined.
   */
  private saveFound(searched: SentTransaction, block: BlockReceipts, index: number): SentTransaction {
    const mined = block.block.transactions.at(index);
    if (mined.hash !== searched.hash && !block.hasReceipt(index)) {
      const replaced = { ...searched, outcome: NONE };
      this.sent.update(replaced);
      return replaced;
    }
    const found = { ...searched, outcome: outcomeOf(block, index) };
    const one = mined.hash === found.hash ? found : { ...found, outcome: NONE };
    const last = this.sent.withNonce(mined.sender, Number(mined.nonce));
    if (last?.hash !== mined.hash || last.isDropped) {
      this.sent.add({
        ...found,
        hash: mined.hash,
        pending: mined.json(),
        isAccepted: true,
        isDropped: false,
        mayBeMined: false,
      });
    }
    this.sent.update(one);
    return { ...one, sequence: (this.sent.find(one.hash) ?? one).sequence };
  }
}
