import type { Hex } from '../../hex.js';
import type { PlainReader } from '../../read/plain-reader.js';
import type { AccountLeaf, Leaf } from '../evm/leaves.js';
import type { CodeStore } from './code-store.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import { leavesOf, type Value } from './state-cache.js';

/**
 * Reads leaves of warm-ups in the clear, at one block. It sees nothing that was read privately, so what it asks for cannot
 * depend on that.
 */
export class PlainReading {
  /** @param values the public accounts and slots that lists have carried to the block */
  constructor(
    private readonly reader: PlainReader,
    private readonly publicCodes: CodeStore,
    private readonly values = new Map<Leaf, Value>(),
  ) {}

  /** Returns all of these leaves; fails if neither party supplies one. */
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
    const asked = [...wanted].map(([address, slots]) => ({ address, slots }));
    const proven = asked.length > 0 ? await this.reader.accounts(asked) : [];
    proven.forEach((account, i) =>
      leavesOf(asked[i].address, account).forEach(({ leaf, value }) => this.values.set(leaf, value)),
    );
  }

  private async codes(hashes: readonly Hex[]): Promise<Map<Hex, Hex | undefined>> {
    const codes = new Map(hashes.map((hash) => [hash, this.publicCodes.find(hash)]));
    const lacking = [...codes.keys()].filter((hash) => codes.get(hash) === undefined);
    const fetched = lacking.length > 0 ? await this.reader.codes(lacking) : new Map<Hex, Hex>();
    for (const hash of lacking) {
      codes.set(hash, fetched.get(hash));
      this.publicCodes.add(fetched.get(hash)!, hash);
    }
    return codes;
  }
}
