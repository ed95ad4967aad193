import { hexToBytes, KECCAK256_RLP_S } from '@ethereumjs/util';
import { MorphogenError } from '../../src/failure.js';
import type { Hex } from '../../src/hex.js';
import type { Account, Block } from '../../src/read/account.js';
import type { PlainReader } from '../../src/read/plain-reader.js';
import type { Wave } from '../../src/read/wave.js';
import { invalidProof } from '../../src/trie/verifier.js';
import type { BlockHeader } from '../../src/view/block-header.js';
import { contradicted } from '../../src/view/headers.js';
import { hashOfBytes } from '../../src/wallet/blocks/rlp-shape.js';
import type { StatedFork } from '../../src/view/stated-chain.js';
import type { Parties } from '../../src/wallet/head/parties.js';
import { word } from '../../src/wallet/rpc/parameters.js';
import { andAncestors, asSent, type StoryBlock, type StoryChain, written } from './chain.js';
import { fetchCodes } from './pages.js';

const WINDOW = 64;

const codeOf = (block: StoryBlock, address: Hex): Hex => written(block, address, ({ code }) => code) ?? '0x';

/** Two parties that behave as a story says, and note what they see. */
export class StoryParties implements Parties {
  /** Every request that they have received, with its time. */
  readonly transcript: string[] = [];
  /** Each wave's shape and block. */
  waves: string[] = [];
  /** When each wave came. */
  times: number[] = [];
  /** Ends each wave that hangs. */
  readonly hanging: (() => void)[] = [];
  inFlight = 0;
  readonly replicas: number[] = [];
  /** The blocks whose lists were fetched. */
  lists: string[] = [];
  /** The blocks of each request for blocks, and the headers of each request for more than one ancestor. */
  fetched: string[] = [];
  /** What was read in the clear. */
  clear: string[] = [];
  /** Whether they serve blocks and change lists. */
  serve = false;
  behaviour: any = {};
  fork: StatedFork | undefined;
  /** What happens during each wave, and during plain reads. */
  events: any = {};

  constructor(
    private readonly blocks: StoryChain,
    private readonly wallTime: () => number,
    private readonly play: (step: unknown) => Promise<void>,
  ) {}

  /** Both claim to be up to date. */
  async window() {
    const { away, head, window } = this.behaviour;
    if (away) {
      throw new MorphogenError('UNAVAILABLE', 'Away.');
    }
    const { byLabel, tip } = this.blocks;
    const listed: StoryBlock[] =
      window?.map((label: string) => byLabel.get(label)) ??
      andAncestors(byLabel.get(head) ?? tip)
        .slice(0, WINDOW)
        .reverse();
    return { blocks: listed.map((block) => this.stated(block)), headSince: this.wallTime() / 1000 };
  }

  async headers(blocks: readonly Block[]) {
    this.receive('headers', ...blocks);
    return (this.withholds('headers') ? [] : blocks).map(({ hash, number, stateRoot }) => {
      const { header } = this.blocks.byHash.get(hash)!;
      if (header.stateRoot !== stateRoot) {
        throw contradicted(number);
      }
      return header;
    });
  }

  async ancestors({ hash }: BlockHeader, count: number) {
    this.receive(`${count} ancestors`, { hash });
    if (count > 1) {
      this.fetched.push(`${count} headers`);
    }
    const given = this.withholds('headers') || this.withholds('ancestors') ? 0 : count;
    return andAncestors(this.blocks.byHash.get(hash)!)
      .slice(1, 1 + given)
      .map(({ header }) => header);
  }

  headNumbers() {
    const { byLabel, tip } = this.blocks;
    const { head, ahead } = this.behaviour;
    return [0, 1].map((party) => (party === ahead ? tip : (byLabel.get(head) ?? tip)).header.number);
  }

  unreachable() {
    return this.behaviour.unreachable ?? [];
  }

  withoutNode() {
    return this.behaviour.withoutNode ?? [];
  }

  chainIds() {
    return (this.behaviour.chainIds ?? [1, 1]).map((id: number | null) => id ?? undefined);
  }

  chain() {
    const { finalized } = this.behaviour;
    return { safe: finalized, finalized, servesBlocks: this.serve, fork: this.fork };
  }

  async fetchBlocks(headers: readonly BlockHeader[], accepts: Parameters<Parties['fetchBlocks']>[1], isApart: boolean) {
    const numbers = headers.map(({ number }) => number);
    this.receive('blocks', ...headers);
    if (numbers.length > 0) {
      this.fetched.push(
        `${numbers.length} of ${Math.min(...numbers)} to ${Math.max(...numbers)}${isApart ? ' apart' : ''}`,
      );
    }
    for (const header of headers) {
      const block = this.blocks.byHash.get(header.hash)!;
      const sent = asSent(block);
      const isSpoiled = this.behaviour.spoil?.includes(block.label);
      sent[sent.length - 1] ^= isSpoiled ? 1 : 0;
      accepts(header, isSpoiled && !block.plan.body ? new Uint8Array(1) : sent);
    }
  }

  changeListDigests({ hash }: Block) {
    const digests: any = { right: hashOfBytes(this.blocks.changeList(this.blocks.byHash.get(hash)!)), wrong: word(0n) };
    return [0, 1].map((party) => digests[this.behaviour.digests?.[party] ?? (this.serve ? 'right' : 'none')]);
  }

