import { CONSENSUS } from '../party/consensus.js';

/** A consensus client under Gloas whose blocks a test chooses. It is reached by `fetch`, without a socket. */
export class Beacon {
  readonly config: Record<string, unknown>;
  readonly checkpoint: string;
  /** The model of a beacon chain, from the package of the tests with real processes. */
  readonly chain: any;
  head: any;
  /** The paths that were asked for, without what all light-client routes share. */
  readonly requests: string[] = [];
  /** Turns the right reply into another; a number is an HTTP status. */
  fault: ((path: string, reply: any) => any) | undefined;
  private readonly first: any;

  /** @param genesisMillis when slot 0 began. The checkpoint is in that slot, and has this execution block */
  static async start(genesisMillis: number, hash: string, more: object = {}): Promise<Beacon> {
    const { BeaconChain } = await import(`${CONSENSUS}/consensus/chain.mjs`);
    const forks = ['CAPELLA', 'DENEB', 'ELECTRA', 'FULU', 'GLOAS'].flatMap((name, i) => [
      [`${name}_FORK_EPOCH`, 0],
      [`${name}_FORK_VERSION`, `0x0${3 + i}000009`],
    ]);
    const config = {
      PRESET_BASE: 'minimal',
      EPOCHS_PER_SYNC_COMMITTEE_PERIOD: 1 << 20,
      GENESIS_VALIDATORS_ROOT: `0x${'09'.repeat(32)}`,
      GENESIS_TIME: Math.floor(genesisMillis / 1000),
      ...Object.fromEntries(forks),
      ...more,
    };
    return new Beacon(new BeaconChain(config), hash);
  }

  private constructor(chain: any, hash: string) {
    this.chain = chain;
    this.config = chain.schedule.config;
    this.first = this.head = chain.addBlock({ slot: 0, execution: { hash } });
    this.checkpoint = this.first.root;
  }

  /** The provider's setting `consensus`. */
  get settings() {
    return { url: 'https://consensus.invalid', checkpoint: this.checkpoint, config: this.config, fetch: this.fetch };
  }

  /** Makes a new head, which proves this execution block. */
  add(slot: number, hash: string, finalized?: unknown): unknown {
    return (this.head = this.chain.addBlock({ slot, execution: { hash }, finalized }));
  }

  readonly fetch = async (url: string): Promise<Response> => {
    const path = new URL(url).pathname.replace(/.*\/eth\/v1\/(beacon\/light_client\/)?/, '');
    this.requests.push(path);
    const right = this.replyTo(path);
    const reply = this.fault ? this.fault(path, right) : right;
    return typeof reply === 'number' ? new Response(null, { status: reply }) : Response.json(reply);
  };

  private replyTo(path: string): unknown {
    switch (path) {
      case `bootstrap/${this.checkpoint}`:
        return this.chain.bootstrap(this.first);
      case 'finality_update':
        return this.chain.finalityUpdate(this.head);
      case 'optimistic_update':
        return this.chain.optimisticUpdate(this.head);
      case 'beacon/states/head/finality_checkpoints':
        return { data: { finalized: { root: this.checkpoint } } };
      default:
        return 404;
    }
  }
}
