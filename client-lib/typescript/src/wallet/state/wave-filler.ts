import type { Hex } from '../../hex.js';
import type { Account, Block } from '../../read/account.js';
import type { Wave, WaveShape } from '../../read/wave.js';
import type { Leaf } from '../evm/leaves.js';
import { UNKNOWN_ROOT } from './block-writes.js';
import type { CacheView } from './cache-view.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import type { StateCache } from './state-cache.js';

/**
 * Requests share the place of a leaf that several of them lack. Once a wave is full, that would tell each waiting
 * request whether the user reads its leaf. So sharing ends for a request at its first leaf without a place, and for all
 * after this many different such leaves.
 */
const MAX_REFUSED = 16;

/** A leaf in a wave, and a request that owns it once the wave is answered. */
export interface Place {
  readonly view: CacheView;
  readonly leaf: Leaf;
}

/** Builds one wave from accounts, slots and code, in the order offered, until it is full. Holds private data. */
export class WaveFiller {
  readonly places: Place[] = [];
  private readonly slots = new Map<Hex, Set<Hex>>();
  private readonly known = new Map<Hex, Account>();
  private readonly codes = new Set<Hex>();
  private readonly awaitingRoot = new Set<Leaf>();
  /** If set, a public contract's storage root counts as known only if its account is among these. */
  private usableRoots: ReadonlySet<Leaf> | undefined;
  /** The requests that have a place for each account, or for one of its leaves. */
  private readonly holders = new Map<Hex, Set<CacheView>>();
  private readonly refused = new Set<Leaf>();
  private slotCount = 0;
  private readonly begin = performance.now();

  constructor(
    private readonly shape: WaveShape,
    readonly block: Block,
    private readonly cache: StateCache,
    private readonly excluded: Pick<ReadonlySet<Leaf>, 'has'>,
  ) {}

  /**
   * If some public contracts' storage roots could not be read, uses only those that the burst has `lookedUp` since, so
   * that dust singles out no contract. Earlier waves may have proven just the dusted ones.
   */
  useAllListedRootsOrNone(lookedUp: ReadonlySet<Leaf>): void {
    this.usableRoots = this.cache.publicLeaves(this.block)?.withoutRoot.length === 0 ? undefined : lookedUp;
  }

  private get hasRoomForAccount(): boolean {
    return this.slots.size - this.known.size < this.shape.accounts;
  }

  /**
   * Adds a lookup for each missing account, slot or bytecode in `leaves`, while the wave has room.
   *
   * @param view that of the request which wants the leaves. Each that is not its own takes a place, cached or not
   */
  offer(leaves: readonly Leaf[], withProofs = false, view?: CacheView): void {
    const { shape, block, cache } = this;
    let mayShare = view !== undefined && this.refused.size < MAX_REFUSED;
    for (const wanted of leaves) {
      // If this wave has no room for bytecode, fetch the account instead: its code hash shows whether the code is
      // cached.
      const leaf = isCode(wanted) && shape.codes === 0 ? accountOf(wanted) : wanted;
      const isCached = (): unknown =>
        (view?.owns(block, leaf, withProofs) ?? true) &&
        (withProofs ? cache.proof(block, leaf) : cache.find(block, leaf));
      const fits = this.hasRoomFor(leaf, mayShare);
      if ((!fits && !mayShare) || this.excluded.has(leaf) || isCached() || cache.failure(block, leaf)) {
        continue;
      }
      if (!(fits && this.tryPlace(leaf, view, mayShare)) && mayShare && !this.isForOtherWave(leaf)) {
        mayShare = false;
        this.refused.add(leaf);
      }
    }
  }

  /** Returns the accounts and slots added to this wave so far. */
  leaves(): Leaf[] {
    return [...this.slots].flatMap(([account, slots]) => [
      ...(this.known.has(account) ? [] : [account]),
      ...[...slots].map((slot) => account + slot),
    ]);
  }

