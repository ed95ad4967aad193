/** Why the light client does not advance. */
export type ProblemCode =
  | 'UNREACHABLE'
  | 'NO_LIGHT_CLIENT_API'
  | 'CHECKPOINT_NOT_SERVED'
  | 'STALE_CHECKPOINT'
  | 'CONFLICTING_CHECKPOINTS'
  | 'UNKNOWN_FORK'
  | 'INVALID_UPDATE'
  | 'FUTURE_SLOT'
  | 'CONFLICTING_COMMITTEES'
  | 'STALLED';

/** What the user should know even while the light client advances. */
export interface Warning {
  readonly code: 'DAMAGED_CHECKPOINT' | 'OLD_CHECKPOINT' | 'OTHER_CONFIG' | 'SERVER_FAILED' | 'TRUSTED_CHECKPOINT';
  readonly message: string;
}

export const NAME_A_CHECKPOINT =
  "Set 'consensus.checkpoint' to a recent finalized checkpoint root, from a source that you trust.";

/** Ends a poll. The message has the remedy, and never the URL or a server's own words. */
export class Problem extends Error {
  constructor(
    readonly code: ProblemCode,
    message: string,
  ) {
    super(message);
  }
}

/** Throws INVALID_UPDATE unless a condition on a message holds. */
export function requireThat(holds: boolean, flaw: string): asserts holds {
  if (!holds) {
    throw invalidUpdate(flaw);
  }
}

export function invalidUpdate(flaw: string): Problem {
  return new Problem(
    'INVALID_UPDATE',
    `The light client rejected a message from the consensus client: ${flaw}. If it persists, check that 'consensus' ` +
      'serves this chain, or use another consensus client.',
  );
}

/** Adds that a problem began at a fork, for which many consensus clients serve no light-client data at first. */
export function sinceFork(name: string, { code, message }: Problem): Problem {
  const title = name[0] + name.slice(1).toLowerCase();
  return new Problem(
    code,
    `No usable block has come since the fork ${title} began. Not every consensus client serves light clients under ` +
      `${title}: upgrade yours, or add another to 'consensus.url'. ${message}`,
  );
}

/** @param name a fork's name, which may come from a server */
export function unknownFork(name: string): Problem {
  const shown = /^\w{1,32}$/.test(name) ? name.toLowerCase() : 'with an unreadable name';
  return new Problem(
    'UNKNOWN_FORK',
    `The chain has reached the fork ${shown}, which this light client does not know. Upgrade @morphogen/client.`,
  );
}
