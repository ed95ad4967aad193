// The EVM in the gateway's child process. Each line of input and output is a JSON object:
//   in    {"chainId", "fork"}                                  first; answered by {"ready": true}
//   in    {"id", "method", "params", "header", "ancestors", "found"}    a request; "warmUp" has addresses as params
//   out   {"id", "lacks", "needed"}                            asks for missing state; answered by {"id", "found"}
//   in    {"id"}                                               aborts a request, at any time; it ends with an error
//   out   {"id"}                                               heartbeat of a running or queued request
//   out   {"id", "read", "result"} or {"id", "read", "error"}  the response; no "read" if execution did not finish
// The process exits when stdin closes.
import { createInterface } from 'node:readline';
import { readHeader } from '../src/view/block-header.js';
import { type CallState, Evm, type EvmMethod, type EvmSettings } from '../src/wallet/evm/evm.js';
import type { Found, Leaf } from '../src/wallet/evm/leaves.js';
import type { Hex } from '../src/hex.js';
import { failed, ProviderError } from '../src/wallet/rpc/rpc-error.js';

interface Request {
  readonly id: number;
  readonly method: EvmMethod | 'warmUp';
  readonly params: unknown[];
  readonly header: Hex;
  readonly ancestors: Hex[];
  readonly found: Found;
}

const HEARTBEAT_MILLIS = 30_000;

const open = new Map<number, AbortController>();
const reading = new Map<number, (found: Found | undefined) => void>();

function send(message: object): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

async function ask(id: number, lacks: readonly Leaf[], needed: number): Promise<Found> {
  const found = open.get(id)?.signal.aborted
    ? undefined
    : await new Promise<Found | undefined>((resolve) => {
        reading.set(id, resolve);
        send({ id, lacks, needed });
      });
  reading.delete(id);
  if (found === undefined) {
    throw failed('The gateway has given up.');
  }
  return found;
}

async function answer(evm: Evm, { id, method, params, header, ancestors, found }: Request): Promise<void> {
  let read: readonly Leaf[] | undefined;
  const controller = new AbortController();
  const state: CallState = {
    first: found,
    signal: controller.signal,
    read: (lacks, needed) => ask(id, lacks, needed),
    done: (all) => (read = all),
  };
  open.set(id, controller);
  try {
    const block = { header: readHeader(header)!, ancestors };
    const result = await (method === 'warmUp'
      ? evm.warmUp(params as Hex[], block, (lacks) => ask(id, lacks, lacks.length))
      : evm.answer(method, params, block, state));
    send({ id, read, result });
  } catch (error) {
    const { code, message, data } = error instanceof ProviderError ? error : failed('The EVM cannot run this call.');
    send({ id, read, error: { code, message, data } });
  } finally {
    open.delete(id);
  }
}

setInterval(() => [...open.keys()].filter((id) => !reading.has(id)).forEach((id) => send({ id })), HEARTBEAT_MILLIS);

let evm: Evm | undefined;
for await (const line of createInterface({ input: process.stdin })) {
  const message: unknown = JSON.parse(line);
  if (evm === undefined) {
    evm = new Evm(message as EvmSettings);
    send({ ready: true });
  } else if ('method' in (message as object)) {
    void answer(evm, message as Request);
  } else {
    const { id, found } = message as { id: number; found?: Found };
    if (found === undefined) {
      open.get(id)?.abort();
    }
    reading.get(id)?.(found);
  }
}
process.exit(0);
