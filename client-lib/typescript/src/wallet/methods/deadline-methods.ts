import type { Upstream } from '../blocks/upstream.js';
import { late } from '../blocks/upstream-failure.js';
import type { Method } from '../rpc/parameters.js';

const OF_HISTORY = /^eth_(get(Block|Uncle|TransactionBy|TransactionReceipt|Logs|Filter)|feeHistory)/;
const MAX_LATE_POLLS = 256;

/** Fails a request for history that the upstream's rate limit holds up for too long, while its work goes on. */
export function deadlineMethods(
  methods: Readonly<Record<string, Method>>,
  upstream: Upstream | undefined,
): Record<string, Method> {
  // A filter has moved on by what such a poll will find, so its next poll must take that.
  const latePolls: { readonly filter: unknown; readonly work: Promise<unknown> }[] = [];
  const limited =
    (name: string, { requests }: Upstream): Method =>
    async (parameters) => {
      const isPoll = name === 'eth_getFilterChanges';
      const index = latePolls.findIndex(({ filter }) => isPoll && filter === parameters[0]);
      const work = index < 0 ? methods[name](parameters) : latePolls.splice(index, 1)[0].work;
      if (await requests.isInTime(work)) {
        return work;
      }
      if (isPoll && latePolls.push({ filter: parameters[0], work }) > MAX_LATE_POLLS) {
        latePolls.shift();
      }
      throw late();
    };
  return Object.fromEntries(
    Object.keys(methods).map((name) => [
      name,
      upstream && OF_HISTORY.test(name) ? limited(name, upstream) : methods[name],
    ]),
  );
}
