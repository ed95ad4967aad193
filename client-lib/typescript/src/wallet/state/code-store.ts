import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import { NO_CODE } from '../../trie/account.js';
import { keccak } from '../../trie/keccak.js';
import { PUBLIC_CODE_BYTES } from '../evm/leaves.js';
import type { PersistedJson } from './persisted-json.js';

/** Memory limit for bytecode, in hex digits. It must fit the longest list of public contracts. */
const MAX_DIGITS = 2 * PUBLIC_CODE_BYTES;
/** Maximum amount of bytecode to persist, in hex digits. A browser's localStorage holds about 5 million characters. */
const MAX_PERSISTED_DIGITS = 1 << 20;

/** Caches contract bytecode by code hash. Holds private data. */
export class CodeStore {
  private readonly codes = new Recent<Hex, Hex>(MAX_DIGITS, (code) => code.length);

  constructor(private readonly store: PersistedJson<Hex[]>) {
    store.load((all) => all.forEach((code) => this.add(code)));
  }

  find(hash: Hex): Hex | undefined {
    return hash === `0x${NO_CODE}` ? '0x' : this.codes.get(hash);
  }

  /** Caches bytecode and returns its hash. */
  add(code: Hex, hash: Hex = `0x${keccak(code.slice(2))}`): Hex {
    if (this.find(hash) === undefined) {
      this.codes.set(hash, code);
      this.store.markChanged();
    }
    return hash;
  }

  /** Persists the most recently added bytecode, if any was added since the last save. */
  save(): void {
    this.store.save(() => {
      let digits = 0;
      const newestFirst = [...this.codes].map(([, code]) => code).reverse();
      return newestFirst.filter((code) => (digits += code.length) <= MAX_PERSISTED_DIGITS).reverse();
    });
  }
}
