import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import type { Client } from '../../client.js';
import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import { failed, invalid, type ProviderError } from '../rpc/rpc-error.js';

const USUAL_MAX_AGE_SECONDS = 120;
const MAX_HEADERS = 8192;
/** Parties without the newest header are asked again after this time. */
const RETRY_MILLIS = 4000;

/** The one latest block of a provider: the newest that both parties have and the source of headers vouches for. */
export class Latest {
  /** All headers that were seen, by hash. */
  readonly headers = new Recent<Hex, BlockHeader>(MAX_HEADERS);
  private newest: { readonly hash: Hex; readonly seenAt: number } | undefined;
  private fetched = { at: 0, done: Promise.resolve() };

  constructor(
    private readonly client: Pick<Client, 'window' | 'headers'>,
    private readonly maxAgeSeconds = USUAL_MAX_AGE_SECONDS,
    private readonly now: () => number = Date.now,
  ) {
    if (!(maxAgeSeconds >= 0)) {
      throw invalid('maxAgeSeconds: must be a number of seconds, or 0 for no limit.');
    }
  }

  /** Returns the latest block; fails with the reason if it is too old to be called so. */
  async block(): Promise<Block> {
    const { blocks, stale } = await this.window();
    if (stale !== undefined) {
      throw stale;
    }
    return blocks[blocks.length - 1];
  }

  /** Returns the blocks whose state can be read, oldest first, and why the last is too old, if it is. */
  async window(): Promise<{ readonly blocks: readonly Block[]; readonly stale: ProviderError | undefined }> {
    const { blocks, headSince } = await this.client.window();
    const { number, hash } = blocks[blocks.length - 1];
    const isNew = this.newest?.hash !== hash;
    const newest = (this.newest = isNew ? { hash, seenAt: this.now() } : this.newest!);
    if (isNew || (this.headers.get(hash) === undefined && this.now() - this.fetched.at > RETRY_MILLIS)) {
      this.fetched = { at: this.now(), done: this.fetch(blocks) };
    }
    await this.fetched.done;
    // A party that holds the other one back can claim any time, so our own first sight of the block counts too.
    const seconds = this.headers.get(hash)?.timestamp ?? Math.min(headSince, newest.seenAt / 1000);
    const isStale = this.maxAgeSeconds > 0 && this.now() / 1000 - seconds > this.maxAgeSeconds;
    const stale = (): ProviderError =>
      failed(
        `The newest block, ${number}, is of ${new Date(seconds * 1000).toISOString()}, more than ` +
          `${this.maxAgeSeconds} s ago: the chain, a party or the source of headers stands still, or this machine's ` +
          'clock is wrong. For a test chain, set maxAgeSeconds to 0.',
      );
    return { blocks, stale: isStale ? stale() : undefined };
  }

  private async fetch(blocks: readonly Block[]): Promise<void> {
    const lacking = blocks.filter(({ hash, number, stateRoot }) => {
      const known = this.headers.get(hash);
      return known?.number !== number || known.stateRoot !== stateRoot;
    });
    for (const header of await this.client.headers(lacking)) {
      this.headers.set(header.hash, header);
    }
  }
}
