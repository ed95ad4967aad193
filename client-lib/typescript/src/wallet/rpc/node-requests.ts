import { MorphogenError } from '../../failure.js';
import type { Requests } from '../../view/headers.js';
import { boundedJson } from './bounded-json.js';
import { ProviderError } from './rpc-error.js';

const DEADLINE_MILLIS = 30_000;
const MAX_BYTES = 64 << 20;
/** For the receipts of a block whose header states that much gas. Parsed, they take several times as much. */
const MAX_EXPECTED_BYTES = 256 << 20;
/** A relay answers with a hash, or with the reason for its refusal. */
const MAX_RELAY_BYTES = 32 << 10;
const SENDING = /^eth_send(Raw)?Transaction$/;
/** Shorter parts of a path or a query, such as v2, are no keys. */
const MIN_KEY_CHARS = 8;

type Call = Parameters<Requests['request']>[0];

/** Returns what sends requests to a node, if that is named by its URL. */
export function requestsOf<T extends Requests>(node: T | string | undefined): T | Requests | undefined {
  if (typeof node !== 'string') {
    return node;
  }
  if (!URL.canParse(node) || !/^https?:/i.test(node)) {
    throw new MorphogenError('REQUEST_INVALID', 'A node must be named by a URL such as http://127.0.0.1:8545.');
  }
  return new HttpNode(node);
}

/** Sends a request whose honest reply may exceed the usual limit. Providers of others have their own limits. */
export async function requestLarge(node: Requests, call: Call, expectedBytes = 0): Promise<unknown> {
  return node instanceof HttpNode ? node.request(call, expectedBytes) : node.request(call);
}

/** A node at a URL. An error has the `status` and the `headers` of its reply, and no secret of the URL. */
class HttpNode implements Requests {
  constructor(private readonly url: string) {}

  async request({ method, params }: Call, expectedBytes = 0): Promise<any> {
    const post = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
      signal: AbortSignal.timeout(DEADLINE_MILLIS),
    };
    // A node may close an idle connection just as it is used again. So a read that gets no reply at all is repeated once.
    const response = await fetch(this.url, post).catch((error: unknown) => {
      if (SENDING.test(method) || post.signal.aborted) {
        throw error;
      }
      return fetch(this.url, post);
    });
    const { status, headers } = response;
    const maxBytes = Math.min(Math.max(expectedBytes, MAX_BYTES), MAX_EXPECTED_BYTES);
    const reply = await boundedJson(response, SENDING.test(method) ? MAX_RELAY_BYTES : maxBytes);
    const { result, error } = (reply ?? {}) as { result?: unknown; error?: ProviderError | string };
    if (!error && typeof reply === 'object' && reply !== null && (result !== undefined || response.ok)) {
      return result;
    }
    const { code, message, data } = typeof error === 'object' && error ? error : ({ message: error } as ProviderError);
    const failure = error
      ? new ProviderError(code, this.withoutSecrets(String(message)), data)
      : new Error(`The node has sent no JSON-RPC reply, with HTTP status ${status}.`);
    throw Object.defineProperties(failure, { status: { value: status }, headers: { value: headers } });
  }

  /** A node may quote its URL's key when it refuses a call. */
  private withoutSecrets(text: string): string {
    const { pathname, search } = new URL(this.url);
    return (pathname + search)
      .split(/[/?&=]/)
      .filter((part) => part.length >= MIN_KEY_CHARS)
      .reduce((rest, part) => rest.replaceAll(part, '***'), text);
  }
}
