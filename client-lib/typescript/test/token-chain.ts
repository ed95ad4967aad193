// Tokens, proxies and a balance checker in a few instructions each, and a wallet that reads them in waves.
import type { Hex } from '../src/hex.js';
import { keccak } from '../src/trie/keccak.js';
import { readHeader } from '../src/view/block-header.js';
import type { CallBlock } from '../src/wallet/evm/environment.js';
import type { CallState } from '../src/wallet/evm/evm.js';
import { type Found, LAST_WAVE, type Leaf, WARM_UP_OF } from '../src/wallet/evm/leaves.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { accountOf, isCode, slotOf } from '../src/wallet/state/leaf.js';
import { headerOf } from './party/state.js';

export const addressOf = (name: string): Hex => `0x${keccak(Buffer.from(name).toString('hex')).slice(-40)}`;
export const wordOf = (address: Hex): Hex => word(BigInt(address));

export const RETURN_WORD = '5f5260205ff3';
/** Returns the slot that its first argument names, which is so a holder's balance. */
export const TOKEN = `60043554${RETURN_WORD}`;
/** Delegates to the address on the stack. */
export const DELEGATE = '365f5f37' + '5f5f365f845af450' + '3d5f5f3e3d5ff3';
export const POINTER = word(0x360894n);
export const PROXY = `6236089454${DELEGATE}`;

export const HOLDER = addressOf('holder');
export const CHECKER = addressOf('checker');
/**
 * Takes a holder and tokens, and returns the sum of the balances. Each call gets 100,000 gas. It skips a token that has no
 * code or fails, and reverts unless any other returns 32 bytes.
 */
export const CHECKER_CODE = [
  '6370a0823160e01b5f52' + '5f35600452' + '5f6020', // 0x00: the input of balanceOf; the sum and the place
  '5b36811015605257', // 0x12: to the end, if that was the last
  '80353b15604a57', // 0x1a: has it code?
  '6020604060245f8435620186a0fa15604a57', // 0x21: the call
  '3d602014603e575f5ffd00', // 0x33: the length
  '5b60405182019150' + '5b5b5b5b', // 0x3e: add
  '5b602001601256' + '00', // 0x4a: the next
  `5b50${RETURN_WORD}`, // 0x52
].join('');

export function blockOf(number: number): CallBlock {
  return {
    header: readHeader(`0x${headerOf('00'.repeat(32), '00'.repeat(32), number, 1_800_000_000)}`)!,
    ancestors: [],
  };
}

export function checkOf(tokens: readonly Hex[], holder = HOLDER): [{ to: Hex; data: Hex }] {
  return [{ to: CHECKER, data: `0x${[holder, ...tokens].map((one) => wordOf(one).slice(2)).join('')}` }];
}

export class TokenChain {
  private readonly contracts = new Map<Hex, { code: Hex; codeHash: Hex; slots: Readonly<Record<Hex, Hex>> }>();

  constructor() {
    this.put(CHECKER, CHECKER_CODE);
  }

  put(address: Hex, code: string, slots: Readonly<Record<Hex, Hex>> = {}): Hex {
    this.contracts.set(address, { code: `0x${code}`, codeHash: `0x${keccak(code)}`, slots });
    return address;
  }

  /** Each has code of its own, and the holder has 1 of each. Every fourth stands behind a proxy. */
  tokens(count: number): Hex[] {
    return Array.from({ length: count }, (_, i) => {
      const [code, balance] = [TOKEN + i.toString(16).padStart(4, '0'), { [wordOf(HOLDER)]: word(1n) }];
      const behind = (): Hex => wordOf(this.put(addressOf(`implementation ${i}`), code));
      const token = addressOf(`token ${i}`);
      return i % 4 === 3 ? this.put(token, PROXY, { ...balance, [POINTER]: behind() }) : this.put(token, code, balance);
    });
  }

  readonly read = async (leaves: readonly Leaf[]): Promise<Found> =>
    Object.fromEntries(leaves.map((leaf) => [leaf, this.valueOf(leaf)]));

  /** Returns listed contracts' accounts with their warm-ups. */
  async listed(warmUps: Readonly<Record<Hex, Leaf[]>>): Promise<Found> {
    const found: Record<Leaf, Found[Leaf]> = {};
    for (const [contract, leaves] of Object.entries(warmUps)) {
      found[contract] = this.valueOf(contract);
      found[WARM_UP_OF + contract] = await this.read(leaves.filter((leaf) => !isCode(leaf)));
    }
    return found;
  }

  codeHashOf(leaf: Leaf): Hex | undefined {
    return this.contracts.get(accountOf(leaf))?.codeHash;
  }

  private valueOf(leaf: Leaf): Found[Leaf] {
    const [contract, slot] = [this.contracts.get(accountOf(leaf)), slotOf(leaf)];
    if (isCode(leaf) || slot !== undefined) {
      return slot === undefined ? (contract?.code ?? '0x') : (contract?.slots[slot] ?? word(0n));
    }
    return contract ? { nonce: '0x1', balance: '0x0', storageHash: word(2n), codeHash: contract.codeHash } : null;
  }
}

/** Stands for the time of the last wave of any wallet. */
let allWaves = 0n;

/** Gives the places of waves to lacks in their order, until the needed ones are known. */
export class Wallet implements CallState {
  readonly asked: { lacks: readonly Leaf[]; needed: number }[] = [];
  waves = 0;
  lastRead: readonly Leaf[] = [];
  private readonly known: Set<string>;

  constructor(
    private readonly chain: TokenChain,
    private readonly shape: { accounts: number; slots: number; codes: number },
    readonly first: Found = {},
  ) {
    this.known = new Set(Object.keys(first));
  }

  async read(lacks: readonly Leaf[], needed: number): Promise<Found> {
    this.asked.push({ lacks, needed });
    while (!lacks.slice(0, needed).every((leaf) => this.has(leaf))) {
      this.wave(lacks);
    }
    return { ...(await this.chain.read(lacks.filter((leaf) => this.has(leaf)))), [LAST_WAVE]: word(allWaves) };
  }

  done(read: readonly Leaf[]): void {
    this.lastRead = read;
  }

  private has(leaf: Leaf): boolean {
    return this.known.has(accountOf(leaf)) && this.known.has(this.keyOf(leaf));
  }

  private keyOf(leaf: Leaf): string {
    return isCode(leaf) ? (this.chain.codeHashOf(leaf) ?? accountOf(leaf)) : leaf;
  }

  private wave(lacks: readonly Leaf[]): void {
    const free = { ...this.shape };
    const place = (key: string, kind: keyof typeof free): boolean =>
      this.known.has(key) || (free[kind]-- > 0 && this.known.add(key).has(key));
    for (const leaf of lacks) {
      if (place(accountOf(leaf), 'accounts')) {
        place(this.keyOf(leaf), isCode(leaf) ? 'codes' : 'slots');
      }
    }
    this.waves++;
    allWaves++;
  }
}
