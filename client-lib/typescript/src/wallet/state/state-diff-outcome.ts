import { MorphogenError } from '../../failure.js';

const CAUSES = {
  unstated: 'Neither party states a change list',
  'unstated by party 0': 'Party 0 states no change list',
  'unstated by party 1': 'Party 1 states no change list',
  'digests differ': 'The parties state different change lists',
  'not sent': 'Neither party has sent the list',
  unreadable: 'This release cannot read the list',
} as const;

/**
 * The reason why a block's state diff could not be applied. The reason is safe to display, since it does not depend on
 * what the user reads.
 */
export type StateDiffOutcome = keyof typeof CAUSES;

/**
 * Compares the digests that the two parties announce for a block's state diff. Returns the problem if one is missing or
 * they differ.
 */
export function outcomeOfDigests([zero, one]: readonly (string | undefined)[]): StateDiffOutcome | undefined {
  if (zero === undefined) {
    return one === undefined ? 'unstated' : 'unstated by party 0';
  }
  if (one === undefined) {
    return 'unstated by party 1';
  }
  return zero === one ? undefined : 'digests differ';
}

/** Returns the warning for the user about a block whose state diff could not be applied. */
export function missedList(outcome: StateDiffOutcome, block: number, hasCoverTraffic: boolean): MorphogenError {
  return new MorphogenError(
    outcome === 'digests differ' ? 'PARTIES_DISAGREE' : 'UNAVAILABLE',
    `${CAUSES[outcome]} of block ${block}, so values are looked up again, which costs time and traffic.` +
      `${hasCoverTraffic ? ' Under cover traffic, that can also mark your transaction by its fees.' : ''} If it persists, ` +
      `inform both operators${outcome === 'unreadable' ? ', or upgrade Morphogen' : ''}.`,
  );
}
