import { RLP } from '@ethereumjs/rlp';
import { bytesToHex, hexToBytes, KECCAK256_RLP_ARRAY_S, KECCAK256_RLP_S } from '@ethereumjs/util';

import type { Hex } from '../../src/hex.js';
import { type BlockHeader, HEADER_FIELDS, readHeader } from '../../src/view/block-header.js';
import { hashOfBytes } from '../../src/wallet/blocks/rlp-shape.js';
import { quantity, word } from '../../src/wallet/rpc/parameters.js';
import { changeListKey } from '../../src/wallet/state/change-list.js';
import { bodyOf } from './body.js';

export const GENESIS_MILLIS = Date.parse('2026-06-01T00:00:00Z');

export interface StoryBlock {
  readonly label: string;
  readonly parent: StoryBlock | undefined;
  readonly plan: any;
  readonly header: BlockHeader;
  readonly accessList: Uint8Array;
}

/** Returns a block and those before it. */
export function andAncestors(newest: StoryBlock): StoryBlock[] {
  const blocks = [];
  for (let block: StoryBlock | undefined = newest; block; block = block.parent) {
    blocks.push(block);
  }
  return blocks;
}

/** Returns what was last written to a part of an account. */
export function written(block: StoryBlock, address: string, part: (writes: any) => any): any {
  const last = andAncestors(block)
    .map(({ plan }) => plan.writes?.[address] ?? {})
    .find((writes) => writes.gone || part(writes) !== undefined);
  return last && part(last);
}

/** Returns a block with its receipts as a party sends it. */
export function asSent({ header, plan }: StoryBlock): Uint8Array {
  const { rawTransactions, rawReceipts } = bodyOf(plan);
  return RLP.encode([[RLP.decode(header.rlp), rawTransactions.map((raw) => RLP.decode(raw)), [], []], rawReceipts]);
}

function byKey(entries: [Hex, ...any[]][]) {
  const keyed = entries.map(([name, ...rest]) => [changeListKey(name), ...rest]);
  keyed.sort(([one], [other]) => (one < other ? -1 : 1));
  return keyed;
}

const changes = (value: any) => (value === undefined ? [] : [[1, value]]);

/** Returns an account's entry in a block access list (EIP-7928). */
function entryOf([address, { slots = {}, balance, nonce, code }]: [string, any]) {
  const written = Object.entries(slots).map(([slot, value]) => [Number(slot), changes(value)]);
  return [address, written, [], changes(balance), changes(nonce), changes(code)];
}

/** The blocks of a story, with real headers and access lists, and an execution client that has them. */
export class StoryChain {
  readonly byLabel = new Map<string, StoryBlock>();
  readonly byHash = new Map<string, StoryBlock>();
  tip: StoryBlock;

  constructor(state: unknown, fields: number) {
    this.tip = this.add('0', undefined, { fields, writes: state });
  }

  mine(plan: any): void {
    const parent = this.byLabel.get(plan.on) ?? this.tip;
    const mined = this.add(typeof plan.mine === 'string' ? plan.mine : `${parent.header.number + 1}`, parent, plan);
    this.tip = plan.offChain ? this.tip : mined;
  }

  /** Returns the change list that both parties state for a block. */
  changeList(block: StoryBlock): Uint8Array {
    const { listed, writes = {}, listOf } = block.plan;
    const entries = Object.entries<any>(listed ?? writes).map(([address, one]): [Hex, ...any[]] => {
      const slots = byKey(Object.entries(one.slots ?? {}).map(([slot, value]) => [word(BigInt(slot)), value])).flat();
      const now = (name: string) => one[name] ?? written(block, address, (of) => of[name]) ?? 0;
      const codeHash = one.code === undefined ? 0 : hashOfBytes(hexToBytes(one.code));
      const fields = [now('nonce'), now('balance'), slots.length > 0 ? word(7n) : 0, codeHash, slots];
      return [address as Hex, ...(one.gone ? [] : fields)];
    });
    return RLP.encode([(this.byLabel.get(listOf) ?? block).header.hash, byKey(entries)]);
  }

  /** Answers as an execution client whose chain ends in a block. It knows no safe block. */
  answer(head: StoryBlock, method: string, [given]: string[]): unknown {
    if (method === 'eth_feeHistory') {
      return {};
    }
    const { number } = head.header;
    const name = { latest: quantity(number), finalized: quantity(number - 2) }[given] ?? given;
    const block = this.byHash.get(name) ?? andAncestors(head).find(({ header }) => quantity(header.number) === name);
    if (block === undefined || block.plan.offChain) {
      return null;
    }
    const { transactions, receipts } = bodyOf(block.plan);
    return method === 'eth_getBlockReceipts'
      ? receipts
      : { ...block.header.fields, hash: block.header.hash, transactions, withdrawals: [] };
  }

  private add(label: string, parent: StoryBlock | undefined, plan: any): StoryBlock {
    const number = (parent?.header.number ?? -1) + 1;
    const accessList = RLP.encode(Object.entries(plan.writes ?? {}).map(entryOf));
    const values: any = {
      parentHash: parent?.header.hash ?? new Uint8Array(32),
      sha3Uncles: KECCAK256_RLP_ARRAY_S,
      stateRoot: hashOfBytes(Buffer.from(plan.stateRootOf ?? label)),
      ...bodyOf(plan).header,
      withdrawalsRoot: KECCAK256_RLP_S,
      number,
      gasLimit: 30_000_000,
      baseFeePerGas: plan.baseFee,
      timestamp: GENESIS_MILLIS / 1000 + 12 * number,
      extraData: Buffer.from(label),
      blockAccessListHash: hashOfBytes(accessList),
    };
    const names = [...HEADER_FIELDS, 'of a later fork'].slice(0, plan.fields ?? parent?.header.fieldCount);
    const header = readHeader(bytesToHex(RLP.encode(names.map((name) => values[name] ?? 0))))!;
    const block = { label, parent, plan, header, accessList };
    this.byLabel.set(label, block);
    this.byHash.set(header.hash, block);
    return block;
  }
}
