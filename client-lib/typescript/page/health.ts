import type { Block } from '../src/index.js';
import { Link } from './link.js';

const BETWEEN_CHECKS_MILLIS = 2000;
/** A check that takes longer casts doubt on the last one. */
const USUAL_MILLIS = 1500;
const ANY_ADDRESS = '0x0000000000000000000000000000000000000000';

/** What the last check of the parties has found. `since` is when it began, by `Date.now()`. */
export type Health =
  | { readonly kind: 'waiting' }
  | { readonly kind: 'answering'; readonly block: Block; readonly since: number }
  | { readonly kind: 'failed'; readonly why: string };

/**
 * Checks the parties for as long as somebody looks at the page. A check is a whole lookup, since a client keeps a party's
 * last view when the party falls silent.
 */
export async function watchHealth(report: (health: Health) => void): Promise<never> {
  const link = new Link(({ parties }) => parties);
  let health: Health = { kind: 'waiting' };
  const doubt = (): void => report(health.kind === 'failed' ? health : (health = { kind: 'waiting' }));
  doubt();
  while (true) {
    if (document.hidden) {
      report((health = { kind: 'waiting' }));
    } else {
      const timer = setTimeout(doubt, USUAL_MILLIS);
      health = await check(link);
      clearTimeout(timer);
      report(health);
    }
    await new Promise((resolve) => setTimeout(resolve, BETWEEN_CHECKS_MILLIS));
  }
}

async function check(link: Link): Promise<Health> {
  const since = Date.now();
  const outcome = await link.read({ address: ANY_ADDRESS });
  switch (outcome.kind) {
    case 'proven':
      return { kind: 'answering', block: outcome.account.block, since };
    case 'caught':
      // A check has no secret that its repetition could betray.
      link.forgive();
      return { kind: 'failed', why: 'A party’s answers do not match the block’s state root.' };
    case 'failed':
      return outcome;
  }
}
