// Reduces a request's calldata to the counts that the schedule may know.
import { type CallSize, MAX_SMALL } from '../schedule/call-size.js';
import { addressesIn, selectorOf, type Target } from './call-data.js';

/** Up to this many addresses in a call's data are taken for holders and payees, and not for targets. */
const MAX_ADDRESS_ARGUMENTS = 3;
/** A call with more data is taken for a large one, unless public contracts account for its length. */
const MAX_SMALL_DATA_BYTES = 1024;
/** `decimals`, `symbol` and `name`. A public contract's warm-up has read all that they need. */
const WARMED_UP = ['313ce567', '95d89b41', '06fdde03'];

/**
 * Returns the size of a request that runs in the EVM. Each subcall of a Multicall3 counts like a request of its own.
 *
 * @param hasCode whether a contract is public or has its code in the request
 */
export function sizeOfCalls(
  calls: readonly { readonly outer: Target; readonly inner: readonly Target[] }[],
  isListed: (address: string) => boolean,
  hasCode: (address: string) => boolean,
): CallSize {
  let [listed, others, warmedUp] = [0, 0, 0];
  for (const { outer, inner } of calls) {
    for (const { contract, data } of inner.length > 0 ? inner : [outer]) {
      const runs = hasCode(outer.contract) && hasCode(contract);
      const addresses = [...addressesIn(data, isListed)];
      const tokens = runs ? addresses.filter(isListed).length : 0;
      const rest = addresses.length - tokens;
      const isLong = data.length > 2 * MAX_SMALL_DATA_BYTES && tokens <= MAX_SMALL;
      const callsListed = runs && isListed(contract);
      const isWarmedUp = callsListed && WARMED_UP.includes(selectorOf(data));
      warmedUp += isWarmedUp ? 1 : 0;
      listed += Math.max(tokens, callsListed && !isWarmedUp ? 1 : 0);
      others += Math.max(runs ? 0 : 1, rest > MAX_ADDRESS_ARGUMENTS ? rest : 0, isLong ? MAX_SMALL + 1 : 0);
    }
  }
  return {
    selector: selectorOf(calls.at(0)?.outer.data ?? ''),
    targets: Math.max(1, listed + others),
    listed,
    warmedUp,
  };
}
