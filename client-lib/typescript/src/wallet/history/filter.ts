import { bytesToBigInt } from '@ethereumjs/util';
import { randomBytes } from '@noble/hashes/utils.js';
import type { Block } from '../../read/account.js';
import { Turns } from '../../turns.js';
import type { BlockHeader } from '../../view/block-header.js';
import { ALIGNED, piecesOf } from '../blocks/block-range.js';
import type { Json } from '../blocks/rlp-shape.js';
import type { NamedBlocks } from '../head/named-blocks.js';
import { quantity } from '../rpc/parameters.js';
import { failed, invalid } from '../rpc/rpc-error.js';
import type { History } from './history.js';
import type { LogFilter } from './log-filter.js';

/** The most that one poll delivers, and the deepest reorg whose logs are taken back. */
const MAX_BLOCKS = 2 * ALIGNED;

/** A poll ends with the block at which it has so many items. */
const MAX_ITEMS = 10_000;

/** Makes a block's items anew, so that filters share the block and keep no copies of its logs. */
type Items = () => unknown[];

/** Returns the items of each of these blocks, which lie in one aligned range. */
type Content = (latest: Block, headers: readonly BlockHeader[]) => Promise<Items[]>;

const NONE: Items = () => [];

/** What is new on the chain since a filter or a subscription was last told. Secret. */
export class Filter {
  private readonly polling = new Turns(1);
  private told: readonly { readonly block: Block; readonly logs: Items }[];

  private constructor(
    private readonly history: History,
    start: Block,
    private readonly content: Content,
    readonly logs?: LogFilter,
  ) {
    this.told = [{ block: start, logs: NONE }];
  }

  private get names(): NamedBlocks {
    return this.history.blocks.names;
  }

  /** Returns an id for a filter or a subscription that no other caller can guess. */
  static newId(): string {
    return quantity(bytesToBigInt(randomBytes(16)) | (1n << 127n));
  }

  /** Opens a filter with one item for each block after the latest. */
  static async ofHeaders(history: History, item: (header: BlockHeader) => unknown): Promise<Filter> {
    return new Filter(history, await history.blocks.names.head.latest(), async (_, headers) =>
      headers.map((header) => () => [item(header)]),
    );
  }

  /** Opens a filter of the logs after the latest block. */
  static async ofLogs(history: History, filter: LogFilter): Promise<Filter> {
    const { blocks } = history;
    if (filter.block !== undefined) {
      throw invalid("A filter of new logs cannot name a block's hash.");
    }
    const start = await blocks.names.head.latest();
    history.keepGoing(start);
    const content: Content = async (latest, headers) => {
      history.keepGoing(latest);
      const range = { first: headers[0].number, last: headers[headers.length - 1].number };
      const found = await blocks.store.withReceipts(latest, range);
      return found.map((block) => () => (filter.covers(block.header.number) ? filter.select(block) : []));
    };
    return new Filter(history, start, content, filter);
  }

  /** Returns the logs that a reorg has removed, then what is new. After a failure, the next call returns it all. */
  changes(): Promise<unknown[]> {
    return this.polling.run(async () => {
      const latest = await this.names.head.latest();
      if (!this.history.reaches(latest, this.told[this.told.length - 1].block.number)) {
        this.told = [{ block: latest, logs: NONE }];
        throw failed('filter not found: it has missed more blocks than can be had without an upstream.');
      }
      const kept = [...this.told];
      let changes: unknown[] = [];
      while (kept.length > 0 && !(await this.isOnChain(kept[kept.length - 1].block, latest))) {
        changes = [
          ...kept
            .pop()!
            .logs()
            .map((log) => ({ ...(log as Json), removed: true })),
          ...changes,
        ];
      }
      const first =
        kept.length > 0 ? kept.at(-1)!.block.number + 1 : Math.min(this.told[0].block.number, latest.number);
      const maxSize = changes.length + MAX_ITEMS;
      for (const piece of piecesOf({ first, last: Math.min(latest.number, first + MAX_BLOCKS - 1) })) {
        const headers = await this.names.chain.headers(latest, piece);
        const items = await this.content(latest, headers);
        for (let i = 0; i < headers.length && changes.length < maxSize; i++) {
          const made = items[i]();
          changes = changes.concat(made);
          kept.push({ block: headers[i], logs: this.logs && made.length > 0 ? items[i] : NONE });
        }
      }
      this.told = kept.slice(-MAX_BLOCKS);
      return changes;
    });
  }

  private async isOnChain({ number, hash }: Block, latest: Block): Promise<boolean> {
    const next = number < latest.number ? await this.names.chain.header(latest, number + 1) : undefined;
    return hash === (next?.parentHash ?? latest.hash);
  }
}
