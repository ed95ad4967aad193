import { Recent } from '../../recent.js';
import type { Range } from '../blocks/block-range.js';
import type { LogContract } from './log-contract.js';
import { bytesOfLogs, type PublicLog } from './public-log.js';

/**
 * eth_getLogs ranges are widened to aligned sections of this many blocks (nine days of mainnet), so the upstream does
 * not learn the exact range that the user requested.
 */
export const SECTION_BLOCKS = 1 << 16;
export const MAX_CACHE_BYTES = 128 << 20;

/** All logs of one contract in a range of blocks that ends at block `last`. */
export interface Page {
  readonly last: number;
  readonly logs: readonly PublicLog[];
}

export function between({ logs }: Page, first: number, last: number): PublicLog[] {
  return logs.filter(({ number }) => first <= number && number <= last);
}

/**
 * Returns the first block of the aligned 65,536-block section that contains `number`, or the contract's deployment
 * block if later.
 */
export function startOf({ firstBlock }: LogContract, number: number): number {
  return Math.max(firstBlock, number - (number % SECTION_BLOCKS));
}

/** Returns the last block of the aligned range of size `blocks` that contains block `number`. */
export function endOf(number: number, blocks = SECTION_BLOCKS): number {
  return number - (number % blocks) + blocks - 1;
}

/**
 * Caches contracts' logs from finalized blocks, in aligned sections of 65,536 blocks. A section may be cached in part,
 * but always from its first block and without gaps. Eviction is first in, first out.
 */
export class LogCache {
  private readonly sections = new Recent<string, Page & { readonly bytes: number }>(
    MAX_CACHE_BYTES,
    ({ bytes }) => bytes,
  );

  /**
   * Returns the contract's cached logs from block `first` on, at most to the end of the aligned 65,536-block section
   * that contains `first`; undefined on a cache miss.
   */
  from(contract: LogContract, first: number): Page | undefined {
    const section = this.sections.get(keyOf(contract, first));
    return section && section.last >= first
      ? { last: section.last, logs: between(section, first, section.last) }
      : undefined;
  }

  /**
   * Caches an eth_getLogs result for `range`. The cache stores logs in sections of 65,536 blocks, and fills each
   * section in block order. Logs are skipped unless they start at a section's first uncached block.
   */
  add(contract: LogContract, range: Range, page: Page): void {
    for (let first = range.first; first <= range.last; first = endOf(first) + 1) {
      const key = keyOf(contract, first);
      const before = this.sections.get(key) ?? { last: startOf(contract, first) - 1, logs: [], bytes: 0 };
      if (before.last + 1 === first) {
        const last = Math.min(endOf(first), range.last);
        const more = between(page, first, last);
        this.sections.set(key, { last, logs: [...before.logs, ...more], bytes: before.bytes + bytesOfLogs(more) });
      }
    }
  }

  /** Clears the cache if it covers blocks above `latest`, as happens when a devnet is reset. */
  forgetIfBeyond(latest: number): void {
    const all = [...this.sections];
    if (all.some(([, { last }]) => last > latest)) {
      all.forEach(([key]) => this.sections.delete(key));
    }
  }
}

function keyOf(contract: LogContract, number: number): string {
  return `${contract.address}@${startOf(contract, number)}`;
}
