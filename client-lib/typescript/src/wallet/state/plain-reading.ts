import type { Hex } from '../../hex.js';
import { dividedBy } from '../../read/batch.js';
import type { PlainReader } from '../../read/plain-reader.js';
import type { AccountLeaf, Leaf } from '../evm/leaves.js';
import type { CodeStore } from './code-store.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import { leavesOf } from './state-cache.js';
import type { Value } from './value.js';

/** A list of public contracts can have more accounts than a plain reader takes at once. */
const MAX_ACCOUNTS_PER_READ = 4096;

/**
 * Reads the state of public contracts at one block without PIR, so the parties see the addresses and slots. This reader
 * never uses the cached results of lookups: a skipped download would tell the parties what the user had read privately.
 */
export class PlainReading {
  /**
   * Creates a reader that fetches state at one block without PIR.
   *
   * @param values accounts and slots from earlier plain reads, valid at this block, which need no download
   */
  constructor(
    private readonly reader: PlainReader,
    private readonly publicCodes: CodeStore,
    private readonly values = new Map<Leaf, Value>(),
  ) {}

  /** Returns the values of the given accounts, slots and code. Throws if any value is unavailable from both parties. */
  async read(leaves: readonly Leaf[]): Promise<Map<Leaf, Value>> {
    await this.fetchAccounts(leaves);
    const hashOf = (leaf: Leaf): Hex => (this.values.get(accountOf(leaf)) as AccountLeaf).codeHash;
    const codes = await this.codes(leaves.filter(isCode).map(hashOf));
    return new Map(leaves.map((leaf) => [leaf, (isCode(leaf) ? codes.get(hashOf(leaf)) : this.values.get(leaf))!]));
  }

  private async fetchAccounts(leaves: readonly Leaf[]): Promise<void> {
    const wanted = new Map<Hex, Hex[]>();
    for (const leaf of new Set(leaves.map((one) => (isCode(one) ? accountOf(one) : one)))) {
      if (!this.values.has(leaf)) {
        const slot = slotOf(leaf);
        wanted.set(accountOf(leaf), [...(wanted.get(accountOf(leaf)) ?? []), ...(slot ? [slot] : [])]);
      }
    }
    const all = [...wanted].map(([address, slots]) => ({ address, slots }));
    for (const asked of dividedBy(MAX_ACCOUNTS_PER_READ, all)) {
      const proven = await this.reader.accounts(asked);
      proven.forEach((account, i) =>
        leavesOf(asked[i].address, account).forEach(({ leaf, value }) => this.values.set(leaf, value)),
      );
    }
  }

  private async codes(hashes: readonly Hex[]): Promise<Map<Hex, Hex | undefined>> {
    const codes = new Map(hashes.map((hash) => [hash, this.publicCodes.find(hash)]));
    const missing = [...codes.keys()].filter((hash) => codes.get(hash) === undefined);
    const fetched = missing.length > 0 ? await this.reader.codes(missing) : new Map<Hex, Hex>();
    for (const hash of missing) {
      codes.set(hash, fetched.get(hash));
      this.publicCodes.add(fetched.get(hash)!, hash);
    }
    return codes;
  }
}
