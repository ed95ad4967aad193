import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { hashOfBytes } from '../blocks/rlp-shape.js';
import type { Leaf } from '../evm/leaves.js';
import type { PersistedJson } from './persisted-json.js';
import type { ReadHistory } from './read-history.js';
import type { BlockValues, StateCache } from './state-cache.js';
import type { Value } from './value.js';

const MAX_VALUES = 2048;
const SAVE_MILLIS = 12_000;
const ROUNDED_BLOCKS = 32;

/** The first line names the block, and each further one has a leaf and its value. No proof would reveal a damaged one. */
interface Stored {
  readonly lines: readonly string[];
  readonly checksum: string;
}

/** Returns the number of the block after which a restart fetches state diffs. It hides the stored block among 32. */
export const roundedNumberOf = ({ number }: Block): number => number - (number % ROUNDED_BLOCKS);

/** Ranks trust settings. Values are used only under settings that are no stricter than those they were stored under. */
export const strictnessOf = (hasSourceOfHeaders: boolean, trustsChangeLists: boolean): number =>
  Number(hasSourceOfHeaders) + Number(!trustsChangeLists);

const checksumOf = (lines: readonly string[]): string => hashOfBytes(utf8ToBytes(lines.join('\n')));

const lineOf = ([leaf, value]: [Leaf, Value]): string =>
  [
    leaf,
    ...(typeof value === 'string' ? [value] : [value.nonce, value.balance, value.storageHash, value.codeHash]),
  ].join(' ');

function entryOf(line: string): [Leaf, Value] {
  const [leaf, first, balance, storageHash, codeHash] = line.split(' ') as Hex[];
  return [leaf, balance === undefined ? first : { nonce: first, balance, storageHash, codeHash }];
}

/** Keeps the accounts and slots that the last requests read for the next start. Holds private data. */
export class StoredValues {
  private newest: Block | undefined;
  private saved: BlockValues | undefined;
  private saveDue = -Infinity;

  constructor(
    private readonly store: PersistedJson<Stored>,
    private readonly strictness: number,
    private readonly cache: StateCache,
    private readonly history: ReadHistory,
  ) {}

  /** Returns what an earlier run has stored, if it is whole and its trust settings were no weaker. */
  load(): BlockValues | undefined {
    let loaded: BlockValues | undefined;
    this.store.load(({ lines, checksum }) => {
      const [strictness, changeList, number, hash, stateRoot] = lines[0].split(' ');
      if (checksum === checksumOf(lines) && Number(strictness) >= this.strictness) {
        loaded = {
          block: { number: Number(number), hash: hash as Hex, stateRoot: stateRoot as Hex },
          dependsOnChangeList: changeList === 'true',
          values: new Map(lines.slice(1).map(entryOf)),
        };
      }
    });
    return loaded;
  }

  /** Notes a block that the cache was brought up to. Values are stored as of the newest. */
  noteFollowed(block: Block): void {
    if (block.number >= (this.newest?.number ?? 0)) {
      this.newest = block;
    }
  }

  saveIfDue(now: number): void {
    if (now >= this.saveDue) {
      this.saveDue = now + SAVE_MILLIS;
      this.save();
    }
  }

  /** Writes the values, unless the next start would get the same from the stored ones, with the same state diffs. */
  save(): void {
    const { newest, saved, cache } = this;
    if (newest === undefined) {
      return;
    }
    const current = cache.valuesAt(newest, this.history.newest(Infinity), MAX_VALUES);
    const isStored =
      saved !== undefined &&
      roundedNumberOf(saved.block) === roundedNumberOf(newest) &&
      cache.carries(saved.block, newest) &&
      [...current.values.keys()].every((leaf) => saved.values.has(leaf));
    if (!isStored) {
      this.saved = current;
      this.store.markChanged();
    }
    this.store.save(() => this.encode(current));
  }

  /** Replaces the stored values at once, after the cache has dropped them. */
  erase(): void {
    this.saved = undefined;
    this.save();
  }

  private encode({ block, dependsOnChangeList, values }: BlockValues): Stored {
    const first = [this.strictness, dependsOnChangeList, block.number, block.hash, block.stateRoot].join(' ');
    const lines = [first, ...[...values].map(lineOf)];
    return { lines, checksum: checksumOf(lines) };
  }
}
