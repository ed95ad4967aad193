import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { ALIGNED, piecesOf } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import { within } from '../clock.js';
import { failed } from '../rpc/rpc-error.js';
import { notAtHand } from '../blocks/header-chain.js';
import type { VerifiedBlock } from '../blocks/verified-block.js';
import type { BlockQueries } from './block-queries.js';
import type { SentStore } from './sent-store.js';
import { NONE, type Outcome, outcomeOf, type SentTransaction } from './sent-transaction.js';

/** The relay may lag, and take a transaction that is in a block already. */
const EARLIER = 2;
/** No reorg since the Merge was nearly so deep, and a wallet stays in use for longer after it has seen a receipt. */
const SETTLED_DEPTH = 32;
const MAX_WAIT_MILLIS = 25_000;

/** Looks for what became of sent transactions, from the block at which each was sent, however long ago. */
export class SentSearch {
  private readonly searching = new Map<Hex, Promise<SentTransaction | undefined>>();

  constructor(
    private readonly sent: SentStore,
    private readonly blocks: BlockQueries,
  ) {}

  /** Searches up to the latest block. If that takes long, it goes on in the background and this fails. */
  await(hash: Hex): Promise<SentTransaction | undefined> {
    return within(MAX_WAIT_MILLIS, this.inTurn(hash), () =>
      failed('The blocks since the transaction was sent are still being searched. Ask again.'),
    );
  }

  /** Begins a search, unless one runs. Whoever needs it hears why it has failed. */
  advance(hash: Hex): void {
    if (!this.searching.has(hash)) {
      this.inTurn(hash).catch(() => {});
    }
  }

  /** Returns whether the search for a transaction can go on in blocks that are fetched anyway. */
  needsNoFetch({ searched, sentAt }: SentTransaction, latest: Block): boolean {
    const { store } = this.blocks;
    const since = (sentAt ?? latest.number - ALIGNED) - EARLIER;
    if (searched === undefined) {
      return store.isFollowed(latest, since);
    }
    // After a reorg the search begins further back.
    const isOnChain =
      store.chain.knownFrom(latest.hash, latest.number - searched.number + 1).at(-1)?.hash === searched.hash;
    return store.isFollowed(latest, isOnChain ? searched.number : Math.max(since, searched.number - ALIGNED));
  }

  /** Searches for a transaction when the search for it that runs has ended. */
  private inTurn(hash: Hex): Promise<SentTransaction | undefined> {
    const next = (): Promise<SentTransaction | undefined> => this.searchOwn(hash);
    const search = (this.searching.get(hash) ?? Promise.resolve()).then(next, next).finally(() => {
      if (this.searching.get(hash) === search) {
        this.searching.delete(hash);
      }
    });
    this.searching.set(hash, search);
    return search;
  }

  /** Searches from the block at which a transaction was sent up to the latest one. */
  private async searchOwn(hash: Hex): Promise<SentTransaction | undefined> {
    // Only now: with a block from before the wait, another search's progress would look like a reorg.
    const latest = await this.blocks.names.head.latest();
    const known = this.sent.find(hash);
    if (known === undefined) {
      return undefined;
    }
    const { store } = this.blocks;
    const since = store.chain.isCovered
      ? Math.min(store.firstOfSuffix(latest), latest.number) + EARLIER
      : Math.max(0, latest.number - ALIGNED);
    const { searched, sentAt = since } = known;
    let one: SentTransaction = { ...known, sentAt };
    if (store.chain.isCovered && one.outcome === undefined && !this.needsNoFetch(one, latest)) {
      return this.searchAfterGap(one, latest);
    }
    let first = Math.max(0, Math.min(sentAt, latest.number) - EARLIER);
    if (searched !== undefined && (await this.isOnChain(one, searched, latest))) {
      first = searched.number + 1;
    } else if (searched !== undefined) {
      first = Math.max(first, Math.min(searched.number, latest.number) - ALIGNED);
      one = { ...one, searched: undefined, outcome: undefined, isSettled: false };
    }
    one = one.outcome === undefined ? await this.search(one, first, latest) : one;
    if (one.outcome !== undefined && !one.isSettled && latest.number - one.searched!.number >= SETTLED_DEPTH) {
      one = { ...one, isSettled: true };
      this.sent.update(one);
    }
    return one;
  }

  /** Under cover traffic, searches the blocks at hand. The gap before them stays to be searched, unless they have it. */
  private async searchAfterGap(one: SentTransaction, latest: Block): Promise<SentTransaction> {
    for (const found of await this.blocks.store.suffix(latest)) {
      if ((await outcomeIn(found.block, one, async () => found)) !== undefined) {
        return this.search(one, found.header.number, latest);
      }
    }
    throw notAtHand('The blocks since the transaction was sent are not all at hand, and it is in none that is.');
  }

  private async isOnChain(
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
    // No reorg is that deep, but a test chain may have begun anew.
    const known = chain.knownFrom(latest.hash, latest.number - number + 1).at(-1);
    return known?.number !== number || known.hash === hash;
  }

  private async search(from: SentTransaction, first: number, latest: Block): Promise<SentTransaction> {
    let one = from;
    for (const piece of piecesOf({ first, last: latest.number })) {
      for (const block of await this.blocks.store.sinceSent(latest, piece)) {
        const { number, hash } = block.header;
        const outcome = await outcomeIn(block, one, () => this.blocks.store.receiptsSinceSent(latest, piece, number));
        one = { ...one, searched: { number, hash }, outcome };
        if (one.outcome !== undefined) {
          this.sent.update(one);
          return one;
        }
      }
      this.sent.update(one);
    }
    return one;
  }
}

async function outcomeIn(
  { transactions }: VerifiedBlock,
  { hash, pending }: SentTransaction,
  receipts: () => Promise<BlockReceipts>,
): Promise<Outcome | undefined> {
  const index = transactions.findIndex((one) => one.hash === hash);
  if (index >= 0) {
    return outcomeOf(await receipts(), index);
  }
  const isReplaced = transactions.some((one) => one.nonce === pending?.nonce && one.sender === pending.from);
  return isReplaced ? NONE : undefined;
}
