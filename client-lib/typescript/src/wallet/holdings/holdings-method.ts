import type { Hex } from '../../hex.js';
import { Turns } from '../../turns.js';
import type { Clock } from '../clock.js';
import { addressOf, type Method, quantity } from '../rpc/parameters.js';
import { invalid } from '../rpc/rpc-error.js';
import { type Token, tokenOf } from './token.js';
import { decodeViewCalls, MAX_CONTRACTS, viewCalls, wordAt } from './view-calls.js';

const BALANCE_OF = ['70a08231'];
const SYMBOL_AND_DECIMALS = ['95d89b41', '313ce567'];
const NOBODY: Hex = `0x${'00'.repeat(20)}`;
const POLL_MILLIS = 50;
const MAX_POLLS = 600;

/**
 * Returns morphogen_getHoldings, which reads an address's ether and listed tokens. Every public contract is asked for its
 * symbol and decimals once, and for a balance each time, so no request depends on what is held.
 *
 * @param oneOff methods whose first read of an address is padded as a new call is, even if the wallet has read it before
 */
export function holdingsMethod(
  oneOff: Readonly<Record<string, Method>>,
  contracts: readonly Hex[],
  isInBurst: () => boolean,
  clock: Clock,
): Method {
  const turns = new Turns(1);
  let tokens: readonly Token[] | undefined;

  /** Starts all batches at once. If one followed another's answer, its time would show how deep that one had read. */
  async function callAll(
    selectors: readonly string[],
    holder: Hex,
    signal: AbortSignal | undefined,
  ): Promise<ReturnType<typeof decodeViewCalls>> {
    // A call that joins a running burst spends its waves while the EVM still looks for its slots.
    for (let i = 0; i < MAX_POLLS && isInBurst() && !signal?.aborted; i++) {
      await new Promise<void>((resume) => clock.after(POLL_MILLIS, resume));
    }
    // Batches of an even size travel in waves of the same shape.
    const size = Math.ceil(contracts.length / Math.ceil(contracts.length / MAX_CONTRACTS));
    const batches = Array.from({ length: Math.ceil(contracts.length / size) }, (_, i) =>
      contracts.slice(i * size, (i + 1) * size),
    );
    const answers = await Promise.all(
      batches.map((batch) => oneOff.eth_call(viewCalls(batch, selectors, holder), signal)),
    );
    const decoded = answers.map((answer) => decodeViewCalls(answer as Hex));
    return { wei: decoded[0].wei, results: decoded.flatMap(({ results }) => results) };
  }

  async function read(holder: Hex, signal: AbortSignal | undefined): Promise<unknown> {
    if (tokens === undefined) {
      const { results } = await callAll(SYMBOL_AND_DECIMALS, NOBODY, signal);
      tokens = contracts.map((one, i) => tokenOf(one, results[2 * i], results[2 * i + 1]));
    }
    const { wei, results } = await callAll(BALANCE_OF, holder, signal);
    const all = tokens
      .map((token, i) => {
        const units = wordAt(results[i], 0);
        return { ...token, balance: units === undefined ? null : quantity(units) };
      })
      // Routers and the like are listed too. They have neither balances nor decimals.
      .filter(({ balance, decimals }) => balance !== null || decimals !== null);
    return {
      balance: quantity(wei),
      tokenCount: quantity(all.length),
      tokens: all.filter(({ balance }) => balance !== '0x0'),
    };
  }

  return async ([given, block], signal) => {
    if ((block ?? 'latest') !== 'latest') {
      throw invalid('Holdings are read at the latest block only. Omit the block.');
    }
    const holder = addressOf('address', given);
    return contracts.length === 0
      ? { balance: await oneOff.eth_getBalance([holder], signal), tokenCount: '0x0', tokens: [] }
      : turns.run(() => read(holder, signal));
  };
}
