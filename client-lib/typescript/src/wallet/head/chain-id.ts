import type { Hex } from '../../hex.js';
import type { Requests } from '../../view/headers.js';
import type { StatedFork } from '../../view/stated-chain.js';
import { CODE, failed } from '../rpc/rpc-error.js';
import type { Parties } from './parties.js';

const UNKNOWN =
  'The parties did not both state the chain id at the start, so eth_chainId, calls and sending are refused. ' +
  "Set 'chainId', or connect again once both state it.";

/**
 * The chain id in use: the user's, else the one that both parties state. It never changes, since wallets sign for it.
 * One party cannot choose it: by stating none, it only leaves the chain unknown. The wallet then keeps its records under
 * mainnet's id, and refuses whatever depends on the chain until both parties state that id.
 */
export class ChainId {
  /** Counts only if {@link isKnown}. */
  readonly value: number;
  /** The user's id, or else the default. No party has a say in it. */
  readonly configured: number;
  private readonly taken: number | undefined;
  /** What the parties stated over earlier connections. */
  private earlier: readonly (number | undefined)[] = [];

  constructor(
    private readonly given: number | undefined,
    private parties: Parties,
  ) {
    this.configured = given ?? 1;
    this.taken = given ? undefined : this.agreed();
    this.value = this.taken ?? this.configured;
  }

  /** Goes on with new connections to the same parties. Until one states an id there, its last one counts. */
  follow(reconnected: Parties): void {
    this.earlier = this.statedIds();
    this.parties = reconnected;
  }

  /** Returns the other ids that would be in use if the party that states none stated them too. */
  unconfirmed(): number[] {
    const stated = (this.given ?? this.taken) ? [] : this.statedIds();
    return stated.filter((id): id is number => Boolean(id) && id !== this.value);
  }

  get isKnown(): boolean {
    return (this.given ?? this.taken ?? this.agreed()) === this.value;
  }

  /** The id, or 0 while the chain is unknown, so that no public chain's schedule applies. */
  get valueOrZero(): number {
    return this.isKnown ? this.value : 0;
  }

  requireKnown(): void {
    if (!this.isKnown) {
      throw failed(UNKNOWN);
    }
  }

  /** Returns a warning while the chain is unknown, or a party contradicts the id. */
  warning(): string | undefined {
    return this.isKnown ? this.contradiction() : UNKNOWN;
  }

  /** Returns the id for a wallet to sign with. Fails while the chain is unknown. */
  stated(): number {
    this.requireKnown();
    return this.value;
  }

  /** Returns what the parties last stated of the chain's fork. */
  statedFork(): StatedFork | undefined {
    return this.parties.chain().fork;
  }

  /** Rejects a transaction that is signed for another chain. */
  requireSignedFor(signed: Hex | undefined): void {
    if (signed !== undefined && BigInt(signed) !== BigInt(this.value)) {
      throw failed(
        `invalid chain id: the transaction is signed for chain ${BigInt(signed)}, but ${this.value} is in use, so it is ` +
          "not sent. Check the wallet's network.",
      );
    }
  }

  /** Whether the id came from the parties, and both have moved to another chain. */
  get hasMoved(): boolean {
    return this.taken !== undefined && (this.agreed() ?? this.taken) !== this.taken;
  }

  requireSameChain(): void {
    if (this.hasMoved) {
      throw failed(`The parties have moved from chain ${this.value} to chain ${this.agreed()}. Connect again.`);
    }
  }

  /**
   * Rejects if the chain is unknown, or a party or the relay states another id. A wallet may switch chains at any time.
   *
   * @param signs whether the relay is to sign. It then must state its id, unless it has no such method
   */
  async requireMaySend(relay: Requests, signs: boolean): Promise<void> {
    const why = this.warning() ?? (await this.contradictionOf(relay, signs));
    if (why) {
      throw failed(why);
    }
  }

  private statedIds(): (number | undefined)[] {
    return this.parties.chainIds().map((id, party) => id ?? this.earlier[party]);
  }

  private agreed(): number | undefined {
    const [zero, one] = this.statedIds();
    return zero === one ? zero : undefined;
  }

  private contradiction(): string | undefined {
    const [zero, one] = this.statedIds().map((id, party) => this.refusal(`Party ${party}`, id, "'chainId'"));
    return zero ?? one;
  }

  private async contradictionOf(relay: Requests, signs: boolean): Promise<string | undefined> {
    // Some relays take nothing but signed transactions.
    const ifUnknown = signs
      ? 'The wallet does not state its chain id, so nothing is signed. Check that it is connected.'
      : undefined;
    try {
      const id = Number(String(await relay.request({ method: 'eth_chainId', params: [] })).replace('eip155:', ''));
      const remedy = signs ? `that the wallet is on chain ${this.value}` : "'fallback' and 'chainId'";
      return id === this.value ? undefined : (this.refusal('The relay', id, remedy) ?? ifUnknown);
    } catch (error) {
      const { code } = (error ?? {}) as { code?: unknown };
      return code === CODE.unsupported || code === CODE.noSuchMethod ? undefined : ifUnknown;
    }
  }

  private refusal(who: string, id: number | undefined, settings: string): string | undefined {
    return id && Number.isSafeInteger(id) && id !== this.value
      ? `${who} states chain id ${id}, but ${this.value} is in use, so nothing is sent. Check ${settings}.`
      : undefined;
  }
}
