import type { Account, Block } from './account.js';
import { CodePages } from './code-pages.js';
import { MorphogenError } from '../failure.js';
import type { Vouching } from '../view/headers.js';
import type { Hex } from '../hex.js';
import type { EpochLookups } from '../pir/lookup.js';
import { pauseAfter, pauseBeforeWave } from './pause.js';
import { accountLeaf, orNothing, proveAccount, proveSlot, slotLeaf, type Wanted } from './question.js';
import { askForPieces, type FoundPieces, type LeafKey } from './rounds.js';
import { NO_CODE } from '../trie/account.js';
import { invalidProof } from '../trie/verifier.js';
import type { UnfinishedCodes } from './unfinished-codes.js';
import { mapYielding } from '../yielding.js';

/** How many places a wave has. It is all that the parties see of it; dummy keys fill the places that are free. */
export interface WaveShape {
  /** 1 to 128; or 0 with slots and no codes, and then each slot's account must be in the wave's `known`. */
  readonly accounts: number;
  /** 0 to 256. */
  readonly slots: number;
  /** 0 to 16; with any, the wave has a third round trip. */
  readonly codes: number;
}

/** One read of accounts, slots and codes in a shape that the caller states. Secret. */
export interface Wave {
  readonly shape: WaveShape;
  /** The accounts, each once, with the slots that are wanted. */
  readonly leaves: readonly { readonly address: Hex; readonly slots?: readonly (Hex | bigint)[] }[];
  /**
   * Those of these accounts whose code is wanted. There may be more than places: the first distinct codes that are not
   * cached are fetched.
   */
  readonly codes?: readonly Hex[];
  /** Accounts that were proven at the same block. They take no place. */
  readonly known?: readonly Account[];
  /** Whether the code with this hash is already cached. */
  readonly hasCode?: (hash: Hex) => boolean;
  /**
   * If given, the codes share a pool of 13 pages for each place, and a long one may take several waves. Pass an empty Map
   * first, and then the last result's `unfinished`. Without it, each place has as many pages as the longest code.
   */
  readonly unfinished?: UnfinishedCodes | undefined;
  /** Which replica of each shard is asked first, counted round. After a wrong seal, add 1 once the burst is over. */
  readonly replica?: number;
  /**
   * When the caller began to choose the content, as `performance.now()` tells it. The first pause counts from then, and so
   * hides how long that took.
   */
  readonly begin?: number;
  /**
   * Called as the last message of the first round trip leaves, a moment that the parties see anyway. Most of the wave's
   * upload is then on its way, so another wave may follow. It must return at once.
   */
  readonly onBranchKeysSent?: () => void;
  /**
   * Whether the caller's later waves leave whatever this one finds. The wave then takes fewer folds, with which a leaf is
   * more often left for the next wave.
   */
  readonly isCover?: boolean;
}

/**
 * What a wave has proved. What is neither here nor failed has to wait for the next wave: a code that is unfinished or
 * has no place, or a leaf whose rows did not fit into the lanes or folds, or whose tag another has too. Only under cover
 * is such a leaf not rare. Addresses are in lower case. Secret.
 */
export interface ProvenWave {
  readonly block: Block;
  /**
   * False if a row had a wrong seal, a dummy's included: a party lies or is damaged, and nothing else is given. Send the
   * rest of the burst all the same; stopping would tell a liar that its guess was wrong.
   */
  readonly isIntact: boolean;
  /** Each with those of its wanted slots that were proved. */
  readonly accounts: ReadonlyMap<Hex, Account>;
  /** By their hashes. */
  readonly codes: ReadonlyMap<Hex, Hex>;
  /** Why an account, one of its slots or its code was not proved under right seals. */
  readonly failures: ReadonlyMap<Hex, MorphogenError>;
  /** What to hand to the next wave, if this one was given `unfinished`. */
  readonly unfinished?: UnfinishedCodes | undefined;
}

/** Decoding the large folds of cover traffic gets as much time as the proofs of this many leaves. */
const COVER_DECODING_LEAVES = 16;

/** The round trips of one wave. What they send, and when, depends on its shape alone. Secret; used once. */
export class WaveRead {
  private readonly known: ReadonlyMap<string, Account>;
  private readonly withCode: readonly Hex[];
  private readonly accounts = new Map<Hex, Account>();
  private readonly codes = new Map<Hex, Hex>();
  private readonly failures = new Map<Hex, MorphogenError>();
  /** Made in any case, since that takes time. */
  private readonly invalid = invalidProof();
  private unfinished: UnfinishedCodes | undefined;

  /** @param wanted the wave's leaves */
  constructor(
    private readonly at: EpochLookups,
    private readonly headers: Vouching,
    private readonly wave: Wave,
    private readonly wanted: readonly Wanted[],
  ) {
    this.known = new Map(wave.known?.map((account) => [account.address.slice(2), account]));
    this.withCode = (wave.codes ?? []).map((address) => address.toLowerCase() as Hex);
    this.unfinished = wave.unfinished;
    this.requireValid();
  }

