/** Time from the last answer of a round of lookups to the next round. Longer than a phone needs to check a proof. */
export const PAUSE_MILLIS = 50;
/** A question with more accounts and slots takes longer to check, so it pauses once for each so many. */
const LEAVES_PER_PAUSE = 16;

/**
 * Waits until the next round may be sent. If thinking once takes longer than the pause, the round waits for a further
 * whole pause, so the time tells only that, and not how long the client has thought.
 *
 * @param answeredAt when the last answer arrived, as `performance.now()` tells it
 * @param leaves the question's accounts and slots, with the random ones that fill its batches up
 */
export function pauseAfter(answeredAt: number, leaves = 1, roundPause = PAUSE_MILLIS): Promise<void> {
  const pause = roundPause * Math.max(1, Math.ceil(leaves / LEAVES_PER_PAUSE));
  const passed = performance.now() - answeredAt;
  const pauses = Math.floor(passed / pause) + 1;
  return new Promise((resolve) => setTimeout(resolve, pauses * pause - passed));
}

/** Waits until a wave may be sent: one pause for each 32 places for slots, whose branches' keys are about one message. */
export function pauseBeforeWave(begin: number, slots: number, roundPause?: number): Promise<void> {
  return pauseAfter(begin, LEAVES_PER_PAUSE * Math.floor(slots / 32), roundPause);
}
