import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { ALIGNED, piecesOf } from '../blocks/block-range.js';
import type { Json } from '../blocks/rlp-shape.js';
import { invalid } from '../rpc/rpc-error.js';
import { Turns } from '../../turns.js';
import type { Blocks } from './block-queries.js';
import type { LogFilter } from './log-filter.js';
import type { NamedBlocks } from '../head/named-blocks.js';

/** The most that one poll delivers, and the deepest reorg whose logs are taken back. */
const MAX_BLOCKS = 2 * ALIGNED;

/** A poll ends with the block at which it has so many items. */
const MAX_ITEMS = 10_000;

/** Makes a block's items anew, so that feeds share the block and keep no copies of its logs. */
type Items = () => unknown[];

/** Returns the items of each of these blocks, which lie in one aligned range. */
type Content = (latest: Block, headers: readonly BlockHeader[]) => Promise<Items[]>;

const NONE: Items = () => [];

/** What is new on the chain since a filter or a subscription was last told. Secret. */
export class Feed {
  private readonly polling = new Turns(1);
  private told: readonly { readonly block: Block; readonly logs: Items }[];

  private constructor(
    private readonly names: NamedBlocks,
    start: Block,
    private readonly content: Content,
    readonly filter?: LogFilter,
  ) {
    this.told = [{ block: start, logs: NONE }];
  }

  static async ofHeaders(names: NamedBlocks, item: (header: BlockHeader) => unknown): Promise<Feed> {
    return new Feed(names, await names.latest(), async (_, headers) => headers.map((header) => () => [item(header)]));
  }

  static async ofLogs(blocks: Blocks, filter: LogFilter): Promise<Feed> {
    if (filter.block !== undefined) {
      throw invalid("A filter of new logs cannot name a block's hash.");
    }
    const start = await blocks.names.latest();
    blocks.keepFollowing(start);
    const content: Content = async (latest, headers) => {
      blocks.keepFollowing(latest);
      const range = { first: headers[0].number, last: headers[headers.length - 1].number };
      const found = await blocks.store.withReceipts(latest, range);
      return found.map((block) => () => (filter.covers(block.header.number) ? filter.select(block) : []));
    };
    return new Feed(blocks.names, start, content, filter);
  }

  /** Returns the logs that a reorg has removed, then what is new. After a failure, the next call returns it all. */
  changes(): Promise<unknown[]> {
    return this.polling.run(async () => {
      const latest = await this.names.latest();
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
      const most = changes.length + MAX_ITEMS;
      for (const piece of piecesOf({ first, last: Math.min(latest.number, first + MAX_BLOCKS - 1) })) {
        const headers = await this.names.chain.headers(latest, piece);
        const items = await this.content(latest, headers);
        for (let i = 0; i < headers.length && changes.length < most; i++) {
          const made = items[i]();
          changes = changes.concat(made);
          kept.push({ block: headers[i], logs: this.filter && made.length > 0 ? items[i] : NONE });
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
