import { bytesToBigInt } from '@ethereumjs/util';
import type { BlockHeader } from '../../view/block-header.js';
import { isAbsent, quantity } from '../rpc/parameters.js';
import { GAS_PER_BLOB } from '../evm/next-fees.js';
import type { BlobPrices } from './blob-prices.js';
import { rlpItems } from './rlp-items.js';
import { type Json, ListOf, Scalar, Struct } from './rlp-shape.js';
import { Transaction } from './transaction.js';
import { VerifiedBlock } from './verified-block.js';

const LOG = Struct.of('address topics data', {
  address: Scalar.BYTES,
  topics: new ListOf(Scalar.BYTES),
  data: Scalar.BYTES,
});
const RECEIPT = Struct.of('status cumulativeGasUsed logsBloom logs', {
  logsBloom: Scalar.BYTES,
  logs: new ListOf(LOG),
});

/**
 * A block and its receipts, verified against the header's receiptsRoot. Receipt fields that the root does not cover,
 * such as gasUsed and logIndex, are computed locally.
 */
export class BlockReceipts {
  private readonly firstLogs = [0];
  private readonly gasBefore = [0n];

  private constructor(
    readonly block: VerifiedBlock,
    private readonly receipts: readonly Uint8Array[],
    private readonly blobPrice: bigint | undefined,
  ) {
    for (const [i, receipt] of receipts.entries()) {
      const [, gas, , logs] = rlpItems(rlpItems(receipt)[0].content);
      this.gasBefore.push(bytesToBigInt(gas.content));
      this.firstLogs.push(this.firstLogs[i] + rlpItems(logs.content, Infinity).length);
    }
  }

  /** Verifies an eth_getBlockReceipts result against receiptsRoot; throws on a mismatch. */
  static of(block: VerifiedBlock, sent: unknown, blobPrices: BlobPrices): BlockReceipts {
    if (!Array.isArray(sent) || sent.length !== block.transactions.length) {
      throw new RangeError('the receipt and transaction counts differ');
    }
    const receipts = sent.map((one) => RECEIPT.encode(one));
    requireRoot(block, receipts);
    // Collects blobGasPrice from the receipts of blob transactions. Skips all other receipts, where some execution
    // clients report a blobGasPrice of 0.
    const stated = sent
      .filter((one, i) => block.transactions[i].hasBlobs && !isAbsent(one.blobGasPrice))
      .map((one) => one.blobGasPrice);
    return new BlockReceipts(block, receipts, blobPrices.of(block.header, stated));
  }

  /** Decodes the RLP of a block with its receipts, and verifies both against the header. Throws if they are invalid. */
  static ofRlp(header: BlockHeader, rlp: Uint8Array, blobPrices: BlobPrices): BlockReceipts {
    const [sentBlock, sentReceipts] = rlpItems(rlpItems(rlp)[0].content);
    const block = VerifiedBlock.ofRlp(header, sentBlock.content);
    const listed = rlpItems(sentReceipts.content);
    const receipts = block.transactions.map((_, i) => Transaction.untyped(listed[i].content));
    requireRoot(block, receipts);
    return new BlockReceipts(block, receipts, blobPrices.of(header, []));
  }

  get header(): BlockHeader {
    return this.block.header;
  }

  /** Returns the gas used by the transaction at this index of the block. */
  gasUsed(index: number): bigint {
    return this.gasBefore[index + 1] - this.gasBefore[index];
  }

  /** Returns a transaction's receipt in the format of eth_getTransactionReceipt. */
  receipt(index: number): Json {
    const { blockHash, blockNumber, transactionIndex, from, to, type, hash, gasPrice, blobVersionedHashes } =
      this.block.transaction(index);
    const receipt = this.decoded(index);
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
      gasUsed: quantity(this.gasUsed(index)),
      contractAddress: to === null ? this.block.transactions[index].contractAddress : null,
      ...(blobVersionedHashes && { blobGasUsed: quantity(BigInt(blobVersionedHashes.length) * GAS_PER_BLOB) }),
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
      ...this.block.withBlockPosition(log, index),
      transactionHash: this.block.transactions[index].hash,
      logIndex: quantity(this.firstLogs[index] + i),
      removed: false,
    }));
    return { ...receipt, logs };
  }
}

function requireRoot(block: VerifiedBlock, receipts: readonly Uint8Array[]): void {
  VerifiedBlock.requireRoot(
    block.header,
    'receipts',
    receipts.map((rlp, i) => block.transactions[i].typed(rlp)),
  );
}
