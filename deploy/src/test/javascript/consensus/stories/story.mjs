// The language in which the light client's stories are written. Every expectation is stated by the story, and none
// comes from a light client.
import { VectorCompositeType } from '@chainsafe/ssz';
import { ssz } from '@lodestar/types';
import { BeaconChain } from '../chain.mjs';
import { sha256, toBytes, toHex } from '../merkle.mjs';

/** @typedef {import('../chain.mjs').Block} Block */
/** @typedef {[path: string, reply: object | number, seconds?: number]} Exchange a number is an HTTP status, and 0 no connection */
/**
 * @typedef {object} Poll What is left out of the last six stays as it was after the poll before.
 * @property {number} at the slot at whose start it happens
 * @property {number} [seconds] how much later
 * @property {boolean} [restart]
 * @property {Exchange[]} asks the requests in order, with their replies
 * @property {Exchange[]} [offers] what the server would also answer, but must not be asked
 * @property {string} [problem]
 * @property {Block[]} [heads] newest first
 * @property {Block | null} [finalized]
 * @property {string[]} [warnings]
 * @property {string | null} [fork] the one that the problem or a warning names as the beginning of the trouble
 * @property {number[]} [blamed] the servers that they name, counted from 1
 * @property {object | null} [stored]
 */

/** Slots have 12 s, epochs 8 slots, and periods 64. The forks begin at the slots 8, 16, 24, 32 and 40. */
export const CONFIG = {
  PRESET_BASE: 'minimal',
  GENESIS_VALIDATORS_ROOT: toHex(sha256('stories')),
  GENESIS_TIME: '1800000000',
  SECONDS_PER_SLOT: '12',
  CAPELLA_FORK_VERSION: '0x03000009',
  CAPELLA_FORK_EPOCH: '1',
  DENEB_FORK_VERSION: '0x04000009',
  DENEB_FORK_EPOCH: '2',
  ELECTRA_FORK_VERSION: '0x05000009',
  ELECTRA_FORK_EPOCH: '3',
  FULU_FORK_VERSION: '0x06000009',
  FULU_FORK_EPOCH: '4',
  GLOAS_FORK_VERSION: '0x07000009',
  GLOAS_FORK_EPOCH: '5',
};
export const DAY_SLOTS = 7200;
/** Periods as long as mainnet's, some 27 hours. */
export const LONG_PERIODS = { EPOCHS_PER_SYNC_COMMITTEE_PERIOD: '1024' };
/** No committee changes. */
export const ONE_PERIOD = { EPOCHS_PER_SYNC_COMMITTEE_PERIOD: '65536' };

const LIGHT_CLIENT = '/eth/v1/beacon/light_client';

/** @type {(reply?: object | number) => Exchange} */
export const finality = (reply = 404) => [`${LIGHT_CLIENT}/finality_update`, reply];
/** @type {(reply: object | number) => Exchange} */
export const optimistic = (reply) => [`${LIGHT_CLIENT}/optimistic_update`, reply];
/** @type {(period: number, count: number, reply: object | number) => Exchange} */
export const updates = (period, count, reply) => [
  `${LIGHT_CLIENT}/updates?start_period=${period}&count=${count}`,
  reply,
];
/** @type {(block: Block) => object} */
const checkpointOf = ({ root, slot }) => ({ epoch: `${slot >> 3}`, root });
/** @type {(finalized: Block | number, justified?: Block) => Exchange} */
export const serversCheckpoint = (finalized, justified) => [
  '/eth/v1/beacon/states/head/finality_checkpoints',
  typeof finalized === 'number'
    ? finalized
    : { data: { finalized: checkpointOf(finalized), current_justified: justified && checkpointOf(justified) } },
];

/**
 * Moves exchanges from the first server to another.
 *
 * @type {(server: number, ...exchanges: Exchange[]) => Exchange[]}
 */
export const on = (server, ...exchanges) => exchanges.map(([path, ...rest]) => [`/${server}${path}`, ...rest]);
/** @type {(seconds: number, exchange: Exchange) => Exchange} */
export const taking = (seconds, [path, reply]) => [path, reply, seconds];
/** @type {(block: Block) => object} */
export const only = (block) => ({ heads: [block], finalized: block });

/**
 * A checkpoint as release 0.7.0 stored it.
 *
 * @type {(block: Block, origin?: Block, isOriginTrusted?: boolean) => object}
 */
export const bareRecord = (block, origin = block, isOriginTrusted = false) => ({
  root: block.root,
  slot: block.slot,
  origin: origin.root,
  isOriginTrusted,
});

