// Recognises invalid answers from a party, and tells the user about them.
import { MorphogenError } from '../../failure.js';
import type { ProvenWave } from '../../read/wave.js';
import type { Outcome } from '../schedule/burst.js';

const ADVICE = 'If it persists, inform both operators, without saying what you read.';

export function outcomeOf({ isIntact, failures }: ProvenWave): Outcome {
  if (!isIntact) {
    return 'wrong seal';
  }
  return [...failures.values()].some(({ reason }) => reason === 'PROOF_INVALID') ? 'unproven' : 'answered';
}

/**
 * Returns the error message for an answer with a wrong seal.
 *
 * @param leftMillis the time until waves resume; 0 to leave it out of the message
 */
export function wrongSeal(leftMillis = 0): MorphogenError {
  const backOff = `Lookups resume in ${Math.ceil(leftMillis / 1000)} s, at other replicas, or when the user says so. `;
  return new MorphogenError(
    'PARTY_MISBEHAVES',
    `An answer had a wrong seal: one of the parties is faulty or lying. ${leftMillis > 0 ? backOff : ''}${ADVICE}`,
  );
}

export function unproven(): MorphogenError {
  return new MorphogenError(
    'PROOF_INVALID',
    `A proof failed although all seals were valid: one of the parties is lying. ${ADVICE}`,
  );
}