  async ask(maxCodeBytes: number): Promise<ProvenWave> {
    const begin = this.wave.begin ?? performance.now();
    const { at, known, wanted } = this;
    const { shape } = this.wave;
    const accounts = wanted.filter(({ address }) => !known.has(address)).map(({ address }) => accountLeaf(at, address));
    const slots = wanted.flatMap((one) =>
      one.slots.map((slot) => slotLeaf(one.address, slot, known.get(one.address)?.storageHash.slice(2))),
    );
    const pause = () => pauseBeforeWave(begin, shape.slots, at.roundPause);
    const [found] = await Promise.all([
      askForPieces(at, accounts, slots, shape, pause, this.wave),
      this.headers.require(at.epoch.block),
    ]);
    await mapYielding(wanted, (one) => this.prove(one, found));
    const work = found.leaves + (this.wave.isCover ? COVER_DECODING_LEAVES : 0);
    if (shape.codes === 0) {
      return this.after(found.answeredAt, work, found.isIntact);
    }
    const pages = new CodePages(at, this.lackingCodes(), shape.codes, maxCodeBytes, this.unfinished);
    await pages.ready();
    await pauseAfter(found.answeredAt, work, at.roundPause);
    const arePagesIntact = await pages.ask();
    this.take(pages);
    // Hashing a long code takes as long as checking some eight proofs.
    return this.after(pages.answeredAt, 8 * shape.codes, found.isIntact && arePagesIntact);
  }

  private async after(answeredAt: number, leaves: number, isIntact: boolean): Promise<ProvenWave> {
    const { accounts, codes, failures } = this;
    const { number, hash, stateRoot } = this.at.epoch.block;
    if (!isIntact) {
      [accounts, codes, failures].forEach((map) => map.clear());
      this.unfinished &&= new Map();
    }
    await pauseAfter(answeredAt, leaves, this.at.roundPause);
    const block: Block = { number, hash: `0x${hash}`, stateRoot: `0x${stateRoot}` };
    return { block, isIntact, accounts, codes, failures, unfinished: this.unfinished };
  }

  private async prove({ address, slots }: Wanted, found: FoundPieces): Promise<void> {
    const attempt = <T>(proof: () => T, leaf: () => LeafKey): T | undefined => {
      const proven = orNothing(proof);
      if (proven === undefined && !found.isExcused(leaf())) {
        this.failures.set(`0x${address}`, this.invalid);
      }
      return proven;
    };
    const { at, headers } = this;
    const account =
      this.known.get(address) ??
      attempt(
        () => proveAccount(at.epoch.block, headers.root, address, found),
        () => accountLeaf(at, address),
      );
    if (account !== undefined) {
      const root = account.storageHash.slice(2);
      const proven = await mapYielding(
        slots,
        (slot) =>
          attempt(
            () => proveSlot(account, slot, found),
            () => slotLeaf(address, slot, root),
          ) ?? [],
      );
      this.accounts.set(account.address, { ...account, storageProof: proven.flat() });
    }
  }

  private lackingCodes(): string[] {
    const hashes = new Set(this.withCode.flatMap((address) => this.accounts.get(address)?.codeHash ?? []));
    const lacking = [...hashes].filter((hash) => hash !== `0x${NO_CODE}` && !this.wave.hasCode?.(hash));
    return lacking.slice(0, this.wave.shape.codes).map((hash) => hash.slice(2));
  }

  private take(pages: CodePages): void {
    const { codes, failures, unfinished } = pages.join();
    codes.forEach((code, hash) => this.codes.set(`0x${hash}`, `0x${code}`));
    this.unfinished = unfinished;
    for (const [hash, why] of failures) {
      this.withCode
        .filter((address) => this.accounts.get(address)?.codeHash === `0x${hash}` && !this.failures.has(address))
        .forEach((address) => this.failures.set(address, why === 'too long' ? pages.tooLong : this.invalid));
    }
  }

  private requireValid(): void {
    const require = (condition: boolean, otherwise: string): void => {
      if (!condition) {
        throw new MorphogenError('REQUEST_INVALID', otherwise);
      }
    };
    const within = (count: number, least: number, most: number) =>
      Number.isInteger(count) && count >= least && count <= most;
    const { shape, replica = 0 } = this.wave;
    const { hash, stateRoot } = this.at.epoch.block;
    const addresses = new Set(this.wanted.map(({ address }) => address));
    const unknown = [...addresses].filter((address) => !this.known.has(address)).length;
    const minAccounts = shape.slots > 0 && shape.codes === 0 ? 0 : 1;
    require(within(shape.accounts, minAccounts, 128) &&
      within(shape.slots, 0, 256) &&
      within(
        shape.codes,
        0,
        16,
      ), 'shape: must have 1 to 128 accounts, at most 256 slots and at most 16 codes; or only slots.');
    require(within(replica, 0, Number.MAX_SAFE_INTEGER), 'replica: must be a whole number from 0.');
    require(this.unfinished === undefined ||
      this.unfinished instanceof Map, "unfinished: must be an empty Map, or an earlier result's unfinished.");
    require(addresses.size === this.wanted.length &&
      this.withCode.every((address) =>
        addresses.has(address.slice(2)),
      ), 'leaves: must list each account once, including those read for code.');
    require(shape.accounts > 0 || unknown === 0, 'known: must list each account if the shape has only slots.');
    require(unknown <= shape.accounts &&
      this.wanted.flatMap(({ slots }) => slots).length <= shape.slots, 'leaves: too many for the shape.');
    require([...this.known.values()].every(
      ({ block }) => block.hash === `0x${hash}` && block.stateRoot === `0x${stateRoot}`,
    ), 'known: has an account that was proven at another block.');
  }
}
