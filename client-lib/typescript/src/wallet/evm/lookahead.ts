import type { Fields } from '../rpc/parameters.js';
import { addressesIn, selectorOf } from '../state/call-data.js';
import { CODE_OF, type Found, kindOf, type Leaf } from './leaves.js';
import type { Wanted } from './missing-leaves.js';
import { ACTIONS } from './placeholders.js';

/** Longer data could have more than 64 call targets. Such a request may get other shapes, whose length its needs decide. */
const MAX_DATA_DIGITS = 64 * 64;
const MAX_ADDRESSES = 8;

/**
 * Fits a transaction's estimate to its waves, which bring either accounts and code, or slots. Must not be logged.
 * - The addresses in its data get spare places, since a swap or a claim soon calls most of them.
 * - While it lacks code, it waits for no slot. It can then find that code's slots in time for the next wave.
 */
export class Lookahead {
  private constructor(private spares: readonly Leaf[]) {}

  /**
   * Returns nothing for a request that may take waves of another shape.
   *
   * @param first what the request starts with, which includes the public contracts that it names
   */
  static ofEstimate({ input, data }: Fields, first: Found): Lookahead | undefined {
    const digits = ((input ?? data ?? '0x') as string).slice(2).toLowerCase();
    if (digits.length > MAX_DATA_DIGITS || ACTIONS.has(parseInt(selectorOf(digits), 16))) {
      return undefined;
    }
    const addresses = [...addressesIn(digits, () => false)].map((address) => `0x${address}`);
    const unknown = addresses.filter((address) => !(address in first)).slice(0, MAX_ADDRESSES);
    return new Lookahead(unknown.flatMap((address) => [address, CODE_OF + address]));
  }

  adjust({ missing, needed }: Wanted): Wanted {
    const sure = missing.slice(0, needed);
    const lacksCode = sure.some((leaf) => kindOf(leaf) === 'code');
    const needs = lacksCode ? sure.filter((leaf) => kindOf(leaf) !== 'slot') : sure;
    return { missing: [...new Set([...needs, ...missing, ...this.spares])], needed: needs.length };
  }

  noteArrival(found: Found): void {
    this.spares = this.spares.filter((leaf) => !(leaf in found));
  }
}
