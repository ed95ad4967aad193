import type { Block } from '../../read/account.js';
import type { PartyHistory } from '../blocks/party-history.js';
import { isSame } from './head.js';

export type FinalityTag = 'safe' | 'finalized';

/**
 * Keeps the tags `safe` and `finalized` still during a burst. A party could otherwise advance a tag with each wave, and
 * read from the block of the wallet's next call when the last one ended.
 */
export class FinalityTags {
  private held: ReturnType<PartyHistory['chain']> | undefined;
  private readonly resolved = new Map<FinalityTag, { readonly latest: Block; readonly number: number }>();

  constructor(private readonly parties: PartyHistory) {}

  hold(): void {
    this.held = this.parties.chain();
  }

  release(): void {
    this.held = undefined;
  }

  /** Returns the block number that both parties state for a tag, or stated when the burst began. */
  stated(tag: FinalityTag): number | undefined {
    return (this.held ?? this.parties.chain())[tag];
  }

  /** During a burst, returns the number that the tag last had at this latest block, whoever supplied it. */
  pinned(tag: FinalityTag, latest: Block): number | undefined {
    const last = this.resolved.get(tag);
    return this.held && last && isSame(last.latest, latest) ? last.number : undefined;
  }

  record(tag: FinalityTag, latest: Block, number: number): void {
    this.resolved.set(tag, { latest, number });
  }
}
