import { MorphogenError } from '../../failure.js';

const CAUSES = {
  unstated: 'Neither party states a change list',
  'unstated by party 0': 'Party 0 states no change list',
  'unstated by party 1': 'Party 1 states no change list',
  'digests differ': 'The parties state different change lists',
  'not sent': 'Neither party has sent the list',
  unreadable: 'This release cannot read the list',
} as const;

/** Why a block's list was not followed. It depends on the parties and the chain alone, so a page may show it. */
export type ListOutcome = keyof typeof CAUSES;

/** Returns why the digests that the two parties state for a change list are of no use, if that is so. */
export function outcomeOfDigests([zero, one]: readonly (string | undefined)[]): ListOutcome | undefined {
  if (zero === undefined) {
    return one === undefined ? 'unstated' : 'unstated by party 0';
  }
  if (one === undefined) {
    return 'unstated by party 1';
  }
  return zero === one ? undefined : 'digests differ';
}

/** Returns what the user is told of a block whose list was not followed. */
export function missedList(outcome: ListOutcome, block: number): MorphogenError {
  return new MorphogenError(
    outcome === 'digests differ' ? 'PARTIES_DISAGREE' : 'UNAVAILABLE',
    `${CAUSES[outcome]} of block ${block}, so values are looked up anew, which costs time and traffic. If that lasts, ` +
      `inform both operators${outcome === 'unreadable' ? ', or upgrade Morphogen' : ''}.`,
  );
}
