import { MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import { Turns } from '../../turns.js';
import { type BlockHeader, HEADER_FIELDS } from '../../view/block-header.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { Parties } from '../head/parties.js';
import type { Usage } from '../head/usage.js';
import { type BlockWrites, ChangeListKeys, writesOfAccessList, writesOfChangeList } from './block-writes.js';
import { type ListOutcome, missedList, outcomeOfDigests } from './list-outcome.js';
import type { StateCache } from './state-cache.js';

/** After a longer gap, lookups are cheaper than the lists. */
const MAX_BLOCKS = 64;
/** One after another, the lists of a gap would take hundreds of round trips. */
const AT_ONCE = 8;
/** The user is told of one cause once in so many blocks. */
const QUIET_BLOCKS = 64;

/**
 * Fetches a list of every block, whole, while the wallet is in use: its access list (EIP-7928), or else its change list.
 * What it fetches depends on when the user has asked something, never on what a list holds.
 */
export class ListFollower {
  private readonly fetching = new Turns(1);
  private readonly keys = new ChangeListKeys();
  private readonly toldAt = new Map<ListOutcome, number>();

  /** @param report hears what the user should know of the lists */
  constructor(
    private readonly parties: Parties,
    private readonly chain: HeaderChain,
    private readonly cache: StateCache,
    private readonly usage: Usage,
    private takesChangeLists: boolean,
    private readonly report: (problem: MorphogenError) => void,
  ) {}

  /** Carries what is known to a new block, if the wallet is in use. */
  async follow(block: Block | undefined): Promise<void> {
    if (block !== undefined && this.usage.isInUse && !this.cache.has(block.hash)) {
      await this.fetching.run(() => this.reach(block));
    }
  }

  /** Forgets all that was carried, and follows no more change lists, because a proof has shown one to be wrong. */
  distrust(): void {
    this.takesChangeLists = false;
    this.cache.clear();
    this.report(
      new MorphogenError(
        'PARTY_MISBEHAVES',
        'A proof contradicts a change list that both parties have stated, so earlier answers may have been wrong. Values ' +
          'are proven at every block until the next start. Inform both operators, without saying what you read.',
      ),
    );
  }

  private async reach(block: Block): Promise<void> {
    const path = this.pathTo(block);
    for (let goesOn = true; goesOn && path.length > 0;) {
      goesOn = await this.applyAll(path.splice(0, AT_ONCE));
    }
    this.cache.addBlock(block);
  }

  /** Fetches lists side by side, and applies them in their order. Returns whether all were there. */
  private async applyAll(headers: readonly BlockHeader[]): Promise<boolean> {
    const lists = await Promise.all(headers.map((header) => this.fetch(header).catch(() => 'unreadable' as const)));
    for (const [i, list] of lists.entries()) {
      if (typeof list === 'string') {
        this.tell(list, headers[i].number);
        return false;
      }
      this.cache.follow(headers[i], list);
    }
    return true;
  }

  private async fetch(header: BlockHeader): Promise<BlockWrites | ListOutcome> {
    const { parties, cache } = this;
    const isCommitted = this.listsAllChanges(header);
    const obstacle = isCommitted ? undefined : outcomeOfDigests(parties.changeListDigests(header));
    const rlp = obstacle ? undefined : await (isCommitted ? parties.accessList(header) : parties.changeList(header));
    if (rlp === undefined) {
      return obstacle ?? 'not sent';
    }
    return isCommitted ? writesOfAccessList(rlp, cache.codes) : writesOfChangeList(rlp, header, this.keys);
  }

  /** Parties of an earlier release state no lists, which is no problem for an application to show. */
  private tell(outcome: ListOutcome, number: number): void {
    const isUsual = outcome === 'unstated';
    if (!isUsual && number >= (this.toldAt.get(outcome) ?? -Infinity) + QUIET_BLOCKS) {
      this.toldAt.set(outcome, number);
      this.report(missedList(outcome, number));
    }
  }

  /** Returns the blocks that lead from one in the cache to this one; none if lists cannot. */
  private pathTo(block: Block): BlockHeader[] {
    const headers = this.chain.knownFrom(block.hash, MAX_BLOCKS);
    const end = headers.findIndex(
      (header) => this.cache.has(header.hash) || !(this.takesChangeLists || this.listsAllChanges(header)),
    );
    const path = headers.slice(0, end < 0 ? undefined : end).reverse();
    return path.length > 0 && this.cache.has(path[0].parentHash) ? path : [];
  }

  /**
   * A fork may change state outside its blocks' access lists, which coordinators would notice by the state root, but a
   * wallet never. So they carry nothing into the first block with new fields in its header, nor into one with unknown
   * fields.
   */
  private listsAllChanges({ fields, fieldCount, parentHash }: BlockHeader): boolean {
    return (
      fields.blockAccessListHash !== undefined &&
      fieldCount <= HEADER_FIELDS.length &&
      this.chain.known(parentHash)?.fieldCount === fieldCount
    );
  }
}
