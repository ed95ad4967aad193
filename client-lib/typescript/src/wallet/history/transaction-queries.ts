import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Recent } from '../../recent.js';
import { ALIGNED, around, piecesOf } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import type { Json } from '../blocks/rlp-shape.js';
import type { Clock } from '../clock.js';
import type { WaitingGate } from '../gate/waiting-gate.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import type { BlockQueries } from './block-queries.js';
import { SentSearch } from './sent-search.js';
import type { SentStore } from './sent-store.js';
import { ageOf, MAX_PENDING_BLOCKS, NONE, type Outcome, outcomeOf, type SentTransaction } from './sent-transaction.js';

const MAX_AWAITED = 4096;
/** A transaction counts as awaited for this long after its receipt was last asked for. */
const AWAITED_MILLIS = 60_000;

/** Finds transactions and receipts by hash: at any age if this wallet sent them, otherwise only in recent blocks. */
export class TransactionQueries {
  /** When eth_getTransactionReceipt has last found nothing, by hash. The hashes could identify the user. */
  private readonly awaited = new Recent<Hex, number>(MAX_AWAITED);
  private readonly search: SentSearch;

  /**
   * @param keepFollowing called with the latest block while a transaction is pending, to keep block prefetching active
   */
  constructor(
    private readonly blocks: BlockQueries,
    private readonly keepFollowing: (latest: Block) => void,
    private readonly sent: SentStore,
    private readonly gate: WaitingGate,
    private readonly clock: Clock,
  ) {
    this.search = new SentSearch(sent, blocks);
  }

  /**
   * Waits until a request may learn whether this transaction is the user's. But if a followed block has the transaction,
   * returns that answer, which is the same for everybody's.
   */
  async admit(hash: Hex, signal: AbortSignal | undefined): Promise<Outcome | undefined> {
    const { store, names } = this.blocks;
    const latest = await names.head.latest();
    const findCached = (): Outcome | undefined =>
      outcomeIn(
        store.parties.cached().filter(({ isWhole }) => isWhole),
        hash,
        ({ header }) =>
          store.isFollowed(latest, header.number) && names.chain.descendsFrom(names.head.last ?? latest, header),
      );
    let known = findCached();
    if (known === undefined) {
      await this.gate.pass(hash, () => ((known = findCached()) ?? this.sent.find(hash)) !== undefined, signal);
    }
    const followsSuffix = !store.areFromParties || store.isFollowed(latest, store.firstOfSuffix(latest));
    if (known !== undefined && !followsSuffix && this.sent.find(hash) === undefined) {
      // The parties see the same search wherever a stranger's transaction lies.
      void store.suffix(latest).catch(() => {});
    }
    return known;
  }

  /** Answers eth_getTransactionReceipt. */
  async receipt(hash: Hex): Promise<Json | null> {
    const outcome = await this.find(hash);
    if (outcome === undefined) {
      this.awaited.set(hash, this.clock.now());
      throw this.notFound();
    }
    this.blocks.own.noteAnswer(hash);
    return outcome.receipt;
  }

  /** Answers eth_getTransactionByHash. */
  async transaction(hash: Hex): Promise<Json | null> {
    const outcome = await this.find(hash);
    // An unknown hash is an error, since the transaction may be older than the searched blocks. But a caller that has
    // just polled for the receipt is waiting for the transaction to be mined, and gets null.
    if (outcome === undefined && this.clock.now() - (this.awaited.get(hash) ?? -Infinity) >= AWAITED_MILLIS) {
      throw this.notFound();
    }
    this.blocks.own.noteAnswer(hash);
    return (outcome ?? NONE).transaction;
  }

  /** Searches new blocks for the user's pending transactions, and keeps block prefetching active while any remain. */
  advance(latest: Block): void {
    for (const one of this.sent.all()) {
      if (this.blocks.store.areFromParties) {
        this.blocks.store.parties.anchorWindow(latest);
      }
      const maySearch = !this.blocks.store.areFromParties || this.search.needsNoFetch(one, latest);
      if (maySearch && !one.isSettled && ageOf(one, latest) <= MAX_PENDING_BLOCKS) {
        if (one.outcome === undefined) {
          this.keepFollowing(latest);
        }
        this.search.advance(one.hash);
      }
    }
  }

