/** Whom to ask next when a process has refused a request for this reason. */
const ASK_NEXT = {
  KEY_MALFORMED: 'nobody',
  KEY_OF_OTHER_PARTY: 'nobody',
  KEY_DEPTH_WRONG: 'nobody',
  REQUEST_INVALID: 'nobody',
  REQUEST_TOO_LARGE: 'nobody',
  TABLE_UNKNOWN: 'nobody',
  WAY_UNKNOWN: 'nobody',
  CHUNK_NOT_HELD: 'replica',
  GENERATION_UNKNOWN: 'replica',
  EPOCH_OUTSIDE_WINDOW: 'replica',
  EPOCH_REPLACED: 'replica',
  BUSY: 'anybody',
  DEADLINE_PASSED: 'anybody',
  QUERY_CANCELLED: 'nobody',
  UNAVAILABLE: 'anybody',
  NOT_SERVING: 'replica',
  PARTIES_DISAGREE: 'nobody',
  PARTY_LAGS: 'nobody',
  PARTY_MISBEHAVES: 'nobody',
  PROOF_INVALID: 'nobody',
  NOT_ALLOWED: 'nobody',
  SNAPSHOT_UNKNOWN: 'nobody',
  SNAPSHOT_INVALID: 'nobody',
  STORAGE_FAILED: 'anybody',
  INTERNAL: 'anybody',
} as const;

/** Why a lookup has failed: a name of the list in docs/protocol/services.md, section 7. */
export type Reason = keyof typeof ASK_NEXT;

/** A failed lookup. It never contains anything of what was looked up. */
export class MorphogenError extends Error {
  override readonly name = 'MorphogenError';

  /** @param facts public facts, such as the first and the last block that can be looked up */
  constructor(
    readonly reason: Reason,
    message: string,
    readonly facts: Readonly<Record<string, string>> = {},
  ) {
    super(message);
  }

  /** Whether another replica of the same shard may answer. */
  get isForAnotherReplica(): boolean {
    return ASK_NEXT[this.reason] !== 'nobody';
  }

  /** Whether another coordinator, or the same one later, may answer. */
  get isForAnotherCoordinator(): boolean {
    return ASK_NEXT[this.reason] === 'anybody';
  }
}

/**
 * Returns the failure that a process has reported. A reason that this version does not know, or that only a client can
 * find, counts as INTERNAL.
 */
export function reported(by: string, reason: string, message: string, facts: Record<string, string>): MorphogenError {
  const known = Object.hasOwn(ASK_NEXT, reason) && reason !== 'PROOF_INVALID' ? (reason as Reason) : 'INTERNAL';
  return new MorphogenError(known, `${by}: ${message}`, facts);
}

/**
 * Returns the error itself if it is one of this library, or else one that stands for it. That one has no text of the
 * other, which may contain what was looked up.
 */
export function asFailure(error: unknown): MorphogenError {
  const name = (error as Error | undefined)?.name;
  return error instanceof MorphogenError ? error : new MorphogenError('INTERNAL', `A lookup failed: ${name}.`);
}

/** Returns the failure of a party that contradicts itself or the protocol. */
export function misbehaves(party: number, what: string, facts: Record<string, string> = {}): MorphogenError {
  return new MorphogenError('PARTY_MISBEHAVES', `Party ${party}: ${what}.`, { ...facts, party: `${party}` });
}
