import type { BlockHeader } from '../../view/block-header.js';
import type { VerifiedBlock } from '../blocks/verified-block.js';
import { Fees } from '../blocks/fees.js';
import { blockNameOf } from '../rpc/block-name.js';
import { failed, invalid } from '../rpc/rpc-error.js';
import type { Method } from './account-methods.js';
import { hashOf, listOf, numberOf, quantity } from '../rpc/parameters.js';
import type { Blocks } from '../history/block-queries.js';
import { LogFilter } from '../history/log-filter.js';
import type { Transactions } from '../history/transaction-queries.js';

const MAX_FEE_BLOCKS = 1024;
const MAX_PERCENTILES = 100;

/** All that needs an upstream. */
export interface History {
  readonly blocks: Blocks;
  readonly transactions: Transactions;
}

type HistoryMethod = (history: History, parameters: readonly unknown[]) => Promise<unknown>;

/** Returns the methods for a block by its number and by its hash. */
function ofBlock(
  name: (by: string) => string,
  answer: (block: VerifiedBlock, parameter: unknown) => unknown,
): Record<string, HistoryMethod> {
  const method =
    (isHash: boolean): HistoryMethod =>
    async ({ blocks }, [given, parameter]) => {
      const block = await blocks.block(isHash ? hashOf('block', given) : blockNameOf(given));
      return block === undefined ? null : answer(block, parameter);
    };
  return { [name('Number')]: method(false), [name('Hash')]: method(true) };
}

function ofFees(answer: (fees: Fees, latest: BlockHeader) => Promise<bigint | undefined>): HistoryMethod {
  return async ({ blocks: { names, upstream } }) => {
    const fee = await answer(new Fees(names.chain, upstream), await names.chain.headerOf(await names.latest()));
    return fee === undefined ? null : quantity(fee);
  };
}

const METHODS: Readonly<Record<string, HistoryMethod>> = {
  ...ofBlock(
    (by) => `eth_getBlockBy${by}`,
    (block, whole) => block.json(whole === true),
  ),
  ...ofBlock(
    (by) => `eth_getBlockTransactionCountBy${by}`,
    (block) => quantity(block.transactions.length),
  ),
  ...ofBlock(
    (by) => `eth_getUncleCountByBlock${by}`,
    () => '0x0',
  ),
  ...ofBlock(
    (by) => `eth_getTransactionByBlock${by}AndIndex`,
    (block, index) => (numberOf('index', index) < block.transactions.length ? block.transaction(Number(index)) : null),
  ),
  eth_maxPriorityFeePerGas: ofFees((fees, latest) => fees.tip(latest)),
  eth_gasPrice: ofFees((fees, latest) => fees.gasPrice(latest)),
  eth_blobBaseFee: ofFees((fees, latest) => fees.blobPrice(latest)),
  async eth_feeHistory({ blocks }, [given, block, wanted]) {
    const count = Math.min(Number(numberOf('blockCount', given)), MAX_FEE_BLOCKS);
    const percentiles = listOf('percentiles', wanted ?? []).map(Number);
    if (count < 1 || percentiles.length > MAX_PERCENTILES) {
      throw invalid(`eth_feeHistory takes 1 block or more, and at most ${MAX_PERCENTILES} percentiles.`);
    }
    const latest = await blocks.names.latest();
    const last = await blocks.names.numberOf(blockNameOf(block), latest);
    if (last > latest.number) {
      throw failed(`request beyond head block: requested ${last}, head ${latest.number}`);
    }
    const first = Math.max(0, last - count + 1);
    await blocks.requireReach(latest, first);
    return new Fees(blocks.names.chain, blocks.upstream).history(latest, { first, last }, percentiles);
  },
  async eth_getBlockReceipts({ blocks }, [name]) {
    const found = await blocks.receipts(blockNameOf(name));
    return found?.block.transactions.map((_, index) => found.receipt(index)) ?? null;
  },
  eth_getTransactionByHash: async ({ transactions }, [hash]) => transactions.transaction(hashOf('hash', hash)),
  eth_getTransactionReceipt: async ({ transactions }, [hash]) => transactions.receipt(hashOf('hash', hash)),
  eth_getLogs: async ({ blocks }, [filter]) => blocks.logs(new LogFilter(filter)),
};

/**
 * Returns the methods about blocks, transactions, logs and fees.
 *
 * @param history fails with the reason if there is no upstream
 */
export function chainMethods(history: (method: string) => History): Record<string, Method> {
  return Object.fromEntries(
    Object.entries(METHODS).map(([name, answer]): [string, Method] => [
      name,
      async (params) => answer(history(name), params),
    ]),
  );
}
