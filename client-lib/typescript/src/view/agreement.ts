import { MorphogenError } from '../failure.js';
import { type Epoch, type Generation, isSame, type PartyView } from './view.js';

/** The state after which block is looked up: the newest, or that of a block's number or hash (in hex, without 0x). */
export type BlockChoice = 'latest' | number | string;

/** Two generations, one of each party, that began with the same snapshot, and their common epochs, oldest first. */
export interface Agreement {
  readonly generations: readonly [Generation, Generation];
  readonly epochs: readonly Epoch[];
}

/**
 * Returns the newest two generations of the parties on which they agree. Answers from different tables would add up to
 * random bytes. Fails with NOT_SERVING, PARTIES_DISAGREE or PARTY_LAGS if there are none.
 */
export function agreementOf(views: readonly [PartyView, PartyView]): Agreement {
  requireOneChain(views);
  const [zero, one] = views.map(answered);
  const pairs = zero
    .flatMap((first, i) => one.map((second, j) => ({ generations: [first, second] as const, age: i + j })))
    .filter(({ generations: [first, second] }) => first.snapshot === second.snapshot && isSame(first.base, second.base))
    .sort((a, b) => a.age - b.age)
    .map(({ generations }) => ({ generations, epochs: commonOf(generations) }));
  if (pairs.length === 0) {
    throw new MorphogenError(
      'PARTIES_DISAGREE',
      'The parties serve different snapshots. If it persists for minutes, trust neither and inform both operators.',
      { 'party 0 snapshot digest': zero[0].snapshot, 'party 1 snapshot digest': one[0].snapshot },
    );
  }
  const agreed = pairs.find(({ epochs }) => epochs.length > 0);
  if (agreed === undefined) {
    throw noneInCommon(pairs[0].generations);
  }
  return agreed;
}

/**
 * Returns the epoch of the chosen block. Fails with EPOCH_OUTSIDE_WINDOW if not both parties answer for it, and with
 * PARTIES_DISAGREE if they have different states of it.
 */
export function epochOf({ generations, epochs }: Agreement, choice: BlockChoice): Epoch {
  const isChosen = ({ block }: Epoch) => block.number === choice || block.hash === choice;
  const newest = epochs[epochs.length - 1];
  const chosen = choice === 'latest' ? newest : epochs.find(isChosen);
  if (chosen !== undefined) {
    return chosen;
  }
  const listed = generations.flatMap(({ window }) => window.filter(isChosen))[0];
  if (
    listed !== undefined &&
    generations.every(({ window }) => window.some(({ number }) => number === listed.number))
  ) {
    throw differs(listed);
  }
  const [first, last] = [`${epochs[0].block.number}`, `${newest.block.number}`];
  throw new MorphogenError(
    'EPOCH_OUTSIDE_WINDOW',
    `At least one party does not serve block ${choice}. Blocks ${first} to ${last} can be looked up.`,
    { 'first block': first, 'last block': last },
  );
}

function requireOneChain([{ chainId: zero }, { chainId: one }]: readonly [PartyView, PartyView]): void {
  if (zero && one && zero !== one) {
    throw new MorphogenError(
      'PARTIES_DISAGREE',
      `The parties state different chain ids, ${zero} and ${one}. Use two parties on the same chain.`,
      { 'party 0 chain id': `${zero}`, 'party 1 chain id': `${one}` },
    );
  }
}

function answered({ party, paused, generations }: PartyView): readonly Generation[] {
  if (generations.length === 0) {
    const why = paused === '' ? 'serves no generation yet' : `is not serving right now: ${paused}`;
    throw new MorphogenError('NOT_SERVING', `Party ${party} ${why}.`, { party: `${party}` });
  }
  return generations;
}

function commonOf([zero, one]: readonly [Generation, Generation]): Epoch[] {
  const shift = zero.window[0].number - one.window[0].number;
  return zero.window.filter((epoch, i) => {
    const other = one.window[i + shift];
    return other !== undefined && isSame(epoch, other);
  });
}

function noneInCommon(generations: readonly [Generation, Generation]): MorphogenError {
  const heads = generations.map(({ window }) => window[window.length - 1]);
  const behind = heads[0].number < heads[1].number ? 0 : 1;
  if (heads[behind].number >= generations[1 - behind].window[0].number) {
    return differs(heads[behind]);
  }
  return new MorphogenError(
    'PARTY_LAGS',
    `Party ${behind} lags: the other party no longer answers for its newest block, ${heads[behind].block.number}.`,
    { party: `${behind}` },
  );
}

function differs({ block }: Epoch): MorphogenError {
  return new MorphogenError(
    'PARTIES_DISAGREE',
    `The parties have different states of block ${block.number}. After a reorg, this is temporary.`,
    { 'block number': `${block.number}` },
  );
}
