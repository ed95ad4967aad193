import type { Hex } from '../../hex.js';
import type { Clock } from '../clock.js';
import type { CallBlock } from '../evm/environment.js';
import type { CallState, Evm, EvmSettings } from '../evm/evm.js';
import type { Leaf } from '../evm/leaves.js';
import { failed, invalid, ProviderError } from '../rpc/rpc-error.js';
import type { EvmReply, EvmRequest } from './evm-server.js';

/** Long enough to load the Worker's script through Tor. */
const START_TIMEOUT_MILLIS = 60_000;

/** A Worker of a browser or of Node.js, whose script calls `serveEvm`. */
export interface EvmWorker {
  postMessage(text: string): void;
  terminate(): unknown;
  addEventListener?(type: string, listener: (event: any) => void): void;
  on?(type: string, listener: (value: any) => void): unknown;
}

interface OpenCall {
  readonly state: CallState & Pick<EvmRequest, 'traces'>;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Sends calls to the `EvmServer` in one Worker, and supplies the state that they lack. Holds private data.
 *
 * @internal
 */
export class EvmClient {
  /** Resolves to whether the Worker has started. */
  readonly started: Promise<boolean>;
  isClosed = false;
  private readonly calls = new Map<number | undefined, OpenCall>();
  private endStart!: (hasStarted: boolean) => void;
  private nextId = 0;

  constructor(
    private readonly worker: EvmWorker,
    { chainId, fork, ccipRead, singleCaller }: EvmSettings,
    clock: Clock,
  ) {
    const listen = (worker.on ?? worker.addEventListener)!.bind(worker);
    listen('message', (event) => {
      const text: unknown = event?.data ?? event;
      // Development tools post messages of their own.
      if (typeof text === 'string' && text.startsWith('{')) {
        this.receive(JSON.parse(text));
      }
    });
    listen('error', () => this.close());
    listen('exit', () => this.close());
    this.send({ chainId, fork, ccipRead, singleCaller });
    const cancelTimer = clock.after(START_TIMEOUT_MILLIS, () => this.close());
    this.started = new Promise<boolean>((resolve) => (this.endStart = resolve)).finally(cancelTimer);
  }

  async answer(
    method: EvmRequest['method'],
    params: readonly unknown[],
    { header, ancestors, blobs, statedFork }: CallBlock,
    state: OpenCall['state'],
  ): Promise<unknown> {
    if (this.isClosed || state.signal?.aborted) {
      throw givenUp();
    }
    const id = this.nextId++;
    const abort = (): void => this.abort(id, givenUp());
    try {
      this.send({
        id,
        method,
        params,
        header: header.rlp,
        ancestors,
        blobs,
        statedFork,
        found: state.first,
        earlier: state.earlier,
        traces: state.traces,
      } satisfies EvmRequest);
    } catch {
      throw invalid('params: must be JSON. Write quantities as hex strings.');
    }
    state.signal?.addEventListener('abort', abort);
    try {
      return await new Promise((resolve, reject) => this.calls.set(id, { state, resolve, reject }));
    } finally {
      this.calls.delete(id);
      state.signal?.removeEventListener('abort', abort);
    }
  }

  async warmUp(...[contracts, block, read, traces]: Parameters<Evm['warmUp']>): Promise<Record<Hex, Leaf[]>> {
    const state = { first: {}, read, done: () => {}, traces };
    return (await this.answer('warmUp', contracts, block, state)) as Record<Hex, Leaf[]>;
  }

  close(): void {
    this.isClosed = true;
    this.endStart(false);
    this.worker.terminate();
    this.calls.forEach(({ reject }) => reject(failed("The EVM's Worker has ended.")));
  }

  private receive({ ready, id, lacks, needed, read, result, traces, error }: EvmReply): void {
    const call = this.calls.get(id);
    if (ready) {
      this.endStart(true);
    } else if (lacks !== undefined) {
      call?.state.read(lacks, needed!).then(
        (found) => this.send({ id, found }),
        (failure: unknown) => this.abort(id!, failure),
      );
    } else {
      if (read !== undefined) {
        call?.state.done(read);
      }
      if (error === undefined) {
        Object.assign(call?.state.traces ?? {}, traces);
        call?.resolve(result);
      } else {
        call?.reject(new ProviderError(error.code, error.message, error.data));
      }
    }
  }

  private abort(id: number, error: unknown): void {
    this.calls.get(id)?.reject(error);
    this.send({ id });
  }

  private send(message: object): void {
    this.worker.postMessage(JSON.stringify(message));
  }
}

function givenUp(): ProviderError {
  return failed('The call was aborted.');
}
