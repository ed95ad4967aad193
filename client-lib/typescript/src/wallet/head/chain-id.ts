import type { Hex } from '../../hex.js';
import type { Requests } from '../../view/headers.js';
import { CODE, failed } from '../rpc/rpc-error.js';
import type { Parties } from './parties.js';

const UNKNOWN_RULES =
  'Both parties state that the chain has had a fork after Amsterdam, whose rules are unknown. Calls and gas estimates ' +
  'may be wrong. Upgrade Morphogen.';

/**
 * The chain id in use: the user's, else the one that both parties state, else mainnet's. It never changes, since
 * wallets sign for it. One party cannot choose it: by stating none, it only brings about the default, and the other
 * party's id then stops all sending.
 */
export class ChainId {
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

  /** Returns a warning while a party contradicts the id, the id is only assumed, or the chain's rules are unknown. */
  warning(): string | undefined {
    const isKnown = this.given ?? this.taken ?? this.agreed();
    return (
      this.contradiction() ??
      (isKnown ? undefined : "At least one party states no chain id, so 1 (mainnet) is assumed. Set 'chainId'.") ??
      (this.parties.chain().isPastAmsterdam ? UNKNOWN_RULES : undefined)
    );
  }

  /** Returns the id for a wallet to sign with. Fails while a party contradicts an id that is only assumed. */
  stated(): number {
    const [other] = this.unconfirmed();
    if (other !== undefined) {
      throw failed(
        `A party states chain id ${other}, but ${this.value} is only assumed. Set 'chainId', or connect again once both state it.`,
      );
    }
    return this.value;
  }

  /** Rejects a transaction that is signed for another chain, unless nobody has named this one. */
  requireSignedFor(signed: Hex | undefined): void {
    const isNamed = this.given !== undefined || this.taken !== undefined || this.statedIds().includes(this.value);
    if (isNamed && signed !== undefined && BigInt(signed) !== BigInt(this.value)) {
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
   * Rejects if a party or the relay states another id. A wallet may switch chains at any time.
   *
   * @param signs whether the relay is to sign. It then must state its id, unless it has no such method
   */
  async requireMaySend(relay: Requests, signs: boolean): Promise<void> {
    const why = this.contradiction() ?? (await this.contradictionOf(relay, signs));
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
