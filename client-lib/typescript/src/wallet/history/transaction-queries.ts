import type { Block } from '../../read/account.js';
import { ALIGNED, around, only, piecesOf, type Range } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import type { Json } from '../blocks/rlp-shape.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import type { Blocks } from './block-queries.js';
import { ageOf, type Outcome, PENDING_BLOCKS, type Sent, type SentStore } from './sent-store.js';

/** The relay may lag, and take a transaction that is in a block already. */
const EARLIER = 2;
const MAX_AWAITED = 4096;
const MAX_WAIT_MILLIS = 25_000;

/** Finds transactions and receipts by their hashes: the user's own however old, those of others within a limit. */
export class Transactions {
  /** Hashes whose receipts were asked for in vain. Secret. */
  private readonly awaited = new Recent<Hex, true>(MAX_AWAITED);
  private readonly searching = new Map<Hex, Promise<Sent | undefined>>();

  constructor(
    private readonly blocks: Blocks,
    private readonly sent: SentStore,
  ) {}

  /** Answers eth_getTransactionReceipt. */
  async receipt(hash: Hex): Promise<Json | null> {
    const { outcome, isSure } = await this.find(hash);
    if (!isSure) {
      this.awaited.set(hash, true);
      throw this.notFound();
    }
    return outcome?.receipt ?? null;
  }

  /** Answers eth_getTransactionByHash. */
  async transaction(hash: Hex): Promise<Json | null> {
    const { outcome, pending, isSure } = await this.find(hash);
    // Who has asked for the receipt waits for a transaction that was sent elsewhere, and takes null for "not yet".
    if (!isSure && !this.awaited.get(hash)) {
      throw this.notFound();
    }
    return outcome === undefined ? (pending ?? null) : outcome.transaction;
  }

  /** Looks for the transactions that are open in new blocks, and keeps following for them. */
  async advance(latest: Block): Promise<void> {
    for (const one of this.sent.all()) {
      if (!one.isSettled && ageOf(one, latest) <= PENDING_BLOCKS) {
        if (one.outcome === undefined) {
          this.blocks.keepFollowing(latest);
        }
        if (!this.searching.has(one.hash)) {
          // Whoever needs it hears why it has failed.
          this.own(one.hash).catch(() => {});
        }
      }
    }
  }

  private async find(
    hash: Hex,
  ): Promise<{ outcome: Outcome | undefined; pending?: Json | undefined; isSure: boolean }> {
    const latest = await this.blocks.names.latest();
    const known = this.sent.find(hash);
    if (known?.outcome === undefined) {
      this.blocks.keepFollowing(latest);
    }
    const own = known && structuredClone(await this.ownInTime(hash));
    // A relay may take a transaction that was mined long before, or not answer. So one that does not come is searched
    // like those of others, once the upstream has seen from the following of blocks that it does not.
    const due = around(latest.number, latest.number).first - ALIGNED;
    const isSure = own?.outcome !== undefined || (own?.isAccepted && (own.sentAt ?? due) >= due);
    const oldest = Math.max(0, latest.number - this.blocks.limits.searchBlocks + 1);
    const range = { first: around(oldest, latest.number).first, last: latest.number };
    const outcome = isSure ? own?.outcome : await this.ofOthers(hash, range, latest);
    return {
      outcome,
      pending: own && this.sent.isPending(own, latest) ? own.pending : undefined,
      isSure: own !== undefined || outcome !== undefined || range.first === 0,
    };
  }

