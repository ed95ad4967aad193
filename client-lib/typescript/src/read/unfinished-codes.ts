const MAX_CODES = 16;

/** All candidates for each of a code's first pages. */
export type Pages = readonly (readonly Uint8Array[])[];

/**
 * The first pages of codes that were too long for their share of a wave, for the next wave to go on from. They are
 * unproven: never store or run them. Holds the 16 codes that were extended last, by their hashes without 0x. Secret.
 */
export type UnfinishedCodes = ReadonlyMap<string, Pages>;

/** Returns a copy in which these codes have these pages. A code without any is dropped. */
export function withPages(codes: UnfinishedCodes, changes: UnfinishedCodes): UnfinishedCodes {
  const others = [...codes].filter(([hash]) => !changes.has(hash));
  return new Map([...others, ...changes].filter(([, pages]) => pages.length > 0).slice(-MAX_CODES));
}

/**
 * Returns `now` with the changes of a wave that was given `before` and returned `after`. Pages that an overlapping wave
 * has dropped meanwhile may be forged, and do not come back.
 */
export function merge(now: UnfinishedCodes, before: UnfinishedCodes, after: UnfinishedCodes): UnfinishedCodes {
  const kept = [...now].filter(([hash]) => after.has(hash) || !before.has(hash));
  const extended = [...after].filter(
    ([hash, pages]) => now.get(hash) === before.get(hash) && pages !== before.get(hash),
  );
  return withPages(new Map(kept), new Map(extended));
}
