import type { VerifiedBlock } from '../blocks/verified-block.js';
import { bounded, FEE_BOUNDS, feeHistory } from '../blocks/fees.js';
import { type BlockName, blockNameOf } from '../rpc/block-name.js';
import { failed } from '../rpc/rpc-error.js';
import { countOf, flagOf, hashOf, listOf, type Method, quantity, requireAtMost } from '../rpc/parameters.js';
import { History } from '../history/history.js';
import { LogFilter } from '../history/log-filter.js';

const MAX_FEE_BLOCKS = 1024;
const MAX_PERCENTILES = 100;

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

async function byIndex({ blocks }: History, name: BlockName, given: unknown): Promise<unknown> {
  const index = countOf('index', given, Infinity);
  const block = await blocks.block(name);
  return block !== undefined && index < block.transactions.length ? block.transaction(index) : null;
}

const METHODS: Readonly<Record<string, HistoryMethod>> = {
  ...ofBlock(
    (by) => `eth_getBlockBy${by}`,
    (block, whole) => block.json(flagOf(whole)),
  ),
  ...ofBlock(
    (by) => `eth_getBlockTransactionCountBy${by}`,
    (block) => quantity(block.transactions.length),
  ),
  ...ofBlock(
    (by) => `eth_getUncleCountByBlock${by}`,
    () => '0x0',
  ),
  eth_getTransactionByBlockNumberAndIndex: (history, [block, index]) => byIndex(history, blockNameOf(block), index),
  eth_getTransactionByBlockHashAndIndex: (history, [block, index]) => byIndex(history, hashOf('block', block), index),
  ...Object.fromEntries(
    Object.entries(FEE_BOUNDS).map(([method, bound]): [string, HistoryMethod] => [
      method,
      async ({ blocks: { names }, upstream }) => {
        const latest = await names.header(await names.head.latest());
        return bounded(await upstream.call(method), ...bound(latest));
      },
    ]),
  ),
  async eth_feeHistory({ blocks, upstream }, [given, block, wanted]) {
    const count = countOf('blockCount', given, MAX_FEE_BLOCKS);
    const percentiles = listOf('percentiles', wanted ?? []).map(Number);
    requireAtMost('percentiles', percentiles.length, MAX_PERCENTILES);
    if (count === 0) {
      return { oldestBlock: '0x0', gasUsedRatio: null };
    }
    const latest = await blocks.names.head.latest();
    const last = await blocks.number(blockNameOf(block), latest);
    if (last > latest.number) {
      throw failed(`request beyond head block: requested ${last}, head ${latest.number}`);
    }
    const first = Math.max(0, last - count + 1);
    await blocks.requireReach(latest, first);
    return feeHistory(upstream, await blocks.names.chain.headers(latest, { first, last }), percentiles);
  },
  async eth_getBlockReceipts({ blocks }, [name]) {
    const found = await blocks.receipts(blockNameOf(name));
    return found?.block.transactions.map((_, index) => found.receipt(index)) ?? null;
  },
  eth_getTransactionByHash: async ({ transactions }, [hash]) => transactions.transaction(hashOf('hash', hash)),
  eth_getTransactionReceipt: async ({ transactions }, [hash]) => transactions.receipt(hashOf('hash', hash)),
  eth_getLogs: async ({ blocks }, [filter]) => blocks.logs(new LogFilter(filter)),
};

/** Returns the methods about blocks, transactions, logs and fees. Without a history they are refused. */
export function chainMethods(history: History | undefined): Record<string, Method> {
  return Object.fromEntries(
    Object.entries(METHODS).map(([name, answer]): [string, Method] => [
      name,
      async (params) => answer(History.require(history, name), params),
    ]),
  );
}
