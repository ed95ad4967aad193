import type { Hex } from '../../hex.js';
import type { Account, Block } from '../../read/account.js';
import type { Wave, WaveShape } from '../../read/wave.js';
import type { Leaf } from '../evm/leaves.js';
import { UNKNOWN_ROOT } from './block-writes.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import { MAX_COUNTED_MISSES } from './pending-read.js';
import type { StateCache } from './state-cache.js';

/** Builds one wave from accounts, slots and code, in the order offered, until it is full. Holds private data. */
export class WaveFiller {
  private readonly slots = new Map<Hex, Set<Hex>>();
  private readonly known = new Map<Hex, Account>();
  private readonly codes = new Set<Hex>();
  private readonly awaitingRoot = new Set<Leaf>();
  /** If set, a public contract's storage root counts as known only if its account is among these. */
  private usableRoots: ReadonlySet<Leaf> | undefined;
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

  /** In a wave without slots, a slot needs a place for its account alone. */
  private hasRoomForSlotOf(account: Hex): boolean {
    const { slots } = this.shape;
    return slots > 0 ? this.slotCount < slots : this.hasRoomForAccount || this.slots.has(account);
  }

  /**
   * Adds a lookup for each uncached account, slot or bytecode in `leaves`, while the wave has room. A slot or code that
   * finds a place although the accounts' places are taken shows that its account is cached. So after some refusals,
   * only public contracts are tried.
   */
  offer(leaves: readonly Leaf[], withProofs = false): void {
    const { shape, block, cache } = this;
    const maxAwaiting = this.awaitingRoot.size + MAX_COUNTED_MISSES;
    let refusals = 0;
    for (const wanted of leaves) {
      // If this wave has no room for bytecode, fetch the account instead: its code hash shows whether the code is
      // cached.
      const leaf = isCode(wanted) && shape.codes === 0 ? accountOf(wanted) : wanted;
      const [account, slot] = [accountOf(leaf), slotOf(leaf)];
      const fits = isCode(leaf) || (slot ? this.hasRoomForSlotOf(account) : this.hasRoomForAccount);
      const isMissing = () =>
        !(withProofs ? cache.proof(block, leaf) : cache.find(block, leaf)) && !cache.failure(block, leaf);
      const mayTry = () => refusals < MAX_COUNTED_MISSES || cache.listedAccount(block, account) !== undefined;
      if (!fits || !mayTry() || this.excluded.has(leaf) || !isMissing()) {
        continue;
      }
      if (slot && shape.slots === 0) {
        this.reserveRoot(leaf, maxAwaiting);
        continue;
      }
      const slots = this.tryReserveAccount(account, leaf === account);
      if (slots === undefined) {
        refusals++;
      } else if (isCode(leaf)) {
        this.codes.add(account);
      } else if (slot && !slots.has(slot)) {
        slots.add(slot);
        this.slotCount++;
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
    const leaves = [...this.slots].map(([address, slots]) => ({ address, slots: [...slots] }));
    return {
      shape,
      leaves,
      codes: [...this.codes],
      known: [...known.values()],
      hasCode: (hash) => cache.codes.find(hash) !== undefined,
      replica,
      begin: this.begin,
    };
  }

  /** Looks up a slot's account if its storage root is unknown, so that the next wave can take the slot. */
  private reserveRoot(slot: Leaf, maxAwaiting: number): void {
    const account = accountOf(slot);
    const isReserved = !this.cachedAccountWithRoot(account) && this.tryReserveAccount(account, true);
    if (isReserved && this.awaitingRoot.size < maxAwaiting) {
      this.awaitingRoot.add(slot);
    }
  }

  /**
   * Reserves a lookup of the leaf's account in the wave; returns false if there is no room. A slot or bytecode is
   * verified against its account, so it needs the account lookup unless the account and storage root are cached at this
   * block.
   */
  private tryReserveAccount(account: Hex, isWantedItself: boolean): Set<Hex> | undefined {
    if (!this.slots.has(account) || (isWantedItself && this.known.has(account))) {
      const cached = isWantedItself ? undefined : this.cachedAccountWithRoot(account);
      if (cached !== undefined) {
        this.known.set(account, cached);
      } else if (this.hasRoomForAccount) {
        this.known.delete(account);
      } else {
        return undefined;
      }
      this.slots.set(account, this.slots.get(account) ?? new Set());
    }
    return this.slots.get(account);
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
