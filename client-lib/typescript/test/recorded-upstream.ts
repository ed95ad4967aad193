import type { BlockHeader } from '../src/view/block-header.js';
import type { Json } from '../src/wallet/blocks/rlp-shape.js';
import { Upstream } from '../src/wallet/blocks/upstream.js';

const PARTS: Readonly<Record<string, string>> = { eth_getBlockByHash: 'block', eth_getBlockReceipts: 'receipts' };

/** An execution client that answers from a recording: its `block`, its `receipts`, and results by method. */
export class RecordedUpstream {
  readonly upstream: Upstream;

  constructor(
    readonly recording: Json,
    chainId: number,
  ) {
    this.upstream = new Upstream({ request: async ({ method }) => recording[PARTS[method] ?? method] }, chainId);
  }

  async header(): Promise<BlockHeader> {
    return (await this.upstream.header(this.recording.block.hash))!;
  }

  /** Returns the block, and its receipts if they are recorded, as a wallet gets them. */
  async verified(): Promise<Json> {
    const block = await this.upstream.block(await this.header());
    if (this.recording.receipts === undefined) {
      return { block: block.json(true) };
    }
    const receipts = await this.upstream.receipts(block);
    return { block: block.json(true), receipts: await receipts.receipts() };
  }
}
