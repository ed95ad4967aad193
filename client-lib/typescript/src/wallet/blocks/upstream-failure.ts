// Classifies failures of the upstream, with advice for the user. Providers share few error codes, so the message text
// is matched too.
import { failed, type ProviderError } from '../rpc/rpc-error.js';

/**
 * Advice to the user, appended to the error message for each kind of upstream failure. Errors are later classified by
 * how their message ends, so no advice text may be a suffix of another.
 */
const ADVICE = {
  rateLimit: 'Its rate limit was reached. Try again: fetched data is kept.',
  quota: 'Its quota is used up. Wait for it to reset, raise it, or use another upstream.',
  pruned: 'It has pruned that part of the history. Use one that keeps it.',
  unknownMethod: 'It does not support that method. Use one that does.',
  unauthorized: 'It rejected the credentials. Check the key or password in its URL.',
  tooLarge: 'The reply is too large.',
  tooManyBlocks: 'It searches too few blocks at a time. Use another one.',
  behind: 'Check that it is in sync, and on the same chain.',
  timeout: 'It is too slow, or cannot be reached. Try later, or use another one.',
  unreachable: 'Check that it is running and reachable.',
  other: 'Try again, or use another one.',
} as const;

export type UpstreamFailure = keyof typeof ADVICE;

const QUOTA_WORDS = /(daily|monthly) (\w+ )?(limit|quota)/i;
const RATE_WORDS = /rate.?limit|too many requests|request (rate|count|limit)|per second|throughput|quota/i;
const PRUNED_WORDS = /prun(ed|ing)|(history|block|receipts).{0,40}expired|(history|receipts).{0,40}(un|not )available/i;
const BEHIND_WORDS = /beyond.{0,20}head|invalid block range|unknown block|(header|block) not found/i;
const SIZE_WORDS =
  /(more than|too many|max).{0,20}(results|logs)|(response|reply).{0,20}(size|too (large|big))|logs matched/i;
const RANGE_WORDS = /\brange|too many blocks/i;
const AUTHORIZATION_WORDS = /unauthori[sz]ed|authenticat|api.?key|project id/i;
const METHOD_WORDS = /method.{0,60}(not (found|supported|allowed)|does not exist)/i;
const TIMEOUT_WORDS = /timed? ?out|took too long/i;
const MAX_DEPTH = 4;
const MAX_WORDS_CHARS = 300;

/** The details of a failed RPC call. Libraries and wallets wrap errors, so the details come from all nested errors. */
export interface Refusal {
  /** All JSON-RPC error codes and HTTP statuses found in the error and its causes. */
  readonly numbers: readonly unknown[];
  readonly hasCode: boolean;
  /** The error's message text, with URLs redacted because they may contain API keys. */
  readonly words: string;
  readonly retryAfter: string | undefined;
  readonly isTooLarge: boolean;
}

interface Thrown {
  readonly [name: string]: unknown;
  readonly headers?: { readonly get?: (name: string) => string | null };
}

function layersOf(error: unknown, depth = MAX_DEPTH): Thrown[] {
  if (typeof error !== 'object' || error === null || depth === 0) {
    return [];
  }
  const { cause, data, error: inner, originalError } = error as Thrown;
  return [error as Thrown, ...[cause, data, inner, originalError].flatMap((one) => layersOf(one, depth - 1))];
}

export function refusalOf(error: unknown): Refusal {
  const layers = layersOf(error);
  const texts = layers.map(({ details, message }) => details ?? message).filter((text) => typeof text === 'string');
  return {
    numbers: layers.flatMap(({ code, status, httpStatus }) => [code, status, httpStatus]),
    // Libraries use -1 as a placeholder for errors without a JSON-RPC code.
    hasCode: layers.some(({ code }) => typeof code === 'number' && code !== -1),
    words: [...new Set(texts.map((text) => text.slice(0, MAX_WORDS_CHARS).replace(/(http|ws)s?:\/\/\S*/gi, '***')))]
      .join(': ')
      .slice(0, MAX_WORDS_CHARS),
    retryAfter: layers.map(({ headers }) => headers?.get?.('retry-after')).find(Boolean) ?? undefined,
    isTooLarge: error instanceof RangeError,
  };
}

/** Converts a Retry-After header (seconds or a date, RFC 9110) to a delay in milliseconds; 0 if there is none. */
export function pauseMillisOf({ retryAfter = '' }: Refusal, wallTime: number): number {
  return Math.max(0, (/^\d+$/.test(retryAfter) ? 1000 * Number(retryAfter) : Date.parse(retryAfter) - wallTime) || 0);
}

export function failureOf(method: string, refusal: Refusal): UpstreamFailure {
  const { numbers, words } = refusal;
  const has = (...some: number[]): boolean => some.some((one) => numbers.includes(one));
  const isSearch = method === 'eth_getLogs';
  const rules: [boolean, UpstreamFailure][] = [
    [has(402) || QUOTA_WORDS.test(words), 'quota'],
    [has(429) || (has(503) && refusal.retryAfter !== undefined), 'rateLimit'],
    [has(4444) || PRUNED_WORDS.test(words), 'pruned'],
    [BEHIND_WORDS.test(words), 'behind'],
    [refusal.isTooLarge || SIZE_WORDS.test(words), 'tooLarge'],
    [isSearch && RANGE_WORDS.test(words), 'tooManyBlocks'],
    [RATE_WORDS.test(words), 'rateLimit'],
    [has(413), 'tooLarge'],
    // Code -32005, "limit exceeded" (EIP-1474), may mean a size limit or a rate limit. Assume a size limit for
    // eth_getLogs, and a rate limit for other methods.
    [has(-32005), isSearch ? 'tooLarge' : 'rateLimit'],
    [has(-32601, -32004, 4200) || METHOD_WORDS.test(words), 'unknownMethod'],
    [has(401, 403, 4100) || AUTHORIZATION_WORDS.test(words), 'unauthorized'],
    [has(504) || TIMEOUT_WORDS.test(words), 'timeout'],
    [refusal.hasCode && !has(4900, 4901), 'other'],
  ];
  return rules.find(([holds]) => holds)?.[1] ?? 'unreachable';
}

/**
 * Builds the JSON-RPC error for the wallet. The message says `what` went wrong at the upstream, and then advises the
 * user what to do.
 */
export function upstreamError(failure: UpstreamFailure, what: string): ProviderError {
  return failed(`The upstream ${what}. ${ADVICE[failure]}`);
}

/** Returns whether an error reports one of the given kinds of upstream failure. */
export function isCausedBy(error: unknown, ...failures: UpstreamFailure[]): boolean {
  return error instanceof Error && failures.some((one) => error.message.endsWith(`. ${ADVICE[one]}`));
}

/** Returns the error for a request that has timed out waiting for the upstream's rate limit. */
export function rateLimitTimeout(): ProviderError {
  return upstreamError('rateLimit', 'is throttling calls');
}
