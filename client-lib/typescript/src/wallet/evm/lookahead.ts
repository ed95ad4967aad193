// An estimate's waves bring either accounts and code, or slots. If it waits for no slot while it lacks code, it can
// find that code's slots in time for the next wave. The addresses in its data must not be prefetched: how many of them
// were cached afterwards would show the estimate's depth.
import type { Fields } from '../rpc/parameters.js';
import { selectorOf } from '../state/call-data.js';
import { kindOf } from './leaves.js';
import type { Wanted } from './missing-leaves.js';
import { ACTIONS } from './placeholders.js';

/** Longer data could have more than 64 call targets. Such a request may get other shapes, whose length its needs decide. */
const MAX_DATA_DIGITS = 64 * 64;

/** Returns false for an estimate that may take waves of another shape. */
export function mayLookAhead({ input, data }: Fields): boolean {
  const digits = ((input ?? data ?? '0x') as string).slice(2);
  return digits.length <= MAX_DATA_DIGITS && !ACTIONS.has(parseInt(selectorOf(digits), 16));
}

/** Turns the needed slots into guesses while code is needed too. */
export function codeFirst({ missing, needed }: Wanted): Wanted {
  const sure = missing.slice(0, needed);
  const lacksCode = sure.some((leaf) => kindOf(leaf) === 'code');
  const needs = lacksCode ? sure.filter((leaf) => kindOf(leaf) !== 'slot') : sure;
  return { missing: [...new Set([...needs, ...missing])], needed: needs.length };
}
