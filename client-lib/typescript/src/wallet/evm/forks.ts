import type { BlockHeader } from '../../view/block-header.js';
import { type StatedFork, UNKNOWN_FORK } from '../../view/stated-chain.js';
import { failed } from '../rpc/rpc-error.js';

/** The forks whose rules the EVM knows, oldest first, with the number of fields in their headers. */
const FIELD_COUNTS = {
  london: 16,
  paris: 16,
  shanghai: 17,
  cancun: 20,
  prague: 21,
  osaka: 21,
  bpo1: 21,
  bpo2: 21,
  amsterdam: 23,
} as const;

export type Fork = keyof typeof FIELD_COUNTS;

export const FORKS = Object.keys(FIELD_COUNTS) as readonly Fork[];

type Schedule = Readonly<Partial<Record<Fork, number>> & Record<'bpo1' | 'bpo2', number>>;

/**
 * Activation timestamps of recent forks on mainnet, Sepolia and Hoodi, by chain id. A fork that is not listed here is
 * recognised by the fields of the block header. Mainnet's Amsterdam is left to that, since development chains with
 * mainnet's id have it at other times.
 */
export const SCHEDULES: Readonly<Partial<Record<number, Schedule>>> = {
  1: { osaka: 1764798551, bpo1: 1765290071, bpo2: 1767747671 },
  11155111: { osaka: 1760427360, bpo1: 1761017184, bpo2: 1761607008, amsterdam: 1791294816 },
  560048: { osaka: 1761677592, bpo1: 1762365720, bpo2: 1762955544, amsterdam: 1797361944 },
};

/** BLOB_BASE_FEE_UPDATE_FRACTION, for each fork that changed it (EIP-4844, EIP-7892). */
export const BLOB_FRACTIONS = { cancun: 3338477n, prague: 5007716n, bpo1: 8346193n, bpo2: 11684671n } as const;

const NAME_THE_FORK = "name the fork with --fork, or with the provider's 'fork'.";

/**
 * Returns a block's hard fork, or throws if that is unknown. A fork that the user has configured (`set`) takes
 * precedence. Otherwise the header's fields decide. Among the forks that have the same fields, a public chain's schedule
 * does, and on other chains the parties' statement.
 */
export function forkOf(header: BlockHeader, chainId: number, set?: Fork, stated?: StatedFork): Fork {
  const { fieldCount, timestamp } = header;
  const fitting = FORKS.filter((fork) => FIELD_COUNTS[fork] === fieldCount);
  if (fitting.length === 0) {
    throw failed(
      `The block's header has ${fieldCount} fields, which fits no fork from London to Amsterdam, so the rules ` +
        'for calls are unknown. If the chain has forked, upgrade Morphogen.',
    );
  }
  if (set !== undefined) {
    if (!fitting.includes(set)) {
      throw failed(`The fork is set to ${set}, but the block's header is from ${fitting.join(' or ')}. Change it.`);
    }
    return set;
  }
  const fork = scheduledFork(header, chainId, fitting);
  if (fork === 'amsterdam' && isPastAmsterdam(timestamp, stated)) {
    throw failed(
      'A party states that the chain has had a fork after Amsterdam, so the rules for calls are unknown. ' +
        `Upgrade Morphogen. To run calls by Amsterdam's rules, ${NAME_THE_FORK}`,
    );
  }
  return fitting.includes('prague') ? pragueOrLater(fork, chainId, statedAt(timestamp, fitting, stated)) : fork;
}

/** Returns the newest of the fitting forks that the chain's schedule, if it is known, does not rule out. */
function scheduledFork({ fieldCount, timestamp, fields }: BlockHeader, chainId: number, fitting: Fork[]): Fork {
  const schedule: Partial<Schedule> = SCHEDULES[chainId] ?? {};
  const hasCome = (fork: Fork): boolean =>
    fork === 'paris' ? fields.difficulty === '0x0' : (schedule[fork] ?? 0) <= timestamp;
  const fork = fitting.filter(hasCome).at(-1);
  const missed = FORKS.some((later) => later in schedule && hasCome(later) && FIELD_COUNTS[later] > fieldCount);
  // If the chain's schedule says that a fork is active, the header must have that fork's fields. Chain 1 is exempt:
  // development chains often use mainnet's id with older rules.
  if (fork === undefined || (missed && chainId !== 1)) {
    throw failed(
      `The block's header does not fit the forks of chain ${chainId}. Check the chain id, or ${NAME_THE_FORK}`,
    );
  }
  return fork;
}

/** The parties' statement follows a fork by some seconds, so a fork that they have announced counts from its time. */
function isPastAmsterdam(timestamp: number, stated: StatedFork | undefined): boolean {
  return stated?.name === UNKNOWN_FORK.name || (stated?.name === 'amsterdam' && timestamp >= stated.until);
}

/** Returns the stated fork, if it is one of these and the statement holds at this time. */
export function statedAt(timestamp: number, fitting: Fork[], stated: StatedFork | undefined): Fork | undefined {
  return fitting.find((fork) => fork === stated?.name && stated.since <= timestamp && timestamp < stated.until);
}

/** Chooses among the forks from Prague to BPO2. Not even both parties can change a public chain's rules. */
function pragueOrLater(scheduled: Fork, chainId: number, stated: Fork | undefined): Fork {
  if (SCHEDULES[chainId] === undefined) {
    if (stated === undefined) {
      throw failed(
        `The parties do not both state this block's fork, and its header fits Prague and Osaka, so the rules for calls are unknown. To run calls, ${NAME_THE_FORK}`,
      );
    }
    return stated;
  }
  if (stated !== undefined && isAtLeast(stated, 'osaka') !== isAtLeast(scheduled, 'osaka')) {
    throw failed(
      `The parties state the fork ${stated}, but chain ${chainId} has ${scheduled} at this block. If the chain is your own, ${NAME_THE_FORK}`,
    );
  }
  return scheduled;
}

/** Returns the time of the first fork after this block that is scheduled or announced; Infinity if there is none. */
export function nextForkTime({ timestamp }: BlockHeader, chainId: number, stated: StatedFork | undefined): number {
  const times = [...Object.values<number>(SCHEDULES[chainId] ?? {}), stated?.until ?? Infinity];
  return Math.min(...times.filter((time) => time > timestamp && time < UNKNOWN_FORK.until));
}

export function isAtLeast(fork: Fork, least: Fork): boolean {
  return FORKS.indexOf(fork) >= FORKS.indexOf(least);
}

/** Returns the blob base fee, e^(excess / fraction), by EIP-4844's fake_exponential. */
export function blobPrice(excess: bigint, fraction: bigint): bigint {
  // Cap the excess blob gas, far above any affordable price, to bound the length of the Taylor series.
  const exponent = excess < 1n << 33n ? excess : 1n << 33n;
  let sum = 0n;
  for (let [i, term] = [1n, fraction]; term > 0n; term = (term * exponent) / (fraction * i++)) {
    sum += term;
  }
  return sum / fraction;
}
