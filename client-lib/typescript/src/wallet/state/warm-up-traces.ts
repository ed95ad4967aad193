import type { Hex } from '../../hex.js';
import type { EncodedTraces } from '../evm/warm-up-trace.js';
import type { PersistedJson } from './persisted-json.js';

/** Enough for some 1,000 tokens. A browser's localStorage holds about 5 million characters. */
const MAX_CHARACTERS = 1 << 19;

/** Keeps the traces of warm-ups for the next start. The EVM checks each before it follows it. */
export class WarmUpTraces {
  private readonly traces = new Map<Hex, string>();
  /** Only a contract's first warm-up after a start is kept, or a busy contract would cause a write at every block. */
  private readonly awaited: Set<Hex>;
  private characters = 0;

  constructor(
    private readonly store: PersistedJson<EncodedTraces>,
    listed: readonly Hex[],
  ) {
    this.awaited = new Set(listed);
    store.load((stored) => listed.forEach((contract) => this.put(contract, stored[contract])));
  }

  of(contracts: readonly Hex[]): EncodedTraces {
    return Object.fromEntries(contracts.map((contract) => [contract, this.traces.get(contract) ?? '']));
  }

  keep(traces: EncodedTraces): void {
    for (const contract of Object.keys(traces) as Hex[]) {
      if (this.awaited.delete(contract) && this.put(contract, traces[contract])) {
        this.store.markChanged();
      }
    }
    this.store.save(() => Object.fromEntries(this.traces));
  }

  /** Returns whether the text was new, and has found room. */
  private put(contract: Hex, text: unknown): boolean {
    const before = this.traces.get(contract) ?? '';
    if (typeof text !== 'string' || text === before || this.characters + text.length - before.length > MAX_CHARACTERS) {
      return false;
    }
    this.characters += text.length - before.length;
    this.traces.set(contract, text);
    return true;
  }
}
