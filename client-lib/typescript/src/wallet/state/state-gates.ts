import type { Clock } from '../clock.js';
import { Gate } from '../gate/gate.js';

/** The gates of the stores that an answered wave opens. */
export class StateGates {
  readonly cache: Gate;
  /** Guards the leaves that a request with the same parameters read last time. */
  readonly history: Gate;
  /** When the last wave was answered, in whole milliseconds. The EVM opens its own gate when this grows. */
  lastWave = 0;

  constructor(
    private readonly clock: Clock,
    hasSingleCaller: boolean,
  ) {
    this.cache = new Gate(() => clock.now(), hasSingleCaller);
    this.history = new Gate(() => clock.now(), hasSingleCaller);
  }

  noteWave(): void {
    this.cache.open();
    this.history.open();
    this.lastWave = Math.ceil(this.clock.now());
  }
}
