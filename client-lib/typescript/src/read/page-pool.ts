import { keccak_256 } from '@noble/hashes/sha3.js';
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import type { Found } from '../pir/key-batch.js';
import { randomKey } from './rounds.js';
import { type Pages, type UnfinishedCodes, withPages } from './unfinished-codes.js';

/** Enough for any code from before Amsterdam. */
const PAGES_PER_PLACE = 13;
/** Bytes of code in one row of the table of code. */
export const PAGE_BYTES = 2028;
/** The most ways to join a code's pages that are tried. Each further page under a tag costs its maker hours of a GPU. */
const MAX_TRIES = 256;

const isFull = (page: Uint8Array): boolean => page.length === PAGE_BYTES;

export function pagesFor(codeBytes: number): number {
  return Math.ceil(codeBytes / PAGE_BYTES);
}

/**
 * Returns the code with this hash, if its pages' keys have it. Tries every page under a tag, the longest code first. Each
 * page is hashed once, so that an unfinished code takes no longer than a whole one.
 */
export function joinPages(hash: string, pages: Pages): string | undefined {
  let tries = 0;
  const endAfter = (start: ReturnType<typeof keccak_256.create>, rest: Pages): string | undefined => {
    for (const page of rest[0] ?? []) {
      const end =
        tries < MAX_TRIES ? endAfter(start.clone().update(page), isFull(page) ? rest.slice(1) : []) : undefined;
      if (end !== undefined) {
        return bytesToHex(page) + end;
      }
    }
    tries++;
    return bytesToHex(start.digest()) === hash ? '' : undefined;
  };
  return endAfter(keccak_256.create(), pages);
}

/** What became of the wanted codes. One that is neither joined nor failed waits for another wave. */
export interface Joined {
  readonly codes: ReadonlyMap<string, string>;
  readonly failures: ReadonlyMap<string, 'invalid' | 'too long'>;
  readonly unfinished: UnfinishedCodes | undefined;
}

/** Divides a fixed number of page lookups evenly among some codes, and joins what they find. Secret. */
export class PagePool {
  private readonly size: number;

  /**
   * @param wanted the hashes of up to `places` codes
   * @param maxPages the pages of the longest code
   * @param earlier undefined if the caller hands no pages on, so that each place must hold the longest code
   */
  constructor(
    private readonly wanted: readonly string[],
    places: number,
    private readonly maxPages: number,
    private readonly earlier?: UnfinishedCodes,
  ) {
    this.size = places * (earlier ? PAGES_PER_PLACE : maxPages);
  }

  /** Returns the keys to look up. Random ones fill the pool, so their number does not depend on the codes. */
  keys(): Uint8Array[] {
    const real = this.wanted.flatMap((hash) =>
      this.shareOf(hash).map((page) => Uint8Array.of(...hexToBytes(hash), page)),
    );
    return Array.from({ length: this.size }, (_, i) => real[i] ?? randomKey());
  }

  /** Takes what was found under each of the `keys`. */
  join(found: readonly Found[]): Joined {
    const codes = new Map<string, string>();
    const failures = new Map<string, 'invalid' | 'too long'>();
    const kept = new Map<string, Pages>(this.wanted.map((hash) => [hash, []]));
    const rest = [...found];
    for (const hash of this.wanted) {
      const share = rest.splice(0, this.shareOf(hash).length);
      const before = this.earlier?.get(hash) ?? [];
      const pages = [...before, ...share.map(({ contents }) => contents)];
      const misfit = share.findIndex(({ isMisfit }) => isMisfit);
      const certain = misfit < 0 ? pages : pages.slice(0, before.length + misfit);
      const code = joinPages(hash, pages);
      if (code !== undefined) {
        codes.set(hash, code);
      } else if (!certain.every((page) => page.some(isFull))) {
        failures.set(hash, 'invalid');
      } else if (certain.length >= this.maxPages) {
        failures.set(hash, 'too long');
      } else {
        kept.set(hash, certain);
      }
    }
    return { codes, failures, unfinished: this.earlier && withPages(this.earlier, kept) };
  }

  private shareOf(hash: string): number[] {
    const first = this.earlier?.get(hash)?.length ?? 0;
    const count = Math.min(this.maxPages - first, Math.floor(this.size / this.wanted.length));
    return Array.from({ length: Math.max(0, count) }, (_, i) => first + i);
  }
}
