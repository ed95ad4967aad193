import type { Fetch } from '../../consensus/beacon-api.js';
import { MorphogenError } from '../../failure.js';
import { digitsOf, type Hex } from '../../hex.js';
import { isExposed } from '../../transport/separation.js';
import { bypassesTor, isOnion } from '../../transport/tor.js';

const NAMES = ['url', 'checkpoint', 'maxCheckpointDays', 'config', 'fetch'];
const MAX_SERVERS = 8;
const MAX_CHECKPOINT_DAYS = 365;

/** The settings of the built-in light client. */
export interface ConsensusSettings {
  /**
   * A consensus client that serves the Beacon API's light-client routes, or up to eight. The light client moves on to
   * the next when one fails, lies, is slow or falls behind. None needs to be trusted.
   */
  readonly url: string | readonly string[];
  /**
   * A recent finalized checkpoint root. Later ones are kept in `notes`. Default: the one that was kept, or else
   * one on which the consensus clients that answer agree, with a warning.
   */
  readonly checkpoint?: string | undefined;
  /**
   * The age, from 1 to 365 days, beyond which a given or kept checkpoint is refused. Default: the safe age, which is
   * 14, and 7 from Gloas on. Following an older one causes a warning.
   */
  readonly maxCheckpointDays?: number | undefined;
  /**
   * Keys of the consensus specification's config.yaml, with GENESIS_VALIDATORS_ROOT and GENESIS_TIME. They describe a
   * chain other than mainnet, Sepolia and Hoodi, or correct a built-in value.
   */
  readonly config?: Readonly<Record<string, unknown>> | undefined;
  /** Replaces the global `fetch`, for example to go through Tor in Node.js. A list has one for each URL. */
  readonly fetch?: Fetch | readonly Fetch[] | undefined;
}

interface Server {
  readonly url: string;
  readonly fetch: Fetch | undefined;
}

export interface CheckedSettings extends Pick<ConsensusSettings, 'config' | 'maxCheckpointDays'> {
  readonly servers: readonly Server[];
  readonly checkpoint: Hex | undefined;
}

/** Checks the setting `consensus`, and returns its long form. */
export function consensusSettingsOf(given: ConsensusSettings | ConsensusSettings['url'], tor = false): CheckedSettings {
  const isShort = typeof given === 'string' || Array.isArray(given);
  const settings: ConsensusSettings = isShort ? { url: given } : { ...(given as ConsensusSettings) };
  // A misspelt `checkpoint` would otherwise leave the choice to the consensus client.
  const unknown = Object.keys(settings).find((name) => !NAMES.includes(name));
  if (unknown !== undefined) {
    throw invalid(`has no setting '${unknown}', only ${NAMES.join(', ')}.`);
  }
  const { checkpoint, maxCheckpointDays: days, config } = settings;
  if (days !== undefined && !(Number.isInteger(days) && days >= 1 && days <= MAX_CHECKPOINT_DAYS)) {
    throw invalid(`'maxCheckpointDays' must be a whole number from 1 to ${MAX_CHECKPOINT_DAYS}.`);
  }
  return {
    servers: serversOf(settings, tor),
    config,
    maxCheckpointDays: days,
    checkpoint: checkpoint === undefined ? undefined : `0x${digitsOf('consensus.checkpoint', checkpoint, 32)}`,
  };
}

function serversOf({ url, fetch }: ConsensusSettings, tor: boolean): Server[] {
  const urls = [url].flat();
  if (urls.length === 0 || urls.length > MAX_SERVERS) {
    throw invalid(`needs from 1 to ${MAX_SERVERS} URLs.`);
  }
  const fetches: (Fetch | undefined)[] = Array.isArray(fetch) ? [...fetch] : urls.map(() => fetch);
  if (fetch !== undefined && (fetches.length !== urls.length || fetches.some((one) => typeof one !== 'function'))) {
    throw invalid("'fetch' must be a function like the global one, or a list with one for each URL.");
  }
  const servers = urls.map((one, i) => ({ url: one, fetch: fetches[i] }));
  servers.forEach((server) => requireUsableUrl(server, tor));
  if (new Set(urls.map((one) => new URL(one).href)).size < urls.length) {
    throw invalid('a URL is named twice. Leave one out.');
  }
  if (tor && bypassesTor() && new Set(fetches).size < urls.length) {
    throw invalid("through Tor, each URL needs a circuit of its own. Give 'fetch' a list with one function for each.");
  }
  return servers;
}

function requireUsableUrl({ url, fetch }: Server, tor: boolean): void {
  if (typeof url === 'string' && /\S[,;\s]+https?:\/\//i.test(url)) {
    throw invalid('a string takes one URL. Give several as a list.');
  }
  if (typeof url !== 'string' || !URL.canParse(url) || !/^https?:/i.test(url)) {
    throw invalid("needs a consensus client's URL, such as http://127.0.0.1:5052.");
  }
  const { username, password } = new URL(url);
  if ((username || password) && fetch === undefined) {
    throw invalid("a URL cannot hold a password. Pass a 'fetch' that adds the Authorization header.");
  }
  if (!tor && isOnion(url)) {
    throw invalid("only Tor reaches an onion service; see the setting 'tor'.");
  }
  if (tor && fetch === undefined && bypassesTor()) {
    throw invalid('in Node.js, a URL would be called without Tor. Pass { url, fetch }, as docs/provider.md shows.');
  }
  if (tor && isExposed(url, true)) {
    throw invalid('use https://. An exit relay can read and forge plain text.');
  }
}

function invalid(why: string): MorphogenError {
  return new MorphogenError('REQUEST_INVALID', `consensus: ${why}`);
}
