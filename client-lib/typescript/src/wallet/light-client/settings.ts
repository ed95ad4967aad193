import type { Fetch } from '../../consensus/beacon-api.js';
import { MorphogenError } from '../../failure.js';
import { digitsOf, type Hex } from '../../hex.js';
import { isExposed } from '../../transport/separation.js';
import { bypassesTor, isOnion } from '../../transport/tor.js';

const NAMES = ['url', 'checkpoint', 'config', 'fetch'];

/** The settings of the built-in light client. */
export interface ConsensusSettings {
  /** A consensus client that serves the Beacon API's light-client routes. It need not be trusted. */
  readonly url: string;
  /**
   * A finalized checkpoint root of the last two weeks. Later ones are kept in `notes`. Default: the one that was kept,
   * or else the consensus client's own, with a warning.
   */
  readonly checkpoint?: string | undefined;
  /**
   * Keys of the consensus specification's config.yaml, with GENESIS_VALIDATORS_ROOT and GENESIS_TIME. They describe a
   * chain other than mainnet, Sepolia and Hoodi, or correct a built-in value.
   */
  readonly config?: Readonly<Record<string, unknown>> | undefined;
  /** Replaces the global `fetch`, for example to go through Tor in Node.js. */
  readonly fetch?: Fetch | undefined;
}

/** Checks the setting `consensus`, and returns its long form. */
export function consensusSettingsOf(
  given: ConsensusSettings | string,
  tor = false,
): ConsensusSettings & { readonly checkpoint: Hex | undefined } {
  const settings: ConsensusSettings = typeof given === 'string' ? { url: given } : { ...given };
  // A misspelt `checkpoint` would otherwise leave the choice to the consensus client.
  const unknown = Object.keys(settings).find((name) => !NAMES.includes(name));
  if (unknown !== undefined) {
    throw invalid(`has no setting '${unknown}', only ${NAMES.join(', ')}.`);
  }
  if (settings.fetch !== undefined && typeof settings.fetch !== 'function') {
    throw invalid("'fetch' must be a function like the global one.");
  }
  requireUsableUrl(settings, tor);
  const { checkpoint } = settings;
  return {
    ...settings,
    checkpoint: checkpoint === undefined ? undefined : `0x${digitsOf('consensus.checkpoint', checkpoint, 32)}`,
  };
}

function requireUsableUrl({ url, fetch }: ConsensusSettings, tor: boolean): void {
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
