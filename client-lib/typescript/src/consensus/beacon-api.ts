import type { Hex } from '../hex.js';
import { within } from '../wallet/clock.js';
import { boundedJson } from '../wallet/rpc/bounded-json.js';
import { type ConfigKeys, EARLIER_FORKS, FORKS } from './chain-config.js';
import { Fields } from './fields.js';
import { Problem, requireThat, unknownFork } from './problem.js';
import { toHex } from './ssz.js';

const LIGHT_CLIENT = '/eth/v1/beacon/light_client';
const MAX_BYTES = 1 << 20;
const MAX_UPDATES_BYTES = 4 << 20;
/** Consensus clients answer with these for a route, or an object, that they do not have. */
const NOT_SERVED = [400, 404, 405, 501];
/** Lodestar has this status too for a bootstrap or a finality update that it lacks. */
const LACKING = [...NOT_SERVED, 500];
const VERSIONS: readonly string[] = [...EARLIER_FORKS.slice(1), ...FORKS];

/** The standard `fetch`, or a stand-in such as that of the package node-fetch. */
export type Fetch = (url: string, init: any) => Promise<{ readonly status: number; readonly body?: unknown }>;

/** The roots of the checkpoints that a server calls finalized and justified. */
export interface Finality {
  readonly finalized: Hex;
  readonly justified: readonly Hex[];
}

/** Asks a consensus client by the Beacon API. Nothing that it returns is verified. Failures are `Problem`s. */
export class BeaconApi {
  private running: AbortController | undefined;
  private isClosed = false;

  constructor(
    private readonly url: string,
    private readonly timeoutMillis: number,
    private readonly send: Fetch = (address, init) => fetch(address, init),
  ) {}

  /** Returns undefined if the server lacks this bootstrap, or the whole route. */
  async bootstrap(root: Hex): Promise<unknown> {
    const reply = await this.get(`${LIGHT_CLIENT}/bootstrap/${root}`, LACKING);
    return reply === undefined ? undefined : dataOf(reply);
  }

  /** Yields the updates one by one, so that those before an unknown fork still count. */
  async *updates(firstPeriod: number, count: number): AsyncIterable<unknown> {
    const path = `${LIGHT_CLIENT}/updates?start_period=${firstPeriod}&count=${count}`;
    const reply = served(await this.get(path, NOT_SERVED, MAX_UPDATES_BYTES));
    requireThat(Array.isArray(reply), 'its updates are not a list');
    for (const element of reply.slice(0, count)) {
      yield dataOf(element);
    }
  }

  /** Returns undefined if there is none, as before the chain's first finality. */
  async finalityUpdate(): Promise<unknown> {
    const reply = await this.get(`${LIGHT_CLIENT}/finality_update`, LACKING);
    return reply === undefined ? undefined : dataOf(reply);
  }

  async optimisticUpdate(): Promise<unknown> {
    return dataOf(served(await this.get(`${LIGHT_CLIENT}/optimistic_update`)));
  }

  async requireLightClientApi(): Promise<void> {
    served(await this.get(`${LIGHT_CLIENT}/optimistic_update`));
  }

  async finality(): Promise<Finality> {
    const reply = served(await this.get('/eth/v1/beacon/states/head/finality_checkpoints'));
    const data = new Fields(reply, 'reply').object('data');
    const rootOf = (name: string): Hex => toHex(data.object(name).bytes('root', 32));
    const justified = ['previous_justified', 'current_justified'].filter((name) => data.has(name));
    return { finalized: rootOf('finalized'), justified: justified.map(rootOf) };
  }

  async spec(): Promise<ConfigKeys> {
    const data = dataOf(served(await this.get('/eth/v1/config/spec')));
    requireThat(typeof data === 'object' && !Array.isArray(data), 'its config is not an object');
    return data as ConfigKeys;
  }

  /** Ends the running request, and refuses further ones. */
  close(): void {
    this.isClosed = true;
    this.running?.abort();
  }

  /** Returns a reply's JSON, or undefined for a status in `lacking`. */
  private async get(path: string, lacking = NOT_SERVED, maxBytes = MAX_BYTES): Promise<unknown> {
    const request = (this.running = new AbortController());
    try {
      const late = (): Error => unreachable(`does not answer within ${this.timeoutMillis / 1000} s`);
      return await within(this.timeoutMillis, this.exchange(path, lacking, maxBytes, request.signal), late);
    } catch (error) {
      // The platform's own message may quote the URL, which may hold an API key.
      throw error instanceof Problem
        ? error
        : unreachable(error instanceof RangeError ? 'sent an oversized reply' : 'cannot be reached');
    } finally {
      request.abort();
    }
  }

  private async exchange(path: string, lacking: number[], maxBytes: number, signal: AbortSignal): Promise<unknown> {
    if (this.isClosed) {
      throw unreachable('is no longer in use');
    }
    // Called unbound, since a browser's fetch refuses any other `this`.
    const { send } = this;
    const response = await send(this.urlOf(path), {
      headers: { accept: 'application/json' },
      redirect: 'error',
      credentials: 'omit',
      referrerPolicy: 'no-referrer',
      cache: 'no-store',
      signal,
    });
    if (lacking.includes(response.status)) {
      return undefined;
    }
    if (response.status !== 200) {
      throw unreachable(`answers with HTTP status ${response.status}`);
    }
    const json = await boundedJson(withWebStream(response), maxBytes);
    if (json === undefined) {
      throw unreachable('answers with something other than JSON');
    }
    return json;
  }

  /** Keeps the path and the query of the user's URL, where providers put their API keys. */
  private urlOf(pathAndQuery: string): string {
    const url = new URL(this.url);
    const [path, query] = pathAndQuery.split('?');
    url.pathname = url.pathname.replace(/\/+$/, '') + path;
    url.search = [query, url.search.slice(1)].filter(Boolean).join('&');
    return url.href;
  }
}

/** The body that node-fetch returns is a stream of Node.js, which can only be iterated. */
function withWebStream(response: Awaited<ReturnType<Fetch>>): Response {
  const body = response.body as ReadableStream | AsyncIterable<Uint8Array> | null | undefined;
  if (!body || 'getReader' in body) {
    return response as Response;
  }
  const chunks = body[Symbol.asyncIterator]();
  const pull = async (stream: ReadableStreamDefaultController): Promise<void> => {
    const { done, value } = await chunks.next();
    return done ? stream.close() : stream.enqueue(value);
  };
  return new Response(new ReadableStream({ pull }));
}

function dataOf(reply: unknown): unknown {
  const { version, data } = (reply ?? {}) as { version?: unknown; data?: unknown };
  if (typeof version === 'string' && !VERSIONS.includes(version.toUpperCase())) {
    throw unknownFork(version);
  }
  requireThat(data !== undefined && data !== null, 'it has no data');
  return data;
}

function served(reply: unknown): unknown {
  if (reply === undefined) {
    throw new Problem(
      'NO_LIGHT_CLIENT_API',
      'The consensus client does not serve the light-client API. Check that the URL points to a Beacon API, not an ' +
        "execution client. Turn on its light-client server, or give 'consensus' another URL.",
    );
  }
  return reply;
}

function unreachable(how: string): Problem {
  return new Problem(
    'UNREACHABLE',
    `The consensus client ${how}. Check the network and the URL in 'consensus'; in a page, the server must allow CORS.`,
  );
}
