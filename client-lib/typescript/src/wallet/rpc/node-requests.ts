import { MorphogenError } from '../../failure.js';
import type { Requests } from '../../view/headers.js';
import { boundedJson } from './bounded-json.js';
import { ProviderError } from './rpc-error.js';

const DEADLINE_MILLIS = 30_000;
const MAX_BYTES = 64 << 20;
/**
 * Hard limit on a reply that is expected to be large, such as the receipts of a block with high gas usage. Parsed, it
 * takes several times this size.
 */
const MAX_EXPECTED_BYTES = 256 << 20;
/** Maximum size of a node's reply as a relay. The reply holds only a hash, a chain id or an error. */
const MAX_RELAY_BYTES = 32 << 10;
const SENDING = /^eth_send(Raw)?Transaction$/;
/** URL path or query segments shorter than this, such as "v2", are not treated as API keys. */
const MIN_KEY_CHARS = 8;

type Call = Parameters<Requests['request']>[0];

/** Wraps a URL in an HTTP JSON-RPC client; returns a provider object unchanged. */
export function requestsOf<T extends Requests>(node: T | string | undefined): T | Requests | undefined {
  if (typeof node !== 'string') {
    return node;
  }
  if (!URL.canParse(node) || !/^https?:/i.test(node)) {
    throw new MorphogenError('REQUEST_INVALID', 'An execution client needs a URL such as http://127.0.0.1:8545.');
  }
  return new HttpNode(node);
}

/**
 * Sends a JSON-RPC request whose reply may exceed the default size limit. `expectedBytes` affects only the built-in
 * HTTP client; an EIP-1193 provider applies its own limits.
 */
export async function requestLarge(node: Requests, call: Call, expectedBytes = 0): Promise<unknown> {
  return node instanceof HttpNode ? node.request(call, expectedBytes) : node.request(call);
}

/**
 * A JSON-RPC client over HTTP. Its errors carry the response's `status` and `headers`, with the URL's API key redacted.
 */
class HttpNode implements Requests {
  constructor(private readonly url: string) {}

  async request({ method, params }: Call, expectedBytes = 0): Promise<any> {
    const post = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
      signal: AbortSignal.timeout(DEADLINE_MILLIS),
    };
    // Retry a read request once if the connection fails before any reply: a server may close an idle keep-alive
    // connection just as the client reuses the connection.
    const response = await fetch(this.url, post).catch((error: unknown) => {
      if (SENDING.test(method) || post.signal.aborted) {
        throw error;
      }
      return fetch(this.url, post);
    });
    const { status, headers } = response;
    const maxBytes = Math.min(Math.max(expectedBytes, MAX_BYTES), MAX_EXPECTED_BYTES);
    const reply = await boundedJson(
      response,
      SENDING.test(method) || method === 'eth_chainId' ? MAX_RELAY_BYTES : maxBytes,
    );
    const { result, error } = (reply ?? {}) as { result?: unknown; error?: ProviderError | string };
    if (!error && typeof reply === 'object' && reply !== null && (result !== undefined || response.ok)) {
      return result;
    }
    const { code, message, data } = typeof error === 'object' && error ? error : ({ message: error } as ProviderError);
    const failure = error
      ? new ProviderError(code, this.withoutSecrets(String(message)), data)
      : new Error(`The execution client sent no JSON-RPC reply, with HTTP status ${status}.`);
    throw Object.defineProperties(failure, { status: { value: status }, headers: { value: headers } });
  }

  /** Redacts the URL's API key, which an RPC provider may echo in an error message. */
  private withoutSecrets(text: string): string {
    const { pathname, search } = new URL(this.url);
    return (pathname + search)
      .split(/[/?&=]/)
      .filter((part) => part.length >= MIN_KEY_CHARS)
      .reduce((rest, part) => rest.replaceAll(part, '***'), text);
  }
}
