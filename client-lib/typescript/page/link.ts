import { type Account, type AccountSlots, type Client, connect, MorphogenError } from '../src/index.js';
import { type Demo, DEMO_IS_SILENT, fetchDemo, fetchHead, fetchStateRoot } from './demo.js';
import { Traffic } from './traffic.js';

/** The client's own limits are made for the internet, and are longer. */
const LIMIT_MILLIS = 8000;
const SILENCE_MILLIS = 2000;
const CATCH_UP_STEP_MILLIS = 100;

/** How a lookup has ended. */
export type Outcome =
  | { readonly kind: 'proven'; readonly account: Account; readonly millis: number; readonly traffic: Traffic }
  | { readonly kind: 'caught'; readonly traffic: Traffic }
  | { readonly kind: 'failed'; readonly why: string };

/** A client that is made for the first lookup, and anew after each failure. It makes one lookup at a time. */
export class Link {
  private connection: Connection | undefined;
  private readonly notes = new Map<string, string>();

  constructor(private readonly partiesOf: (demo: Demo) => Demo['parties']) {}

  /** Looks an account up at the chain's newest block, within the time limit. An earlier lookup that still runs fails. */
  async read(wanted: AccountSlots): Promise<Outcome> {
    if (!this.connection?.isFree) {
      this.connection?.close();
      this.connection = new Connection(this.partiesOf, this.notes);
    }
    const { connection } = this;
    try {
      return await connection.read(wanted);
    } catch (error) {
      connection.close();
      return error instanceof MorphogenError && error.reason === 'PROOF_INVALID'
        ? { kind: 'caught', traffic: connection.traffic }
        : { kind: 'failed', why: (error as Error).message };
    }
  }

  /** Forgets the corrupted answers, after three of which a client refuses to ask. */
  forgive(): void {
    this.notes.clear();
  }
}

class Connection {
  readonly traffic = new Traffic();
  /** False during a lookup, and for good once one has failed. */
  isFree = true;
  private client: Promise<Client> | undefined;
  private readonly closed = new AbortController();
  /** What is wrong if the time runs out now, and no party is silent. */
  private delay = '';

  constructor(
    private readonly partiesOf: (demo: Demo) => Demo['parties'],
    private readonly notes: Map<string, string>,
  ) {}

  async read(wanted: AccountSlots): Promise<Outcome> {
    this.isFree = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error(this.whyLate())), LIMIT_MILLIS);
    });
    const outcome = await Promise.race([this.lookUp(wanted), late]).finally(() => clearTimeout(timer));
    this.isFree = true;
    return outcome;
  }

  close(): void {
    this.closed.abort();
    this.client?.then((client) => client.close()).catch(() => {});
  }

  private async lookUp(wanted: AccountSlots): Promise<Outcome> {
    const { signal } = this.closed;
    const late = `No answer has come within ${LIMIT_MILLIS / 1000} s.`;
    this.delay = DEMO_IS_SILENT;
    const demo = await fetchDemo(signal);
    const head = await fetchHead(signal);
    signal.throwIfAborted();
    this.delay = late;
    const client = await (this.client ??= this.connect(demo));
    // The nodes of a party that has stopped following the chain still answer, for an old block.
    for (let { number } = await client.newest(); number < head; { number } = await client.newest()) {
      this.delay = `A party lags: both have block ${number}, but the chain has reached block ${head}.`;
      await new Promise((resolve) => setTimeout(resolve, CATCH_UP_STEP_MILLIS));
    }
    this.delay = late;
    this.traffic.clear();
    const begin = performance.now();
    const [account] = await client.accounts([wanted]);
    return { kind: 'proven', account, millis: Math.round(performance.now() - begin), traffic: this.traffic };
  }

  private connect(demo: Demo): Promise<Client> {
    const { notes, traffic } = this;
    return connect({
      parties: this.partiesOf(demo),
      // The chain may stand still. Its newest block is known, which is a stricter test than an age.
      maxAgeSeconds: 0,
      webSocket: [traffic.watched(0), traffic.watched(1)],
      headers: (number, hash) => fetchStateRoot(number, hash, this.closed.signal),
      notes: { getItem: (key) => notes.get(key) ?? null, setItem: (key, value) => void notes.set(key, value) },
    });
  }

  private whyLate(): string {
    const silent = this.delay === DEMO_IS_SILENT ? [] : this.traffic.silentParties(SILENCE_MILLIS);
    return [this.delay, `Party ${silent[0]} does not answer.`, 'Neither party answers.'][silent.length];
  }
}
