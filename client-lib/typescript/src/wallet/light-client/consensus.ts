// The provider loads this module, and with it the light client, only if the setting `consensus` is given.
import { BeaconApi } from '../../consensus/beacon-api.js';
import { ChainConfig } from '../../consensus/chain-config.js';
import { checkpointKey } from '../../consensus/checkpoints.js';
import { prepareBls } from '../../consensus/committee.js';
import { LightClient } from '../../consensus/light-client.js';
import { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import type { Notes } from '../../read/corruption.js';
import { stretched } from '../../transport/tor.js';
import { DEFAULT_MAX_AGE_SECONDS } from '../../view/freshness-rule.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Clock } from '../clock.js';
import { isOffline } from '../head/first-cause.js';
import { LightClientSource } from '../head/light-client-source.js';
import type { Parties } from '../head/parties.js';
import type { TrustedBlocks } from '../head/trusted-execution-client.js';
import { Poller } from './poller.js';
import type { CheckedSettings } from './settings.js';

export { consensusSettingsOf } from './settings.js';

const TIMEOUT_MILLIS = 10_000;

/** The light client as a part of one wallet. */
export class Consensus {
  /** The key under which `notes` keeps the checkpoint. */
  readonly noteKey: string;
  private readonly apis: readonly BeaconApi[];
  private readonly client: LightClient;
  private readonly poller: Poller;
  private readonly hasCheckpoint: boolean;
  private readonly maxAgeSeconds: number;
  private source: LightClientSource | undefined;
  /** The problem's code and the warnings' messages, as last handed out. */
  private told: readonly string[] = [];

  constructor(
    { servers, checkpoint, maxCheckpointDays, config: keys }: CheckedSettings,
    wallet: { readonly tor?: boolean | undefined; readonly maxAgeSeconds?: number | undefined },
    chainId: number,
    private parties: Parties,
    notes: Notes,
    private readonly clock: Clock,
  ) {
    const config = ChainConfig.of(chainId, keys);
    const maxAgeSeconds = Number(wallet.maxAgeSeconds ?? DEFAULT_MAX_AGE_SECONDS);
    this.maxAgeSeconds = maxAgeSeconds;
    this.noteKey = checkpointKey(config);
    this.hasCheckpoint = checkpoint !== undefined;
    this.apis = servers.map(({ url, fetch }) => new BeaconApi(url, stretched(TIMEOUT_MILLIS, wallet), fetch));
    const settings = { config, checkpoint, maxCheckpointDays, maxAgeSeconds };
    this.client = new LightClient(this.apis, settings, notes, () => clock.wallTime());
    this.poller = new Poller(this.client, config, () => isOffline(this.parties), clock);
  }

  /** Unless offline, waits for the first poll, and rejects if the user's checkpoint is stale: no poll can mend that. */
  async start(startsOffline: boolean): Promise<void> {
    await prepareBls();
    if (startsOffline) {
      return;
    }
    await this.poller.tick();
    const { problem } = this.client;
    if (this.hasCheckpoint && problem?.code === 'STALE_CHECKPOINT') {
      throw new MorphogenError('REQUEST_INVALID', problem.message, { consensus: problem.code });
    }
  }

  /** Returns the source of headers for the wallet that has this cache of headers and these connections from now on. */
  attach(chain: HeaderChain, parties: Parties): TrustedBlocks {
    this.parties = parties;
    return (this.source = new LightClientSource(this.client, chain, this.parties, this.clock));
  }

  /** Returns the state root of a block on the verified chain. Throws if no verified head is known. */
  stateRootOf(number: number, hash: Hex): Hex | undefined {
    return this.source?.stateRootOf(number, hash);
  }

  /** Does the same, unless the block is too old to count as the latest. */
  currentStateRootOf(number: number, hash: Hex): Hex | undefined {
    const oldest = this.maxAgeSeconds === 0 ? 0 : this.clock.wallTime() / 1000 - this.maxAgeSeconds;
    return this.source?.stateRootOf(number, hash, oldest);
  }

  /** Polls if that is due. Only a timer may call this. */
  poll(): Promise<void> {
    return this.poller.tick();
  }

  /** Fetches the finalized block's header if it is missing. Only a timer may call this. */
  async followFinality(): Promise<void> {
    await this.source?.followFinality();
  }

  /** Returns the problem and the warnings that have begun since the last call. */
  takeNews(): MorphogenError[] {
    const { problem, warnings } = this.client;
    // A problem's message may change at every poll, as the slots in it do.
    const all = new Map<string, { code: string; message: string }>(warnings.map((one) => [one.message, one]));
    if (problem !== undefined) {
      all.set(problem.code, problem);
    }
    const news = [...all].filter(([key]) => !this.told.includes(key));
    this.told = [...all.keys()];
    return news.map(([, { code, message }]) => new MorphogenError('UNAVAILABLE', message, { consensus: code }));
  }

  close(): void {
    this.apis.forEach((api) => api.close());
  }
}
