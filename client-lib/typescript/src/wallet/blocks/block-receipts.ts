import type { BlockHeader } from '../../view/block-header.js';
import { BLOB_FRACTIONS, blobPrice } from '../evm/forks.js';
import { type Fields, isAbsent, listOf, numberOf, quantity } from '../rpc/parameters.js';
import { requireRoot, type VerifiedBlock } from './verified-block.js';
import { BYTES, decode, encode, type Json, list, struct } from './rlp-shape.js';

const BLOB_GAS = 1 << 17;
const LOG = struct(['address', 'topics', 'data'], { address: BYTES, topics: list(BYTES), data: BYTES });
const RECEIPT = struct(['status', 'cumulativeGasUsed', 'logsBloom', 'logs'], { logsBloom: BYTES, logs: list(LOG) });

/**
 * Returns the prices that blob gas can have in a block, lowest first. The price follows from the header and a constant of
 * the chain that no header states; these are by the constants that Ethereum has had.
 */
export function possibleBlobPrices({ fields: { excessBlobGas } }: BlockHeader): bigint[] {
  const fractions = Object.values(BLOB_FRACTIONS).reverse();
  return excessBlobGas === undefined ? [] : fractions.map((fraction) => blobPrice(BigInt(excessBlobGas), fraction));
}

/** A block with the receipts that its header commits to. All that a receipt tells beyond them is derived. */
export class BlockReceipts {
  private constructor(
    readonly block: VerifiedBlock,
    private readonly receipts: readonly Uint8Array[],
    private readonly firstLogs: readonly number[],
    private readonly blobPrice: bigint,
  ) {}

  /** Verifies what a node has sent; fails unless these are the block's receipts. */
  static async of(block: VerifiedBlock, given: unknown): Promise<BlockReceipts> {
    const sent = listOf('receipts', given) as Fields[];
    if (sent.length !== block.transactions.length) {
      throw new RangeError('it has not one receipt for each transaction');
    }
    const receipts = sent.map((one) => encode(RECEIPT, one));
    await requireRoot(
      block.header,
      'receipts',
      receipts.map((rlp, i) => block.transactions[i].typed(rlp)),
    );
    const firstLogs = [0];
    sent.forEach(({ logs }, i) => firstLogs.push(firstLogs[i] + listOf('logs', logs ?? []).length));
    const stated = numberOf('blobGasPrice', sent.find((one) => !isAbsent(one.blobGasPrice))?.blobGasPrice ?? 0);
    const possible = possibleBlobPrices(block.header);
    return new BlockReceipts(block, receipts, firstLogs, possible.includes(stated) ? stated : (possible[0] ?? 0n));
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
      ...(blobVersionedHashes && {
        blobGasUsed: quantity(blobVersionedHashes.length * BLOB_GAS),
        blobGasPrice: quantity(this.blobPrice),
      }),
    };
  }

  /** Returns all logs of the block, in their order. */
  logs(): Json[] {
    return this.receipts.flatMap((_, index) => this.decoded(index).logs as Json[]);
  }

  private decoded(index: number): Json {
    const receipt = decode(RECEIPT, this.receipts[index]);
    const place = { ...this.block.place(index), transactionHash: this.block.transactions[index].hash, removed: false };
    const logs = (receipt.logs as Json[]).map((log, i) => ({
      ...log,
      ...place,
      logIndex: quantity(this.firstLogs[index] + i),
    }));
    return { ...receipt, logs };
  }
}
