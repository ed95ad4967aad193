import { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';
import { parseAddress } from '../../read/address.js';

/** The limit of the Token List schema. The default contracts come on top. */
export const MAX_CONTRACTS = 10_000;
/**
 * Field names under which a token list may give the contract's address, in order of preference. "address" is last,
 * because a list that also has a "contract" field uses "address" for the token holder.
 */
export const ADDRESS_FIELDS: readonly string[] = ['contractaddress', 'tokenaddress', 'contract', 'address'];
export const CHAIN_FIELDS: readonly string[] = ['chainid', 'networkid', 'chain', 'network'];

const CHAIN = /^(?:(?:eip155:)?(\d{1,20})(?:\.0+)?|(0x[0-9a-fA-F]{1,16}))$/;
/** Pseudo-addresses that token lists use for native ether. */
const PLACEHOLDER = /^0x(?:0+|e+)$/;

/** In place of a chain id: finds a list's faults that do not depend on the chain. */
export const UNKNOWN_CHAIN = -1;

export function isAddress(text: string): boolean {
  return /^(?:0x)?[0-9a-f]{40}$/i.test(text);
}

export function isChainId(text: string): boolean {
  return CHAIN.test(text);
}

/**
 * Finds a CSV column or JSON key. Searches `names` for each of `fields` in turn, ignoring case and punctuation. Returns
 * the first match's index in `names`.
 */
export function findField(fields: readonly string[], names: readonly string[]): number | undefined {
  const plain = names.map((name) => name.toLowerCase().replace(/[^a-z0-9]/g, ''));
  return fields.map((field) => plain.indexOf(field)).find((place) => place >= 0);
}

/**
 * Collects one chain's contract addresses from one token list. Errors never quote the input, in case the user passed a
 * file of secrets by mistake.
 */
export class ListEntries {
  private readonly contracts = new Set<Hex>();
  private hasOtherChains = false;

  /** @param source the token list's name in error messages */
  constructor(
    private readonly source: string,
    private readonly chainId: number,
  ) {}

  /**
   * Adds a contract, unless it belongs to another chain. `place` is the entry's position (such as "line 3") for error
   * messages.
   */
  add(place: string, address: string, chain?: string): void {
    // If the chain is not a number, an Ethereum address might be meant for this chain. Any other address belongs to a
    // non-EVM chain, and is skipped.
    if (chain !== undefined && !isChainId(chain) && isAddress(address)) {
      throw this.refusal('its chain is not a number. Use the chain id, such as 1 for mainnet.', place);
    }
    if (chain !== undefined && !this.enterChain(chain)) {
      return;
    }
    const contract = this.parse(place, address);
    if (!PLACEHOLDER.test(contract)) {
      this.contracts.add(contract);
    }
    if (this.contracts.size > MAX_CONTRACTS) {
      throw this.refusal(
        `exceeds the limit of ${MAX_CONTRACTS} contracts. Choose a shorter list that many others use.`,
        place,
      );
    }
  }

  /** Notes that the list has entries of a chain, and returns whether they are to be added. */
  enterChain(chain: string): boolean {
    const id = CHAIN.exec(chain);
    const isThisChain = id !== null && Number(id[1] ?? id[2]) === this.chainId;
    this.hasOtherChains ||= !isThisChain;
    return isThisChain;
  }

  private parse(place: string, address: string): Hex {
    if (!isAddress(address)) {
      throw this.refusal('has no address of 0x and 40 hex digits. Correct or remove it.', place);
    }
    try {
      return parseAddress(address);
    } catch {
      throw this.refusal('the checksum (EIP-55) does not match; check for a typo.', place);
    }
  }

  /** Returns the collected addresses; throws if there are none. */
  addresses(): Hex[] {
    if (this.contracts.size === 0 && !(this.hasOtherChains && this.chainId === UNKNOWN_CHAIN)) {
      throw this.refusal(
        this.hasOtherChains
          ? `has no contract on chain ${this.chainId}. Check the chain id, or use this chain's list.`
          : "lists no contract. To run without a list, use 'none'.",
      );
    }
    return [...this.contracts];
  }

  refusal(why: string, place?: string): MorphogenError {
    return new MorphogenError('REQUEST_INVALID', `${this.source}${place === undefined ? '' : `, ${place}`}: ${why}`);
  }
}
