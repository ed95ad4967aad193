import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import { MorphogenError } from '../failure.js';
import type { Found } from '../pir/key-batch.js';
import type { EpochLookups, Prepared } from '../pir/lookup.js';
import { randomKey } from './rounds.js';
import { keccak } from '../trie/keccak.js';

/** Bytes of code in one row of the table of code. */
const PAGE_BYTES = 2028;
/** The most ways to join a code's pages that are tried. Each further page under a tag costs its maker hours of a GPU. */
const MAX_TRIES = 256;

const isFull = (page: Uint8Array): boolean => page.length === PAGE_BYTES;

export function pagesFor(codeBytes: number): number {
  return Math.ceil(codeBytes / PAGE_BYTES);
}

/** Returns the code with this hash, if its pages' keys have it. Tries every page under a tag, the longest code first. */
export function joinPages(hash: string, pages: readonly (readonly Uint8Array[])[]): string | undefined {
  let tries = 0;
  const joined = (start: string, rest: typeof pages): string | undefined => {
    for (const page of rest[0] ?? []) {
      const code = tries < MAX_TRIES ? joined(start + bytesToHex(page), isFull(page) ? rest.slice(1) : []) : undefined;
      if (code !== undefined) {
        return code;
      }
    }
    tries++;
    return keccak(start) === hash ? start : undefined;
  };
  return joined('', pages);
}

/**
 * The round of lookups for some codes. For each it asks for all pages that the longest code has; random keys take the
 * places of codes that are not wanted. Secret.
 */
export class CodePages {
  /** No lie, and must not count as one: the silence after three would tell the parties that the code was long. */
  readonly tooLong: MorphogenError;
  /** When the last answer arrived, as `performance.now()` tells it. */
  answeredAt = 0;
  private readonly pages: number;
  private readonly prepared: Promise<Prepared>;
  private found: readonly Found[] = [];

  /**
   * @param wanted the hashes of up to `count` codes
   * @param maxCodeBytes length of the longest code, unless both parties state a higher one
   */
  constructor(
    at: EpochLookups,
    private readonly wanted: readonly string[],
    count: number,
    maxCodeBytes: number,
  ) {
    const pages = (this.pages = pagesFor(Math.max(maxCodeBytes, at.maxCodeBytes)));
    const keys = Array.from({ length: count * pages }, (_, i) =>
      i < wanted.length * pages ? Uint8Array.of(...hexToBytes(wanted[Math.floor(i / pages)]), i % pages) : randomKey(),
    );
    this.prepared = at.prepare([{ table: 'code', keys }]);
    this.tooLong = new MorphogenError(
      'REQUEST_INVALID',
      `maxCodeBytes: the code is longer than the ${pages * PAGE_BYTES} bytes that this client fetches, and the parties do not both state a higher limit. Raise the setting; Amsterdam allows 65536.`,
    );
  }

  /** Waits until the keys are made, which must be over before the pause ends. */
  async ready(): Promise<void> {
    await this.prepared;
  }

  /** Sends the lookups, and returns whether all rows had the right seals. */
  async ask(): Promise<boolean> {
    [{ found: this.found, answeredAt: this.answeredAt }] = await (await this.prepared)();
    return this.found.every(({ isIntact }) => isIntact);
  }

  /** Returns a wanted code, if the answers contain it. */
  code(hash: string): string | undefined {
    return joinPages(
      hash,
      this.pagesOf(hash).map(({ contents }) => contents),
    );
  }

  /** Whether all pages of a code that was not found are full: it is longer than what was asked for. */
  isCutOff(hash: string): boolean {
    return this.pagesOf(hash).every(({ contents }) => contents.some(isFull));
  }

  hasMisfit(hash: string): boolean {
    return this.pagesOf(hash).some(({ isMisfit }) => isMisfit);
  }

  private pagesOf(hash: string): readonly Found[] {
    const first = this.wanted.indexOf(hash) * this.pages;
    return this.found.slice(first, first + this.pages);
  }
}
