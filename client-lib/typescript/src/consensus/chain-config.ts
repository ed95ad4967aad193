import { MorphogenError } from '../failure.js';
import type { Hex } from '../hex.js';
import networks from './networks.json' with { type: 'json' };

/** The forks whose light-client messages are understood, oldest first. */
export const FORKS = ['CAPELLA', 'DENEB', 'ELECTRA', 'FULU', 'GLOAS'] as const;
export type ForkName = (typeof FORKS)[number];
/** Headers of these forks say nothing of the execution layer. */
export const EARLIER_FORKS = ['GENESIS', 'ALTAIR', 'BELLATRIX'] as const;

/** Keys and values as in the consensus specification's config.yaml. */
export type ConfigKeys = Readonly<Record<string, unknown>>;

export interface Fork {
  readonly name: string;
  /** Infinity if the fork is not scheduled. */
  readonly epoch: number;
}

const PRESETS: Readonly<Record<string, ConfigKeys>> = {
  mainnet: { SLOTS_PER_EPOCH: 32, EPOCHS_PER_SYNC_COMMITTEE_PERIOD: 256, SYNC_COMMITTEE_SIZE: 512 },
  minimal: { SLOTS_PER_EPOCH: 8, EPOCHS_PER_SYNC_COMMITTEE_PERIOD: 8, SYNC_COMMITTEE_SIZE: 32 },
};
const PLAIN_KEYS = [
  'CONFIG_NAME',
  'GENESIS_VALIDATORS_ROOT',
  'GENESIS_TIME',
  'PRESET_BASE',
  'SLOT_DURATION_MS',
  'SECONDS_PER_SLOT',
  ...Object.keys(PRESETS.mainnet),
];
const FORK_KEY = /^([A-Z0-9_]{1,32})_FORK_(EPOCH|VERSION)$/;
/** The specification writes "never" as 2^64-1, which a double rounds up. */
const FAR_FUTURE_EPOCH = 2 ** 64;
const MAX_SEATS = 4096;

/** What the light client knows of a beacon chain beforehand. None of it may come from the consensus client. */
export class ChainConfig {
  readonly genesisValidatorsRoot: Hex;
  readonly slotMillis: number;
  readonly slotsPerEpoch: number;
  readonly seats: number;
  readonly forks: readonly (Fork & { readonly version: Hex | undefined })[];
  /** Scheduled forks that this release does not know. */
  readonly unknownForks: readonly Fork[];
  private readonly genesisMillis: number;
  private readonly slotsPerPeriod: number;

  /** Returns the built-in config of a chain, overlaid by the user's keys. Throws REQUEST_INVALID if that is unusable. */
  static of(chainId: number, given?: ConfigKeys): ChainConfig {
    const builtIn = (networks as Record<number, ConfigKeys | undefined>)[chainId];
    if (given === undefined && builtIn === undefined) {
      throw invalid(`is needed for chain ${chainId}, since only mainnet, Sepolia and Hoodi are built in`);
    }
    if (
      given !== undefined &&
      !Object.keys(given ?? {}).some((key) => PLAIN_KEYS.includes(key) || FORK_KEY.test(key))
    ) {
      throw invalid(
        "must be an object with keys of the consensus specification's config.yaml, such as GLOAS_FORK_EPOCH",
      );
    }
    const root = given?.GENESIS_VALIDATORS_ROOT;
    const isOtherChain = typeof root === 'string' && root.toLowerCase() !== builtIn?.GENESIS_VALIDATORS_ROOT;
    return new ChainConfig({ ...(isOtherChain ? {} : builtIn), ...given });
  }

  private constructor(given: ConfigKeys) {
    const preset = given.PRESET_BASE ?? 'mainnet';
    if (typeof preset !== 'string' || !Object.hasOwn(PRESETS, preset)) {
      throw invalid("PRESET_BASE must be 'mainnet' or 'minimal'");
    }
    const keys: ConfigKeys = { SECONDS_PER_SLOT: 12, ...PRESETS[preset], ...given };
    this.genesisValidatorsRoot = hexOf(keys, 'GENESIS_VALIDATORS_ROOT', 32);
    this.genesisMillis = 1000 * wholeNumber(keys, 'GENESIS_TIME', 0);
    this.slotMillis =
      keys.SLOT_DURATION_MS === undefined
        ? 1000 * wholeNumber(keys, 'SECONDS_PER_SLOT', 1)
        : wholeNumber(keys, 'SLOT_DURATION_MS', 1);
    this.slotsPerEpoch = wholeNumber(keys, 'SLOTS_PER_EPOCH', 1);
    this.slotsPerPeriod = this.slotsPerEpoch * wholeNumber(keys, 'EPOCHS_PER_SYNC_COMMITTEE_PERIOD', 1);
    this.seats = wholeNumber(keys, 'SYNC_COMMITTEE_SIZE', 8);
    if (this.seats % 8 !== 0 || this.seats > MAX_SEATS) {
      throw invalid(`SYNC_COMMITTEE_SIZE must be a multiple of 8, up to ${MAX_SEATS}`);
    }
    this.forks = knownForksOf(keys);
    this.unknownForks = unknownForksOf(keys);
    this.requireOrderedForks();
  }

