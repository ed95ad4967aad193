import type { ChainConfig } from './chain-config.js';
import { NAME_A_CHECKPOINT, type Warning } from './problem.js';

const DAY_MILLIS = 86_400_000;
const TWO_WEEKS = 14;
/** Mainnet's weak subjectivity period from Gloas on, which lets validators exit faster (EIP-8061). */
const GLOAS_SAFE_DAYS = 7;

/**
 * Judges the age of the block from which the light client goes on. The members of an old committee may have withdrawn
 * their stake, and could then sign anything unpunished.
 */
export class WeakSubjectivity {
  /** @param maxDays the age beyond which a block is refused; by default, the age that is safe today */
  constructor(
    private readonly config: ChainConfig,
    private readonly wallTime: () => number,
    private readonly maxDays?: number,
  ) {}

  /** The limit in words. */
  get limit(): string {
    return inWords(this.maxDays ?? this.safeDays);
  }

  isTooOld(slot: number): boolean {
    return this.isOlderThan(this.maxDays ?? this.safeDays, slot);
  }

  /** Returns a warning if the block of this slot is older than is safe today, which only the user can allow. */
  warningFor(slot: number): Warning | undefined {
    const { safeDays } = this;
    if (!this.isOlderThan(safeDays, slot)) {
      return undefined;
    }
    const message =
      `The light client went on from a block that was more than ${inWords(safeDays)} old. Validators who have exited ` +
      `since could have signed a false chain. ${NAME_A_CHECKPOINT} To refuse such blocks, remove ` +
      "'consensus.maxCheckpointDays'.";
    return { code: 'OLD_CHECKPOINT', message };
  }

  private get safeDays(): number {
    return this.config.isFrom('GLOAS', this.config.slotAt(this.wallTime())) ? GLOAS_SAFE_DAYS : TWO_WEEKS;
  }

  private isOlderThan(days: number, slot: number): boolean {
    return this.wallTime() - this.config.timeOf(slot) > days * DAY_MILLIS;
  }
}

function inWords(days: number): string {
  return days === TWO_WEEKS ? 'two weeks' : days === 1 ? 'a day' : `${days} days`;
}
