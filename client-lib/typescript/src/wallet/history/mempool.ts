import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Recent } from '../../recent.js';
import { nonceAfter } from '../blocks/authorizations.js';
import type { Json } from '../blocks/rlp-shape.js';
import { within } from '../clock.js';
import type { WaitingGate } from '../gate/waiting-gate.js';
import type { PendingTransactions } from './pending-transactions.js';
import type { Relay } from './relay.js';
import type { SentStore } from './sent-store.js';
import { ageOf, MAX_PENDING_BLOCKS, type SentTransaction } from './sent-transaction.js';

/** A transaction counts for this number of blocks without a question. Private relays hide it for that long. */
const GRACE_BLOCKS = 25;
/** Long enough for two new circuits of Tor. A later answer counts for the next request. */
const MAX_WAIT_MILLIS = 20_000;
const MAX_ANSWERS = 256;
/** Bounds on the transactions that run before a call. Their data may be that of one transaction of the largest size. */
const MAX_EARLIER = 16;
const MAX_EARLIER_CHARS = 300_000;

/**
 * Keeps the user's pending transactions in step with the relay's mempool. A question shows the relay that the sender is
 * online, so it is asked only for a request whose answer depends on it, never in the background.
 */
export class Mempool {
  /** By transaction and block, so that polling repeats no question. */
  private readonly answers = new Recent<string, Promise<boolean>>(MAX_ANSWERS);

  /** @param cachedNonce returns an account's nonce `depth` blocks before a block, if it is known without a lookup */
  constructor(
    private readonly sent: SentStore,
    private readonly pending: PendingTransactions,
    private readonly relay: Relay | undefined,
    private readonly latest: () => Block | undefined,
    private readonly cachedNonce: (account: Hex, block: Hex, depth: number) => bigint | undefined,
    private readonly gate: WaitingGate,
  ) {}

  /** Waits until a request may learn of this sender's pending transactions. */
  admit(sender: Hex, signal: AbortSignal | undefined): Promise<void> {
    const hasPending = (): boolean => this.sent.all().some((one) => one.pending?.from === sender && !one.isSettled);
    return this.gate.pass(sender, hasPending, signal);
  }

  /** Returns the pending nonce of a sender who has `nonce` at this block. */
  async nextNonce(sender: Hex, nonce: number, block: Block): Promise<number> {
    await this.completeAll();
    await awaitRelay(this.checkFrom(sender, nonce, block));
    const next = this.sent.nextNonce(sender, nonce, block);
    // The questions end at the first that fails, so they may not have reached the transaction with this nonce.
    this.dropIfExpired(this.sent.withNonce(sender, next), block);
    return next;
  }

  /** Returns a sender's first transactions that have not been found in this block or before it. Asks nobody. */
  missingFrom(block: Block, sender: Hex): Json[] {
    let chars = 0;
    return this.sent
      .all()
      .filter(
        ({ pending, outcome, searched }) => pending?.from === sender && !(outcome && searched!.number <= block.number),
      )
      .filter((one) => this.sent.isPending(one, block))
      .map(({ pending }) => pending!)
      .sort((one, other) => Number(one.nonce) - Number(other.nonce))
      .slice(0, MAX_EARLIER)
      .filter((one) => (chars += JSON.stringify(one).length) <= MAX_EARLIER_CHARS);
  }

  completeAll(): Promise<void> {
    return this.complete(this.sent.all());
  }

  /** Answers eth_getTransactionByHash with what `find` returns, unless that is a transaction which was dropped. */
  async transaction(hash: Hex, find: () => Promise<Json | null>): Promise<Json | null> {
    await this.complete(this.sent.all().filter((one) => one.hash === hash));
    const found = await find();
    const [one, block] = [this.sent.find(hash), this.latest()];
    if (found?.blockHash !== null || one === undefined || block === undefined) {
      return found;
    }
    if (!this.tryEndByNonce(one)) {
      await awaitRelay(this.check(one, block));
    }
    return this.sent.find(hash)?.mayBeMined ? find() : this.sent.isPending(one, block) ? found : null;
  }

