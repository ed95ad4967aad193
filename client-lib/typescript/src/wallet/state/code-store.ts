import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import { NO_CODE } from '../../trie/account.js';
import { keccak } from '../../trie/keccak.js';
import type { Kept } from './kept.js';

/** The code of the longest list of public contracts must fit. */
const MAX_DIGITS = 128 << 20;
/** A page's storage holds some 5 million characters. */
const MAX_KEPT_DIGITS = 1 << 20;

/** Contracts' code by its hash. Secret. */
export class CodeStore {
  private readonly codes = new Recent<Hex, Hex>(MAX_DIGITS, (code) => code.length);

  constructor(private readonly kept: Kept<Hex[]>) {
    kept.load((all) => all.forEach((code) => this.add(code)));
  }

  find(hash: Hex): Hex | undefined {
    return hash === `0x${NO_CODE}` ? '0x' : this.codes.get(hash);
  }

  /** Keeps code, and returns its hash. */
  add(code: Hex, hash: Hex = `0x${keccak(code.slice(2))}`): Hex {
    if (this.find(hash) === undefined) {
      this.codes.set(hash, code);
      this.kept.markChanged();
    }
    return hash;
  }

  /** Writes the newest codes to the notes, if any was added. */
  save(): void {
    this.kept.save(() => {
      let digits = 0;
      const newestFirst = [...this.codes].map(([, code]) => code).reverse();
      return newestFirst.filter((code) => (digits += code.length) <= MAX_KEPT_DIGITS).reverse();
    });
  }
}