  /** If the search takes long, it goes on in the background and this fails. */
  private ownInTime(hash: Hex): Promise<Sent | undefined> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const late = new Promise<never>((_, reject) => {
      const why = failed('The blocks since the transaction was sent are still being searched. Ask again.');
      timer = setTimeout(() => reject(why), MAX_WAIT_MILLIS);
    });
    return Promise.race([this.own(hash), late]).finally(() => clearTimeout(timer));
  }

  /** Searches for a transaction when the search for it that runs has ended. */
  private own(hash: Hex): Promise<Sent | undefined> {
    const next = (): Promise<Sent | undefined> => this.searchOwn(hash);
    const search = (this.searching.get(hash) ?? Promise.resolve()).then(next, next).finally(() => {
      if (this.searching.get(hash) === search) {
        this.searching.delete(hash);
      }
    });
    this.searching.set(hash, search);
    return search;
  }

  private async ofOthers(hash: Hex, range: Range, latest: Block): Promise<Outcome | undefined> {
    const { store } = this.blocks;
    for (const piece of piecesOf(range).reverse()) {
      const number = await store.find(latest, piece, hash);
      if (number !== undefined) {
        return outcomeIn((await store.withReceipts(latest, only(number)))[0], { hash });
      }
    }
    return undefined;
  }

  /** Searches from the block at which a transaction was sent up to the latest one. */
  private async searchOwn(hash: Hex): Promise<Sent | undefined> {
    // Only now: with a block from before the wait, another search's progress would look like a reorg.
    const latest = await this.blocks.names.latest();
    const known = this.sent.find(hash);
    if (known === undefined) {
      return undefined;
    }
    const { searched, sentAt = Math.max(0, latest.number - ALIGNED) } = known;
    let one: Sent = { ...known, sentAt };
    let first = Math.max(0, Math.min(sentAt, latest.number) - EARLIER);
    if (searched !== undefined && (await this.isOnChain(one, searched, latest))) {
      first = searched.number + 1;
    } else if (searched !== undefined) {
      first = Math.max(first, Math.min(searched.number, latest.number) - ALIGNED);
      one = { ...one, searched: undefined, outcome: undefined, isSettled: false };
    }
    one = one.outcome === undefined ? await this.search(one, first, latest) : one;
    if (one.outcome !== undefined && !one.isSettled && latest.number - one.searched!.number >= ALIGNED) {
      one = { ...one, isSettled: true };
      this.sent.update(one);
    }
    return one;
  }

  private async isOnChain(one: Sent, { number, hash }: NonNullable<Sent['searched']>, latest: Block): Promise<boolean> {
    const { chain } = this.blocks.names;
    if (number > latest.number) {
      return false;
    }
    if (!one.isSettled) {
      return (await chain.header(latest, number)).hash === hash;
    }
    // No reorg is that deep, but a test chain may have begun anew.
    const known = chain.knownFrom(latest.hash, latest.number - number + 1).at(-1);
    return known?.number !== number || known.hash === hash;
  }

  private async search(from: Sent, first: number, latest: Block): Promise<Sent> {
    let one = from;
    for (const piece of piecesOf({ first, last: latest.number })) {
      for (const block of await this.blocks.store.withReceipts(latest, piece)) {
        const { number, hash } = block.header;
        one = { ...one, searched: { number, hash }, outcome: outcomeIn(block, one) };
        if (one.outcome !== undefined) {
          this.sent.update(one);
          return one;
        }
      }
      this.sent.update(one);
    }
    return one;
  }

  /** Null would mean that there is no such transaction; a wallet would call a paid one dropped. */
  private notFound(): ProviderError {
    return failed(
      `The transaction is not in the last ${this.blocks.limits.searchBlocks} blocks (searchBlocks), and was not sent ` +
        'through this provider. It may be pending, or older.',
    );
  }
}

function outcomeIn(receipts: BlockReceipts, { hash, pending }: Pick<Sent, 'hash' | 'pending'>): Outcome | undefined {
  const { transactions } = receipts.block;
  const index = transactions.findIndex((one) => one.hash === hash);
  if (index >= 0) {
    return { transaction: receipts.block.transaction(index), receipt: receipts.receipt(index) };
  }
  const isReplaced = transactions.some((one) => one.nonce === pending?.nonce && one.sender === pending.from);
  return isReplaced ? { transaction: null, receipt: null } : undefined;
}