  async changeList({ hash }: Block) {
    const block = this.blocks.byHash.get(hash)!;
    this.receive('change list', { hash });
    this.lists.push(block.label);
    return this.withholds('lists') ? undefined : this.blocks.changeList(block);
  }

  async accessList({ hash }: BlockHeader) {
    const { label, accessList } = this.blocks.byHash.get(hash)!;
    this.receive('access list', { hash });
    this.lists.push(label);
    return this.withholds('lists') ? undefined : accessList;
  }

  async wave({ hash }: Block, wave: Wave) {
    const { shape, leaves, codes = [], replica = 0, onBranchKeysSent, isCover = false } = wave;
    const block = this.blocks.byHash.get(hash)!;
    const {
      steps = [],
      refusal,
      wrongSeal,
      unproven,
      hangs,
      ...pageFaults
    } = this.events.each ?? this.events[this.waves.length] ?? {};
    const sizes = `${shape.accounts},${shape.slots},${shape.codes}`;
    // With the folds of cover traffic, a burst's length would tell bits of an address.
    this.waves.push(`${sizes}${isCover === (sizes === '8,16,2') ? '' : ' in the wrong folds'} at ${block.label}`);
    this.replicas.push(replica);
    this.receive(`wave ${this.waves.at(-1)} to replica ${replica - this.replicas[0]}`, { hash });
    this.times.push(this.wallTime());
    for (const step of steps) {
      await this.play(step);
    }
    this.inFlight = Math.max(this.inFlight, this.hanging.length + 1);
    if (hangs === 'after its branch keys') {
      onBranchKeysSent?.();
    }
    if (hangs) {
      await new Promise<void>((end) => this.hanging.push(end));
    }
    if (refusal) {
      throw new MorphogenError(refusal, 'Refused.');
    }
    const proven = wrongSeal || unproven ? [] : leaves;
    const accounts = new Map(proven.map(({ address, slots }) => [address, this.account(block, address, slots)]));
    const withCode = codes.filter((address) => accounts.has(address));
    const joined = fetchCodes(
      wave,
      withCode.map((address) => codeOf(block, address)),
      pageFaults,
    );
    const failed = unproven
      ? leaves.map(({ address }) => address)
      : withCode.filter((address) => joined.failures.has(accounts.get(address)!.codeHash.slice(2)));
    return {
      block: this.stated(block),
      isIntact: !wrongSeal,
      accounts,
      codes: new Map<Hex, Hex>([...joined.codes].map(([codeHash, code]) => [`0x${codeHash}`, `0x${code}`])),
      failures: new Map(failed.map((address) => [address, invalidProof()])),
      unfinished: joined.unfinished,
    };
  }

  inTheClear({ hash }: Block): PlainReader {
    const block = this.blocks.byHash.get(hash)!;
    const codes = andAncestors(block).flatMap(({ plan }) => Object.values<any>(plan.writes ?? {}));
    const see = async (what: string[]) => {
      this.receive(`plain read of ${what.join(' ')}`, { hash });
      this.clear.push(`${what.length > 8 ? `${what.length} leaves` : what.join(' ')} at ${block.label}`);
      for (const step of this.events.plain?.steps ?? []) {
        await this.play(step);
      }
      if (this.withholds('plain reads')) {
        throw new MorphogenError('UNAVAILABLE', 'Withheld.');
      }
    };
    return {
      accounts: async (wanted) => {
        await see(wanted.map(({ address, slots = [] }) => [address.slice(-2), ...slots.map(BigInt)].join('/')));
        return wanted.map(({ address, slots }) => this.account(block, address, slots));
      },
      codes: async (hashes) => {
        const all = new Map<Hex, Hex>(codes.map(({ code = '0x' }) => [hashOfBytes(hexToBytes(code)), code]));
        await see(hashes.map((one) => all.get(one)!));
        return new Map(hashes.map((one) => [one, all.get(one)!]));
      },
    };
  }

  private receive(what: string, ...blocks: { hash: Hex }[]): void {
    if (blocks.length > 0) {
      const labels = blocks.map(({ hash }) => this.blocks.byHash.get(hash)!.label);
      this.transcript.push(`${this.wallTime()} ${what}: ${labels.join(' ')}`);
    }
  }

  private withholds(what: string): boolean {
    return this.behaviour.withhold?.includes(what) ?? false;
  }

  private stated(block: StoryBlock): Block {
    const { stateRoot } = (this.blocks.byLabel.get(this.behaviour.stateRoots?.[block.label]) ?? block).header;
    return { number: block.header.number, hash: block.header.hash, stateRoot };
  }

  private account(block: StoryBlock, address: Hex, slots: readonly (Hex | bigint)[] = []): Account {
    const valueOf = (slot: Hex | bigint) => written(block, address, (writes) => writes.slots?.[`${BigInt(slot)}`]);
    return {
      address,
      nonce: written(block, address, ({ nonce }) => nonce) ?? 0,
      balance: BigInt(written(block, address, ({ balance }) => balance) ?? 0),
      storageHash: block.plan.writes?.[address]?.gone ? KECCAK256_RLP_S : word(7n),
      codeHash: hashOfBytes(hexToBytes(codeOf(block, address))),
      accountProof: [],
      storageProof: slots.map((slot) => ({ key: word(BigInt(slot)), value: BigInt(valueOf(slot) ?? 0), proof: [] })),
      block: this.stated(block),
      root: 'both parties',
    };
  }
}