  /**
   * Looks up a transaction and its receipt. Returns undefined if the search is inconclusive: the transaction may be
   * older than the searched blocks.
   */
  private async find(hash: Hex): Promise<Outcome | undefined> {
    const { store, names } = this.blocks;
    const latest = await names.head.latest();
    const own = await this.own(hash, latest);
    let outcome = own?.outcome;
    if (outcome === undefined && own !== undefined && store.areFromParties) {
      // The transaction may have been broadcast elsewhere and mined before we submitted it. Check only cached blocks:
      // fetching more would tell the parties that the wallet awaits a receipt.
      outcome = outcomeIn(store.parties.cached(), hash, ({ header }) => names.chain.descendsFrom(latest, header));
    } else if (outcome === undefined && !(own !== undefined && isRecentlyAccepted(own, latest))) {
      outcome = await this.searchRecentBlocks(hash, latest);
    }
    if (outcome !== undefined) {
      return outcome;
    }
    if (own?.mayBeMined && !this.blocks.limits.nullReceipts) {
      throw failed(
        "The transaction's nonce is used, but not in a block since it was sent through this provider. It may have been mined earlier.",
      );
    }
    if (own !== undefined && this.sent.isPending(own, latest)) {
      return { transaction: own.pending ?? null, receipt: null };
    }
    const isExhaustive = this.searchedFrom(latest) === 0 && !store.parties.memory.hasGaps;
    const isAbsent = own !== undefined || isExhaustive || this.blocks.limits.nullReceipts;
    return isAbsent ? NONE : undefined;
  }

  private async own(hash: Hex, latest: Block): Promise<SentTransaction | undefined> {
    const known = this.sent.find(hash);
    if (known?.outcome === undefined) {
      this.keepFollowing(latest);
    }
    return known && this.search.await(hash);
  }

  private async searchRecentBlocks(hash: Hex, latest: Block): Promise<Outcome | undefined> {
    const { store, names } = this.blocks;
    const inSuffix = store.areFromParties ? outcomeIn(await store.suffix(latest), hash) : undefined;
    if (inSuffix !== undefined) {
      return inSuffix;
    }
    const last = store.areFromParties ? store.firstOfSuffix(latest) - 1 : latest.number;
    const searched = { first: this.searchedFrom(latest), last };
    for (const block of store.findCached(hash)) {
      // A cached block contains the transaction. Return early only if that block precedes the `searched` range. The
      // loop below scans that range regardless of cache hits.
      if (block.number < searched.first && (await names.chain.header(latest, block.number)).hash === block.hash) {
        return outcomeIn([await store.blockWithReceipts(latest, block.number)], hash);
      }
    }
    for (const range of piecesOf(searched).reverse()) {
      const block = await store.find(latest, range, hash);
      if (block !== undefined) {
        return outcomeIn([await store.blockWithReceipts(latest, block.number)], hash);
      }
    }
    return undefined;
  }

  /** Returns the oldest block to search for a transaction that this wallet did not send. */
  private searchedFrom(latest: Block): number {
    const { store, limits } = this.blocks;
    const oldest = Math.max(0, latest.number - limits.searchBlocks + 1);
    return store.areFromParties && (store.upstream === undefined || oldest >= store.firstOfSuffix(latest))
      ? store.firstOfSuffix(latest)
      : around(oldest, oldest).first;
  }

  /**
   * Returns the error for a transaction outside the searched blocks. Answering null could make a wallet show a mined
   * transaction as dropped.
   */
  private notFound(): ProviderError {
    const { store, limits } = this.blocks;
    const count = store.upstream ? limits.searchBlocks : store.parties.reach;
    const searched = store.chain.hasCoverTraffic
      ? 'the blocks that cover traffic has cached'
      : `the last ${count} blocks (searchBlocks; more than 256 need an upstream)`;
    const gaps = store.parties.memory.hasGaps ? " Blocks that do not fit into 'blockMemory' were left out." : '';
    return failed(
      `The transaction is not in ${searched}, and was not sent through this provider. It may be pending, or older. To get ` +
        `null instead, set nullReceipts.${gaps}`,
    );
  }
}

function outcomeIn(
  searched: readonly BlockReceipts[],
  hash: Hex,
  counts: (block: BlockReceipts) => boolean = () => true,
): Outcome | undefined {
  for (const block of searched) {
    const index = block.block.transactions.publicHashes.indexOf(hash);
    if (index >= 0 && counts(block)) {
      block.requireWhole();
      return outcomeOf(block, index);
    }
  }
  return undefined;
}

/**
 * Returns whether the user's transaction was submitted successfully within the last 64 to 127 blocks. During that
 * period, the search covers only blocks since the submission. Afterwards the search also covers older blocks, in case
 * the transaction was mined before the submission. The wider search tells the upstream nothing new: the wallet's
 * continued block fetches already show that a transaction is pending.
 */
function isRecentlyAccepted({ isAccepted, sentAt }: SentTransaction, latest: Block): boolean {
  const since = around(latest.number, latest.number).first - ALIGNED;
  return isAccepted && (sentAt ?? since) >= since;
}
