import type { Settings } from '../client.js';
import { MorphogenError } from '../failure.js';
import type { Events } from '../provider.js';
import { isExposed } from '../transport/separation.js';
import { bypassesTor, requireReachable } from '../transport/tor.js';
import type { Requests } from '../view/headers.js';
import { contractListOf, type PublicContracts } from './contracts/contract-list.js';
import type { Fork } from './evm/forks.js';
import { logContractsOf } from './history/log-contract.js';

const MAX_COVER_SECONDS = 60;

export interface WalletSettings extends Settings {
  /** The chain that the parties follow; 1, mainnet, unless you say otherwise. */
  readonly chainId?: number | undefined;
  /** A wallet, or a node or its URL. It gets the user's transactions and what is to be signed, and tells the accounts. */
  readonly fallback?: (Requests & Partial<Events>) | string | undefined;
  /** Has the blocks and receipts that the parties do not give, none of which is believed; `fallback` unless you say otherwise. */
  readonly upstream?: Requests | string | undefined;
  /** With `headers`: whether the parties' change lists spare lookups, although both together could forge one. No unless you say so. */
  readonly trustChangeLists?: boolean | undefined;
  /** Further methods that `fallback` gets, with all that they tell. */
  readonly forward?: readonly string[] | undefined;
  /** Refuses a latest block that is older: 120 unless you say otherwise. 0, no limit, is for test chains. */
  readonly maxAgeSeconds?: number | undefined;
  /** Blocks searched for logs, or for a transaction that was sent elsewhere: 256 unless you say otherwise. */
  readonly searchBlocks?: number | undefined;
  /** How far back blocks are verified by their parents' hashes: 8192 unless you say otherwise. */
  readonly historyBlocks?: number | undefined;
  /** Whether a transaction that is not found is null, and not an error, although it may only be older: no unless you say so. */
  readonly nullReceipts?: boolean | undefined;
  /**
   * Contracts, such as shielded pools, whose older logs are taken from the upstream unverified: `ADDRESS`, or
   * `ADDRESS@BLOCK` with the block of its deployment. The upstream learns the address, but no topic.
   */
  readonly publicLogs?: readonly string[] | undefined;
  /**
   * Contracts whose code is read in the clear, which is much faster: `'none'`, `'default'`, a list's text, a parsed Token
   * List, or an array of addresses or of those. `'default'`, which has mainnet's alone, unless you say otherwise. The
   * parties see the list, so give all users the same.
   */
  readonly publicContracts?: PublicContracts | undefined;
  /** Whether `notes` keep code, and which leaves were read, so that a page opens fast: yes unless you say otherwise. */
  readonly remember?: boolean | undefined;
  /**
   * Sends one wave of lookups in this time, from 1 to 60, whatever the wallet does, so that the parties do not see when it
   * reads. Each takes some megabytes, reads are slow, and there is no upstream. Off unless you say so.
   */
  readonly coverSeconds?: number | undefined;
  /** Whose rules calls run by; unless you say so, the newest fork that fits a block's header and time. */
  readonly fork?: Fork | undefined;
}

export function requireValid(settings: WalletSettings): void {
  const { parties, tor = false, chainId = 1, searchBlocks = 1, historyBlocks = 1 } = settings;
  requireNoFlagNames(settings);
  requireValidCover(settings);
  if (logContractsOf(settings.publicLogs).length > 0 && (settings.upstream ?? settings.fallback) === undefined) {
    throw new MorphogenError('REQUEST_INVALID', "publicLogs: needs 'upstream', which has these logs.");
  }
  for (const name of ['fallback', 'upstream'] as const) {
    const node = settings[name];
    if (tor && typeof node === 'string') {
      requireUsableThroughTor(name, node);
    }
  }
  requireReachable(parties.flat(), tor);
  if (parties.flat().some((url) => isExposed(url, tor))) {
    throw new MorphogenError(
      'REQUEST_INVALID',
      'parties: use https://. Who reads both connections in plain text learns what is looked up.',
    );
  }
  for (const [name, value] of Object.entries({ chainId, searchBlocks, historyBlocks })) {
    if (!Number.isSafeInteger(value) || value < 1) {
      throw new MorphogenError('REQUEST_INVALID', `${name}: must be a whole number above 0.`);
    }
  }
  contractListOf(settings.publicContracts, chainId);
}

/** Who writes the gateway's names for these would go without the protection, and never notice. */
function requireNoFlagNames(settings: object): void {
  const advice = { cover: "Use 'coverSeconds'.", proxy: "Use 'tor', as the README shows." };
  for (const [name, instead] of Object.entries(advice)) {
    if ((settings as Record<string, unknown>)[name] !== undefined) {
      throw new MorphogenError('REQUEST_INVALID', `${name}: is no setting of the provider. ${instead}`);
    }
  }
}

function requireValidCover({ coverSeconds, upstream, publicLogs }: WalletSettings): void {
  if (coverSeconds === undefined) {
    return;
  }
  if (!Number.isInteger(coverSeconds) || coverSeconds < 1 || coverSeconds > MAX_COVER_SECONDS) {
    throw new MorphogenError(
      'REQUEST_INVALID',
      `coverSeconds: must be a whole number from 1 to ${MAX_COVER_SECONDS}. Leave it out for no cover traffic.`,
    );
  }
  if (upstream !== undefined || logContractsOf(publicLogs).length > 0) {
    throw new MorphogenError(
      'REQUEST_INVALID',
      `${upstream === undefined ? 'publicLogs' : 'upstream'}: an upstream would see when you ask for history, which ` +
        'coverSeconds is to hide. Leave one of them out.',
    );
  }
}

function requireUsableThroughTor(name: string, url: string): void {
  if (bypassesTor()) {
    throw new MorphogenError(
      'REQUEST_INVALID',
      `${name}: in Node.js, a URL would be called without Tor. Give an object with request(), as the README shows.`,
    );
  }
  if (URL.canParse(url) && isExposed(url, true)) {
    throw new MorphogenError('REQUEST_INVALID', `${name}: use https://. An exit relay can read and forge plain text.`);
  }
}
