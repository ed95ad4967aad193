// A beacon chain's config, with the keys of the consensus specification's config.yaml. Values are strings or numbers.

/** @typedef {Record<string, string | number>} Config */
/** @typedef {'capella' | 'deneb' | 'electra' | 'fulu' | 'gloas'} Fork */

/** @type {Fork[]} */
export const FORKS = ['capella', 'deneb', 'electra', 'fulu', 'gloas'];
/** The epoch of a fork that is not scheduled. */
export const NEVER = '18446744073709551615';

const PRESETS = {
  mainnet: { SLOTS_PER_EPOCH: 32, EPOCHS_PER_SYNC_COMMITTEE_PERIOD: 256, SYNC_COMMITTEE_SIZE: 512 },
  minimal: { SLOTS_PER_EPOCH: 8, EPOCHS_PER_SYNC_COMMITTEE_PERIOD: 8, SYNC_COMMITTEE_SIZE: 32 },
};

/**
 * Written out here, so that a slip in the wallets' built-in config fails a test.
 *
 * @type {Config}
 */
export const MAINNET = {
  CONFIG_NAME: 'mainnet',
  PRESET_BASE: 'mainnet',
  GENESIS_VALIDATORS_ROOT: '0x4b363db94e286120d76eb905340fdd4e54bfe9f06bf33ff6cf5ad27f511bfe95',
  GENESIS_TIME: 1606824023,
  SECONDS_PER_SLOT: 12,
  CAPELLA_FORK_VERSION: '0x03000000',
  CAPELLA_FORK_EPOCH: 194048,
  DENEB_FORK_VERSION: '0x04000000',
  DENEB_FORK_EPOCH: 269568,
  ELECTRA_FORK_VERSION: '0x05000000',
  ELECTRA_FORK_EPOCH: 364032,
  FULU_FORK_VERSION: '0x06000000',
  FULU_FORK_EPOCH: 411392,
  GLOAS_FORK_VERSION: '0x07000000',
  GLOAS_FORK_EPOCH: 505600,
};

/** What a config says about slots, periods and forks. */
export class Schedule {
  /** @param {Config} config */
  constructor(config) {
    const all = { ...PRESETS[config.PRESET_BASE ?? 'mainnet'], ...config };
    this.config = config;
    this.seats = Number(all.SYNC_COMMITTEE_SIZE);
    this.epochSlots = Number(all.SLOTS_PER_EPOCH);
    this.periodSlots = this.epochSlots * Number(all.EPOCHS_PER_SYNC_COMMITTEE_PERIOD);
    this.slotMillis = Number(all.SLOT_DURATION_MS ?? 1000 * Number(all.SECONDS_PER_SLOT ?? 12));
    this.genesisMillis = 1000 * Number(all.GENESIS_TIME);
  }

  /** @param {number} millis since 1970 */
  slotAt(millis) {
    return Math.floor((millis - this.genesisMillis) / this.slotMillis);
  }

  /**
   * Returns when a slot begins, in whole seconds since 1970.
   *
   * @param {number} slot
   */
  timeOf(slot) {
    return Math.floor((this.genesisMillis + slot * this.slotMillis) / 1000);
  }

  /** @param {number} slot */
  epochOf(slot) {
    return Math.floor(slot / this.epochSlots);
  }

  /** @param {number} slot */
  periodOf(slot) {
    return Math.floor(slot / this.periodSlots);
  }

  /**
   * Slots before Capella count as Capella's, so that a test can offer a header that is too early.
   *
   * @param {number} slot
   * @returns {Fork}
   */
  forkAt(slot) {
    const hasBegun = (fork) => Number(this.config[`${fork.toUpperCase()}_FORK_EPOCH`] ?? NEVER) <= this.epochOf(slot);
    return FORKS.findLast(hasBegun) ?? 'capella';
  }

  /** @param {Fork} fork */
  versionOf(fork) {
    return String(this.config[`${fork.toUpperCase()}_FORK_VERSION`]);
  }
}