  slotAt(unixMillis: number): number {
    return Math.floor((unixMillis - this.genesisMillis) / this.slotMillis);
  }

  /** Returns the Unix time in milliseconds at which a slot begins. */
  timeOf(slot: number): number {
    return this.genesisMillis + slot * this.slotMillis;
  }

  periodOf(slot: number): number {
    return Math.floor(slot / this.slotsPerPeriod);
  }

  /** Returns whether a slot belongs to this fork or a later one. */
  isFrom(name: ForkName, slot: number): boolean {
    return this.hasBegun(this.forks[FORKS.indexOf(name)], slot);
  }

  hasBegun({ epoch }: Fork, slot: number): boolean {
    return slot >= epoch * this.slotsPerEpoch;
  }

  /** Returns the last fork that began after one slot, and no later than another. */
  forkBetween(after: number, until: number): Fork | undefined {
    return this.forks.filter((fork) => !this.hasBegun(fork, after) && this.hasBegun(fork, until)).at(-1);
  }

  /** Returns the fork version of a slot from Capella on. */
  versionAt(slot: number): Hex {
    return this.forks.filter((fork) => this.hasBegun(fork, slot)).at(-1)!.version!;
  }

  private requireOrderedForks(): void {
    if (this.forks[0].epoch === Infinity) {
      throw invalid('CAPELLA_FORK_EPOCH is missing, and earlier forks cannot be followed');
    }
    this.forks.forEach(({ name, epoch }, i) => {
      if (i > 0 && epoch < this.forks[i - 1].epoch) {
        throw invalid(`${name}_FORK_EPOCH must not be before ${FORKS[i - 1]}_FORK_EPOCH`);
      }
    });
  }
}

/** Returns the epoch of each of `FORKS`, and the version of the scheduled ones. */
export function knownForksOf(keys: ConfigKeys): ChainConfig['forks'] {
  return FORKS.map((name) => {
    const epoch = epochOf(keys, name);
    return { name, epoch, version: epoch === Infinity ? undefined : hexOf(keys, `${name}_FORK_VERSION`, 4) };
  });
}

export function unknownForksOf(keys: ConfigKeys): Fork[] {
  const known: readonly string[] = [...EARLIER_FORKS, ...FORKS];
  return Object.keys(keys)
    .map((key) => FORK_KEY.exec(key))
    .flatMap((match) => (match?.[2] === 'EPOCH' && !known.includes(match[1]) ? [match[1]] : []))
    .map((name) => ({ name, epoch: epochOf(keys, name) }))
    .filter(({ epoch }) => epoch !== Infinity);
}

function epochOf(keys: ConfigKeys, fork: string): number {
  const key = `${fork}_FORK_EPOCH`;
  return keys[key] === undefined || Number(keys[key]) === FAR_FUTURE_EPOCH ? Infinity : wholeNumber(keys, key, 0);
}

function wholeNumber(keys: ConfigKeys, key: string, min: number): number {
  const number = /^\d+$/.test(String(keys[key])) ? Number(keys[key]) : NaN;
  if (!Number.isSafeInteger(number) || number < min) {
    throw invalid(`${key} must be a whole number of at least ${min}`);
  }
  return number;
}

function hexOf(keys: ConfigKeys, key: string, bytes: number): Hex {
  const value = keys[key];
  if (!(key in keys)) {
    throw invalid(`${key} is missing; add it`);
  }
  // A YAML parser reads an unquoted fork version as a number.
  const text = Number.isSafeInteger(value) ? `0x${(value as number).toString(16).padStart(8, '0')}` : String(value);
  if (!/^0x[0-9a-f]*$/i.test(text) || text.length !== 2 + 2 * bytes) {
    throw invalid(`${key} must be 0x and ${2 * bytes} hex digits`);
  }
  return text.toLowerCase() as Hex;
}

function invalid(why: string): MorphogenError {
  return new MorphogenError('REQUEST_INVALID', `consensus.config: ${why}.`);
}
