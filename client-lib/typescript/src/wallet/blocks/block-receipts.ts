import type { BlockHeader } from '../../view/block-header.js';
import { isAbsent, quantity } from '../rpc/parameters.js';
import type { BlobPrices } from './blob-prices.js';
import { type Json, ListOf, Scalar, Struct } from './rlp-shape.js';
import { VerifiedBlock } from './verified-block.js';

const BLOB_GAS = 1 << 17;
const LOG = Struct.of('address topics data', {
  address: Scalar.BYTES,
  topics: new ListOf(Scalar.BYTES),
  data: Scalar.BYTES,
});
const RECEIPT = Struct.of('status cumulativeGasUsed logsBloom logs', {
  logsBloom: Scalar.BYTES,
  logs: new ListOf(LOG),
});

/** A block with the receipts that its header commits to. All that a receipt tells beyond them is derived. */
export class BlockReceipts {
  private constructor(
    readonly block: VerifiedBlock,
    private readonly receipts: readonly Uint8Array[],
    private readonly firstLogs: readonly number[],
    private readonly blobPrice: bigint | undefined,
  ) {}

  /** Verifies what a node has sent; fails unless these are the block's receipts. */
  static async of(block: VerifiedBlock, sent: unknown, blobPrices: BlobPrices): Promise<BlockReceipts> {
    if (!Array.isArray(sent) || sent.length !== block.transactions.length) {
      throw new RangeError('it has not one receipt for each transaction');
    }
    const receipts = sent.map((one) => RECEIPT.encode(one));
    await VerifiedBlock.requireRoot(
      block.header,
      'receipts',
      receipts.map((rlp, i) => block.transactions[i].typed(rlp)),
    );
    const firstLogs = [0];
    sent.forEach(({ logs }, i) => firstLogs.push(firstLogs[i] + (Array.isArray(logs) ? logs.length : 0)));
    // Some nodes state a price of 0 for transactions without blobs.
    const stated = sent
      .filter((one, i) => block.transactions[i].hasBlobs && !isAbsent(one.blobGasPrice))
      .map((one) => one.blobGasPrice);
    return new BlockReceipts(block, receipts, firstLogs, blobPrices.of(block.header, stated));
  }

  get header(): BlockHeader {
    return this.block.header;
  }

  /** Returns a transaction's receipt as nodes do. */
  receipt(index: number): Json {
    const { blockHash, blockNumber, transactionIndex, from, to, type, hash, gasPrice, blobVersionedHashes } =
      this.block.transaction(index);
    const receipt = this.decoded(index);
    const before = index === 0 ? 0n : BigInt(this.decoded(index - 1).cumulativeGasUsed);
    return {
      ...receipt,
      blockHash,
      blockNumber,
      transactionIndex,
      from,
      to,
      type,
      transactionHash: hash,
      effectiveGasPrice: gasPrice,
      gasUsed: quantity(BigInt(receipt.cumulativeGasUsed) - before),
      contractAddress: to === null ? this.block.transactions[index].created : null,
      ...(blobVersionedHashes && { blobGasUsed: quantity(blobVersionedHashes.length * BLOB_GAS) }),
      ...(blobVersionedHashes && this.blobPrice !== undefined && { blobGasPrice: quantity(this.blobPrice) }),
    };
  }

  /** Returns all logs of the block, in their order. */
  logs(): Json[] {
    return this.receipts.flatMap((_, index) => this.decoded(index).logs as Json[]);
  }

  private decoded(index: number): Json {
    const receipt = RECEIPT.decode(this.receipts[index]);
    const logs = (receipt.logs as Json[]).map((log, i) => ({
      ...this.block.located(log, index),
      transactionHash: this.block.transactions[index].hash,
      logIndex: quantity(this.firstLogs[index] + i),
      removed: false,
    }));
    return { ...receipt, logs };
  }
}