  /** Answers eth_getTransactionReceipt with what `find` returns. */
  async receipt(hash: Hex, find: () => Promise<Json | null>): Promise<Json | null> {
    const found = await find();
    const one = this.sent.find(hash);
    return one !== undefined && this.tryEndByNonce(one) ? find() : found;
  }

  /** Ends the wait for each transaction whose nonce is known to be used. Asks nobody. */
  endUsedNonces(): void {
    this.sent.all().forEach((one) => this.tryEndByNonce(one));
  }

  /**
   * Ends the wait for a transaction if its nonce is used, although no block since its submission has used it. Unless another
   * transaction or an authorization (EIP-7702) is known to have taken the nonce, it may have been mined long ago. A lookup for this would show the parties that the wallet waits.
   */
  private tryEndByNonce(one: SentTransaction): boolean {
    const { pending, searched, sentAt, outcome, isDropped } = one;
    if (pending === undefined || searched === undefined || outcome !== undefined || isDropped) {
      return false;
    }
    const isUsed = (depth: number): boolean | undefined => {
      const nonce = this.cachedNonce(pending.from, searched.hash, depth);
      return nonce === undefined ? undefined : nonce > BigInt(pending.nonce);
    };
    if (!isUsed(0)) {
      return false;
    }
    const wasFree = isUsed(searched.number - (sentAt ?? searched.number)) === false;
    const isReplaced = this.sent
      .all()
      .some(
        (other) =>
          other.outcome?.receipt && other.pending?.from === pending.from && other.pending?.nonce === pending.nonce,
      );
    this.sent.amend(one, { isDropped: true, mayBeMined: !wasFree && !isReplaced });
    return true;
  }

  /** Asks the signing wallet again for those of these transactions of which it has told only the hash. */
  private async complete(all: readonly SentTransaction[]): Promise<void> {
    const block = this.latest();
    const lacking = all.filter((one) => !one.pending && !one.outcome && (!block || ageOf(one, block) <= GRACE_BLOCKS));
    await awaitRelay(Promise.all(lacking.map(async (one) => this.relay?.complete(one))));
  }

  private async checkFrom(sender: Hex, nonce: number, block: Block): Promise<void> {
    const one = this.sent.withNonce(sender, nonce);
    if (one && (await this.check(one, block))) {
      await this.checkFrom(sender, nonceAfter(one.pending!), block);
    }
  }

  /** Drops a transaction if that is due. Returns whether to go on with the sender's next one. */
  private async check(one: SentTransaction, block: Block): Promise<boolean> {
    const age = ageOf(one, block);
    this.dropIfExpired(one, block);
    if (one.isDropped || one.isSettled || age > MAX_PENDING_BLOCKS) {
      return false;
    }
    if (age <= GRACE_BLOCKS || !this.relay?.hasGot(one)) {
      return true;
    }
    const key = one.hash + block.hash;
    const answer = this.answers.get(key) ?? this.ask(this.relay, one);
    this.answers.set(key, answer);
    return answer;
  }

  private dropIfExpired(one: SentTransaction | undefined, block: Block): void {
    if (one && !one.isDropped && !one.isSettled && ageOf(one, block) > MAX_PENDING_BLOCKS) {
      this.pending.drop(one, `was not mined in ${MAX_PENDING_BLOCKS} blocks`);
    }
  }

  private async ask(relay: Relay, one: SentTransaction): Promise<boolean> {
    const answer = await relay.lookUp(one);
    if (answer === null) {
      this.pending.drop(one, 'is unknown to the relay, which has dropped or replaced it');
    } else if (
      Number((answer as Json | undefined)?.blockNumber ?? NaN) < (one.sentAt ?? 0) &&
      !this.sent.find(one.hash)?.outcome
    ) {
      // It was mined before it was sent again, in a block that no search has reached.
      this.sent.amend(one, { isDropped: true, mayBeMined: true });
    }
    return Boolean(answer);
  }
}

/** A relay that is late changes nothing, as one that fails. */
async function awaitRelay(answers: Promise<unknown>): Promise<void> {
  await within(MAX_WAIT_MILLIS, answers, () => new Error('The relay is late.')).catch(() => {});
}