/** @type {typeof bareRecord} */
export const record = (block, ...origin) => {
  const { slot, root, beacon, execution, committee } = block;
  const header = { parentRoot: beacon.parent_root, stateRoot: beacon.state_root, executionHash: execution.hash };
  const leaves = [
    toBytes(CONFIG.GENESIS_VALIDATORS_ROOT),
    ssz.Slot.hashTreeRoot(slot),
    ...[root, ...Object.values(header)].map(toBytes),
    committee.root,
  ];
  const checksum = toHex(new VectorCompositeType(ssz.Root, leaves.length).hashTreeRoot(leaves));
  return { ...bareRecord(block, ...origin), bootstrap: { ...header, checksum, committee: committee.toJson() } };
};

/**
 * Returns a copy of a reply whose data is changed.
 *
 * @param {any} reply
 * @param {(data: any) => unknown} change
 */
export function changed(reply, change) {
  const copy = structuredClone(reply);
  change(copy.data);
  return copy;
}

export class Story {
  /** @type {string | undefined} the user's checkpoint root */
  checkpoint;
  /** @type {number | undefined} */
  maxCheckpointDays;
  /** @type {number | undefined} how many there are, if more than one */
  servers;
  /** @type {object | undefined} the record that is stored at the start */
  stored;
  /** @type {object[]} */
  polls = [];
  #last = {};

  /**
   * @param {string} name
   * @param {object} [config] overlays `CONFIG`
   */
  constructor(name, config) {
    this.name = name;
    this.config = config;
    this.chain = new BeaconChain({ ...CONFIG, ...config });
  }

  /**
   * Adds a block to the chain.
   *
   * @param {number} slot
   * @param {object} [more] as for `addBlock`; `label` makes another block for the same slot
   * @returns {Block}
   */
  block(slot, { label = '', ...more } = {}) {
    const execution = {
      hash: toHex(sha256(`execution ${slot}${label}`)),
      number: 1000 + slot,
      gasLimit: 60_000_000,
      baseFeePerGas: 7,
      blobGasUsed: 131_072,
      extraData: '0x73746f7279',
    };
    return this.chain.addBlock({ slot, execution, ...more });
  }

  /** @type {(keys?: object | number) => Exchange} */
  spec = (keys = {}) => [
    '/eth/v1/config/spec',
    typeof keys === 'number' ? keys : { data: { ...this.chain.schedule.config, BLOB_SCHEDULE: [], ...keys } },
  ];

  /** @type {(block: Block, reply?: object | number) => Exchange} */
  bootstrap = (block, reply = this.chain.bootstrap(block)) => [`${LIGHT_CLIENT}/bootstrap/${block.root}`, reply];

  /** @type {(block: Block, signing?: import('../chain.mjs').Signing) => Exchange} */
  head = (block, signing) => optimistic(this.chain.optimisticUpdate(block, signing));

  /**
   * The requests of a first poll after which only the checkpoint is known. No signature needs checking.
   *
   * @param {Block} block
   * @returns {Exchange[]}
   */
  quietStart(block) {
    return [this.bootstrap(block), finality(), this.head(block)];
  }

  /**
   * Starts from a new block that the user names as the checkpoint, with a poll in the slot after it.
   *
   * @param {number} [slot]
   */
  begin(slot = 48) {
    const block = this.block(slot);
    this.checkpoint = block.root;
    const asks = [this.spec(), ...this.quietStart(block)];
    this.poll({ at: slot + 1, asks, heads: [block], finalized: block, stored: record(block) });
    return block;
  }

  /** @param {Poll} poll */
  poll({ at, seconds = 0, restart, asks, offers = [], problem = null, ...state }) {
    this.#last = { heads: [], finalized: null, warnings: [], stored: this.stored ?? null, ...this.#last, ...state };
    const { heads, finalized, warnings, stored, fork = null, blamed = [] } = this.#last;
    this.polls.push({
      time: this.chain.schedule.timeOf(at) + seconds,
      restart,
      replies: Object.fromEntries([...offers, ...asks]),
      delays: Object.fromEntries(asks.map(([path, , delay]) => [path, delay])),
      expect: {
        requests: asks.map(([path]) => path),
        heads: heads.map(({ execution }) => execution.hash),
        finalized: finalized?.execution.hash ?? null,
        problem,
        warnings,
        fork,
        blamed,
        stored,
      },
    });
  }
}

/**
 * Returns a function that writes a story.
 *
 * @param {string} name
 * @param {(story: Story) => void} write
 * @param {object} [config]
 */
export const story = (name, write, config) => () => {
  const written = new Story(name, config);
  write(written);
  return written;
};
