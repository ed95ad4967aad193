import type { LightClient } from '../../consensus/light-client.js';
import { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import type { BlockHeader } from '../../view/block-header.js';
import { ALIGNED } from '../blocks/block-range.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { MAX_SUFFIX, type PartyHistory } from '../blocks/party-history.js';
import type { Clock } from '../clock.js';
import { NotOnChain } from './header-trust.js';
import type { TrustedBlock, TrustedBlocks } from './trusted-execution-client.js';

const RETRY_MILLIS = 12_000;

/**
 * The light client as a source of headers. It knows only hashes; numbers, times and state roots come from the
 * cached headers with those hashes. No question makes a network request.
 */
export class LightClientSource implements TrustedBlocks {
  private finalized: BlockHeader | undefined;
  private searchDue = -Infinity;

  constructor(
    private readonly client: Pick<LightClient, 'heads' | 'finalized' | 'problem' | 'isStopped'>,
    private readonly chain: HeaderChain,
    private readonly parties: PartyHistory,
    private readonly clock: Clock,
  ) {}

  get trouble(): string | undefined {
    return this.client.problem?.message;
  }

  async block(name: string): Promise<TrustedBlock | undefined> {
    if (name === 'latest') {
      const { header, ahead } = this.newest();
      return { ...blockOf(header), ahead };
    }
    const header = name.startsWith('0x') ? this.canonical(Number(name)) : this.lastFinalized();
    return header && blockOf(header);
  }

  async numberOf(hash: Hex): Promise<number | undefined> {
    const number = this.chain.known(hash)?.number;
    return number !== undefined && this.canonical(number)?.hash === hash ? number : undefined;
  }

  /** Returns the state root of a block, if it is on the verified chain and its timestamp is at least `oldest`. */
  stateRootOf(number: number, hash: Hex, oldest = 0): Hex | undefined {
    const header = this.canonical(number);
    return header?.hash === hash && header.timestamp >= oldest ? header.stateRoot : undefined;
  }

  /**
   * Fetches the headers back to the finalized block. Only a timer may call this, since the parties would otherwise see
   * that the wallet asks for that tag. Never rejects.
   */
  async followFinality(): Promise<void> {
    const { finalized, heads } = this.client;
    const head = heads.find((hash) => this.chain.known(hash));
    if (finalized && head && this.lastFinalized()?.hash !== finalized && this.clock.now() >= this.searchDue) {
      this.searchDue = Infinity;
      await this.fetchAncestors(head, finalized).catch(() => {});
      this.searchDue = this.lastFinalized()?.hash === finalized ? -Infinity : this.clock.now() + RETRY_MILLIS;
    }
  }

  private async fetchAncestors(head: Hex, wanted: Hex): Promise<void> {
    while (this.chain.known(wanted) === undefined) {
      const cached = this.chain.cachedAncestry(head, MAX_SUFFIX + 1);
      const oldest = cached[cached.length - 1];
      const count = Math.min(ALIGNED, MAX_SUFFIX + 1 - cached.length, oldest.number);
      const fetched = count > 0 ? await this.parties.ancestors(oldest, count) : [];
      fetched.forEach((header) => this.chain.add(header));
      if (count === 0 || fetched.length < count) {
        return;
      }
    }
  }

  /** Until the header of a newly finalized block is cached, the one before stands. */
  private lastFinalized(): BlockHeader | undefined {
    const { finalized } = this.client;
    return (this.finalized = finalized && (this.chain.known(finalized) ?? this.finalized));
  }

  private canonical(number: number): BlockHeader | undefined {
    const { header } = this.newest();
    const reached = this.chain.cachedAncestry(header.hash, header.number - number + 1).at(-1);
    return reached?.number === number ? reached : undefined;
  }

  /** Returns the newest verified head whose header the parties have sent, and how many heads are newer. */
  private newest(): { readonly header: BlockHeader; readonly ahead: number } {
    const { heads, problem, isStopped } = this.client;
    const ahead = heads.findIndex((hash) => this.chain.known(hash));
    if (ahead >= 0) {
      return { header: this.chain.known(heads[ahead])!, ahead };
    }
    if (problem !== undefined) {
      throw new (isStopped ? NotOnChain : MorphogenError)('UNAVAILABLE', problem.message, { consensus: problem.code });
    }
    throw new MorphogenError(
      'UNAVAILABLE',
      heads.length === 0
        ? 'The light client has verified no block yet. Try again.'
        : 'The parties have none of the blocks that the light client has verified. They lag, or follow another ' +
            'chain. If it persists, inform both operators.',
    );
  }
}

function blockOf({ number, hash, stateRoot, timestamp }: BlockHeader): TrustedBlock {
  return { number, hash, stateRoot, time: timestamp };
}
