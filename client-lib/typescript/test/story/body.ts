import { createHash } from 'node:crypto';
import { RLP } from '@ethereumjs/rlp';
import { bytesToHex, hexToBytes } from '@ethereumjs/util';
import { ListTrie } from '../../src/wallet/blocks/list-trie.js';
import { vectors } from '../vectors.js';

const BODY = vectors('wallet/story-body.json');
const made = new Map<string, ReturnType<typeof make>>();

/** Returns the transactions and receipts of a story's block, and the fields of its header that follow from them. */
export function bodyOf({ body = false, filler }: any) {
  const key = JSON.stringify([body, filler]);
  return made.get(key) ?? made.set(key, make(body, filler)).get(key)!;
}

const incompressible = (outputLength: number) => createHash('shake128', { outputLength }).digest();

function make(hasBody: boolean, filler: any) {
  const transactions: object[] = hasBody ? [...BODY.transactions] : [];
  const receipts: object[] = hasBody ? [...BODY.receipts] : [];
  const rawTransactions: Uint8Array[] = hasBody ? [hexToBytes(BODY.rawTransaction)] : [];
  const rawReceipts: Uint8Array[] = hasBody ? [hexToBytes(BODY.rawReceipt)] : [];
  const { input = 0, data = 0, logs = 1 } = filler ?? {};
  if (filler) {
    const fields = RLP.decode(BODY.rawTransaction) as Uint8Array[];
    rawTransactions.push(RLP.encode([1, ...fields.slice(1, 5), incompressible(input), ...fields.slice(6)]));
    transactions.push({ ...BODY.transactions[0], nonce: '0x1', input: bytesToHex(incompressible(input)) });
    const log = { address: `0x${'f0'.repeat(20)}`, topics: [], data: bytesToHex(incompressible(data)) };
    const all = Array.from({ length: logs }, () => log);
    rawReceipts.push(RLP.encode([1, 0xa410, new Uint8Array(256), all.map(Object.values)]));
    receipts.push({ status: '0x1', cumulativeGasUsed: '0xa410', logsBloom: `0x${'00'.repeat(256)}`, logs: all });
  }
  const header = {
    transactionsRoot: ListTrie.root(rawTransactions),
    receiptsRoot: ListTrie.root(rawReceipts),
    gasUsed: 8 * (input + logs * data),
  };
  return { transactions, receipts, rawTransactions, rawReceipts, header };
}
