import { MorphogenError } from '../../failure.js';
import type { Requests } from '../../view/headers.js';
import { boundedJson } from './bounded-json.js';
import { ProviderError } from './rpc-error.js';

const DEADLINE_MILLIS = 30_000;
const MAX_BYTES = 64 << 20;
/** A relay answers with a hash, or with the reason for its refusal. */
const MAX_RELAY_BYTES = 32 << 10;
const SENDING = /^eth_send(Raw)?Transaction$/;

/** Returns what sends requests to a node, if that is named by its URL. */
export function requestsOf<T extends Requests>(node: T | string | undefined): T | Requests | undefined {
  if (typeof node !== 'string') {
    return node;
  }
  if (!URL.canParse(node) || !/^https?:/i.test(node)) {
    throw new MorphogenError('REQUEST_INVALID', 'A node must be named by a URL such as http://127.0.0.1:8545.');
  }
  return {
    async request({ method, params }) {
      const response = await fetch(node, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
        signal: AbortSignal.timeout(DEADLINE_MILLIS),
      });
      const reply = await boundedJson(response, SENDING.test(method) ? MAX_RELAY_BYTES : MAX_BYTES);
      if (typeof reply !== 'object' || reply === null) {
        throw new Error(`The node has sent no JSON-RPC reply, with HTTP status ${response.status}.`);
      }
      const { result, error } = reply as { result?: unknown; error?: ProviderError };
      if (error) {
        throw new ProviderError(error.code, error.message, error.data);
      }
      return result;
    },
  };
}
