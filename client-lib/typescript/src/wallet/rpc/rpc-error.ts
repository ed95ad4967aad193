import { asFailure, type Reason } from '../../failure.js';

/** An error as EIP-1193 describes it. */
export class ProviderError extends Error {
  override readonly name = 'ProviderError';

  constructor(
    readonly code: number,
    message: string,
    readonly data?: unknown,
  ) {
    super(message);
  }
}

export const CODE = {
  reverted: 3,
  noSuchMethod: -32601,
  invalidParameters: -32602,
  unsupported: 4200,
  disconnected: 4900,
  /** Libraries do not ask again after this one. A lying party could see that they do. */
  failed: -32000,
} as const;

export function failed(message: string): ProviderError {
  return new ProviderError(CODE.failed, message);
}

export function invalid(message: string): ProviderError {
  return new ProviderError(CODE.invalidParameters, message);
}

/**
 * Returns what an application gets for any error. One that is none of this library's loses its text.
 *
 * @param codes for the reasons that have one of their own. A party chooses the reason of a refusal, and so that code
 */
export function asProviderError(error: unknown, codes: Partial<Record<Reason, number>> = {}): unknown {
  if (typeof (error as { code?: unknown } | undefined)?.code === 'number') {
    return error;
  }
  const { reason, message, facts } = asFailure(error);
  return new ProviderError(codes[reason] ?? CODE.failed, message, { reason, facts });
}

/** Libraries look for these words before they try another way. */
export function refused(method: string, why: string): ProviderError {
  const name = /^[a-z0-9]{1,16}_\w{1,48}$/i.test(method) ? method : 'that was asked for';
  return new ProviderError(CODE.noSuchMethod, `the method ${name} does not exist/is not available: ${why}`);
}
