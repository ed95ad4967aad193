import { hexToBytes } from '@ethereumjs/util';
import { type Account, type Block, type BlockHeader, type Hex, MorphogenError, type Wave } from '../../src/index.js';
import { invalidProof } from '../../src/trie/verifier.js';
import { contradicted } from '../../src/view/headers.js';
import { hashOfBytes } from '../../src/wallet/blocks/rlp-shape.js';
import type { Parties } from '../../src/wallet/head/parties.js';
import { word } from '../../src/wallet/rpc/parameters.js';
import { andAncestors, type StoryBlock, type StoryChain } from './chain.js';

const WINDOW = 64;

/** Returns what was last written to a part of an account. */
function written(block: StoryBlock, address: Hex, part: (writes: any) => any): any {
  return andAncestors(block)
    .map(({ plan }) => part(plan.writes?.[address] ?? {}))
    .find((value) => value !== undefined);
}

const codeOf = (block: StoryBlock, address: Hex): Hex => written(block, address, ({ code }) => code) ?? '0x';

/** Two parties that behave as a story says, and note what they see. */
export class StoryParties implements Parties {
  /** Each wave's shape and block. */
  waves: string[] = [];
  readonly replicas: number[] = [];
  /** The blocks whose access lists were fetched. */
  lists: string[] = [];
  behaviour: any = {};
  /** What happens during each wave. */
  events: any = {};

  constructor(
    private readonly chain: StoryChain,
    private readonly wallTime: () => number,
    private readonly play: (step: unknown) => Promise<void>,
  ) {}

  /** Both claim to be up to date. */
  async window() {
    const { away, head, window } = this.behaviour;
    if (away) {
      throw new MorphogenError('UNAVAILABLE', 'Away.');
    }
    const { byLabel, tip } = this.chain;
    const listed: StoryBlock[] =
      window?.map((label: string) => byLabel.get(label)) ??
      andAncestors(byLabel.get(head) ?? tip)
        .slice(0, WINDOW)
        .reverse();
    return { blocks: listed.map((block) => this.stated(block)), headSince: this.wallTime() / 1000 };
  }

  async headers(blocks: readonly Block[]) {
    return (this.withholds('headers') ? [] : blocks).map(({ hash, number, stateRoot }) => {
      const { header } = this.chain.byHash.get(hash)!;
      if (header.stateRoot !== stateRoot) {
        throw contradicted(number);
      }
      return header;
    });
  }

  async parentOf({ parentHash }: BlockHeader) {
    const isWithheld = this.withholds('headers') || this.withholds('ancestors');
    return isWithheld ? undefined : this.chain.byHash.get(parentHash)?.header;
  }

  async accessList({ hash }: BlockHeader) {
    const { label, accessList } = this.chain.byHash.get(hash)!;
    this.lists.push(label);
    return this.withholds('lists') ? undefined : accessList;
  }

  async wave({ hash }: Block, { shape, leaves, codes = [], replica = 0 }: Wave) {
    const block = this.chain.byHash.get(hash)!;
    const { steps = [], refusal, wrongSeal, unproven } = this.events.each ?? this.events[this.waves.length] ?? {};
    this.waves.push(`${shape.accounts},${shape.slots},${shape.codes} at ${block.label}`);
    this.replicas.push(replica);
    for (const step of steps) {
      await this.play(step);
    }
    if (refusal) {
      throw new MorphogenError(refusal, 'Refused.');
    }
    const proven = wrongSeal || unproven ? [] : leaves;
    const accounts = new Map(proven.map(({ address, slots }) => [address, this.account(block, address, slots)]));
    const found = codes.filter((address) => accounts.has(address)).map((address) => codeOf(block, address));
    return {
      block: this.stated(block),
      isIntact: !wrongSeal,
      accounts,
      codes: new Map(found.map((code) => [hashOfBytes(hexToBytes(code)), code])),
      failures: new Map((unproven ? leaves : []).map(({ address }) => [address, invalidProof()])),
    };
  }

  private withholds(what: string): boolean {
    return this.behaviour.withhold?.includes(what) ?? false;
  }

  private stated(block: StoryBlock): Block {
    const { stateRoot } = (this.chain.byLabel.get(this.behaviour.stateRoots?.[block.label]) ?? block).header;
    return { number: block.header.number, hash: block.header.hash, stateRoot };
  }

  private account(block: StoryBlock, address: Hex, slots: readonly (Hex | bigint)[] = []): Account {
    const valueOf = (slot: Hex | bigint) => written(block, address, (writes) => writes.slots?.[`${BigInt(slot)}`]);
    return {
      address,
      nonce: written(block, address, ({ nonce }) => nonce) ?? 0,
      balance: BigInt(written(block, address, ({ balance }) => balance) ?? 0),
      storageHash: word(7n),
      codeHash: hashOfBytes(hexToBytes(codeOf(block, address))),
      accountProof: [],
      storageProof: slots.map((slot) => ({ key: word(BigInt(slot)), value: BigInt(valueOf(slot) ?? 0), proof: [] })),
      block: this.stated(block),
      root: 'both parties',
    };
  }
}
