import type { Requests } from './view/headers.js';

interface JsonRpc {
  readonly id: unknown;
  readonly method: string;
  readonly params?: unknown[];
}

let count = 0;

/**
 * Returns a URL for programs in this page that take an Ethereum node by its URL only, above all Helios. Requests to it
 * never leave the page: the provider answers them. To this end, `fetch` is replaced by a function that passes all other
 * requests on.
 */
export function urlOf(provider: Requests): string {
  const url = `https://morphogen-${++count}.invalid/`;
  const fetch = globalThis.fetch;
  globalThis.fetch = async (input, init) => {
    if ((input instanceof Request ? input.url : `${input}`) !== url) {
      return fetch(input, init);
    }
    const calls: JsonRpc | JsonRpc[] = await new Request(input, init).json();
    const answers = Array.isArray(calls)
      ? Promise.all(calls.map((call) => answer(provider, call)))
      : answer(provider, calls);
    // Helios reads the URL of the response, which is empty in one that no server has sent.
    return Object.defineProperty(Response.json(await answers), 'url', { value: url });
  };
  return url;
}

async function answer(provider: Requests, { id, method, params = [] }: JsonRpc): Promise<object> {
  try {
    return { jsonrpc: '2.0', id, result: await provider.request({ method, params }) };
  } catch (error) {
    const { code = -32603, message } = error as { code?: number; message: string };
    return { jsonrpc: '2.0', id, error: { code, message } };
  }
}