  /** Returns the slots for whose storage root the wave looks up an account. */
  slotsAwaitingRoot(): Leaf[] {
    return [...this.awaitingRoot];
  }

  wave(replica: number): Wave {
    const { shape, known, cache } = this;
    const withCode = this.places.filter(({ leaf }) => isCode(leaf));
    const leaves = [...this.slots].map(([address, slots]) => ({ address, slots: [...slots] }));
    return {
      shape,
      leaves,
      codes: [...this.codes],
      known: [...known.values()],
      hasCode: (hash) => withCode.every(({ view }) => view.ownsCode(hash)) && cache.codes.find(hash) !== undefined,
      replica,
      begin: this.begin,
    };
  }

  /** Returns false for a leaf that surely has no place, without a look into the cache. */
  private hasRoomFor(leaf: Leaf, mayShare: boolean): boolean {
    const [account, slot] = [accountOf(leaf), slotOf(leaf)];
    if (slot && this.shape.slots > 0) {
      return this.slotCount < this.shape.slots || (mayShare && this.slots.get(account)?.has(slot) === true);
    }
    return leaf !== account || this.hasRoomForAccount || (mayShare && this.looksUp(account));
  }

  /** Returns whether the wave's shape has no place for such a leaf, whatever the wave holds. */
  private isForOtherWave(leaf: Leaf): boolean {
    return !slotOf(leaf) && this.shape.accounts === 0;
  }

  private looksUp(account: Hex): boolean {
    return this.slots.has(account) && !this.known.has(account);
  }

  /** Returns false if there is no room for the leaf's account. */
  private tryPlace(leaf: Leaf, view: CacheView | undefined, mayShare: boolean): boolean {
    const [account, slot] = [accountOf(leaf), slotOf(leaf)];
    // A slot or code is verified against its account, which needs a place too unless its storage root is cached.
    const maySee = leaf !== account && (view?.owns(this.block, account) ?? true);
    const cached = maySee ? this.cachedAccountWithRoot(account) : undefined;
    const isForNextWave = slot !== undefined && this.shape.slots === 0;
    if (cached !== undefined && isForNextWave) {
      return true;
    }
    if (cached === undefined) {
      const mayUseLookup = mayShare || view === undefined || this.holders.get(account)?.has(view);
      if (!this.hasRoomForAccount && !(mayUseLookup && this.looksUp(account))) {
        return false;
      }
      this.known.delete(account);
    } else if (!this.slots.has(account)) {
      this.known.set(account, cached);
    }
    const slots = this.slots.get(account) ?? new Set();
    this.slots.set(account, slots);
    if (isForNextWave) {
      this.awaitingRoot.add(leaf);
    } else if (isCode(leaf)) {
      this.codes.add(account);
    } else if (slot && !slots.has(slot)) {
      slots.add(slot);
      this.slotCount++;
    }
    if (view !== undefined) {
      this.places.push({ view, leaf: isForNextWave ? account : leaf });
      this.holders.set(account, (this.holders.get(account) ?? new Set()).add(view));
    }
    return true;
  }

  /**
   * Returns the cached account if its storage root at this block is known. For a preloaded contract, the result has an
   * empty account proof: the storage root alone is enough to verify slots.
   */
  private cachedAccountWithRoot(address: Hex): Account | undefined {
    const { block, cache } = this;
    const [proof, listed] = [cache.proof(block, address) as Account | undefined, cache.listedAccount(block, address)];
    if (listed !== undefined && this.usableRoots !== undefined) {
      return this.usableRoots.has(address) ? proof : undefined;
    }
    if (proof !== undefined || listed === undefined || listed.storageHash === UNKNOWN_ROOT) {
      return proof;
    }
    const numbers = { nonce: Number(listed.nonce), balance: BigInt(listed.balance) };
    return { ...listed, ...numbers, address, accountProof: [], storageProof: [], block, root: 'both parties' };
  }
}
