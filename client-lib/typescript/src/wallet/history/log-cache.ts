import { Recent } from '../../recent.js';
import type { Range } from '../blocks/block-range.js';
import type { LogContract } from './log-contract.js';
import { bytesOfLogs, type PublicLog } from './public-log.js';

/** Nine days of mainnet. The upstream learns the bounds of a request no more exactly than this. */
export const SECTION_BLOCKS = 1 << 16;
export const MAX_CACHE_BYTES = 128 << 20;

/** All logs of a contract from some block up to the last. */
export interface Page {
  readonly last: number;
  readonly logs: readonly PublicLog[];
}

export function between({ logs }: Page, first: number, last: number): PublicLog[] {
  return logs.filter(({ number }) => first <= number && number <= last);
}

/** Returns where the section with this block begins, as far as the contract existed. */
export function startOf({ firstBlock }: LogContract, number: number): number {
  return Math.max(firstBlock, number - (number % SECTION_BLOCKS));
}

/** Returns the last of the aligned blocks, so many, that this one is among. */
export function endOf(number: number, blocks = SECTION_BLOCKS): number {
  return number - (number % blocks) + blocks - 1;
}

/**
 * The logs of contracts in blocks that no reorg can change, by aligned sections. Of each it has a beginning, and it forgets
 * the sections that came first.
 */
export class LogCache {
  private readonly sections = new Recent<string, Page & { readonly bytes: number }>(
    MAX_CACHE_BYTES,
    ({ bytes }) => bytes,
  );

  /** Returns the logs from a block on, as far as its section has them. */
  from(contract: LogContract, first: number): Page | undefined {
    const section = this.sections.get(keyOf(contract, first));
    return section && section.last >= first
      ? { last: section.last, logs: between(section, first, section.last) }
      : undefined;
  }

  /** Keeps the logs that a page has in these blocks, where they begin or continue a section. */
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

  /** Forgets everything if the chain no longer has all its blocks, as when a test chain begins anew. */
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
