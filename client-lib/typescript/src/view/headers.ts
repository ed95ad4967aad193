import { MorphogenError } from '../failure.js';
import type { Hex } from '../hex.js';
import { Recent } from '../recent.js';
import type { BlockInfo } from './view.js';

/** A block whose header the application has checked. */
export interface KnownBlock {
  readonly hash: Hex;
  readonly stateRoot: Hex;
  /** Without it, only the block's header can tell that the parties state the right number. */
  readonly number?: number | undefined;
}

/** Anything that answers requests as EIP-1193 says: a wallet, a light client, or what `provider` returns. */
export interface Requests {
  request(args: { method: string; params?: any }): Promise<any>;
}

/** The events of EIP-1193. */
export interface Events {
  on(event: string, listener: (...args: any[]) => void): unknown;
  removeListener(event: string, listener: (...args: any[]) => void): unknown;
}

/**
 * Tells the state roots with which proofs must begin: one block that is known, or a light client such as Helios, or a
 * function that returns the state root in a block's header, or nothing unless its chain has that very hash. The
 * application must trust it. It sees only which blocks are looked up, which is no secret.
 */
export type Headers =
  KnownBlock | Requests | ((number: number, hash: Hex) => Promise<Hex | undefined> | Hex | undefined);

/**
 * The provider's light client has a second function under this key, for the choice of the newest block. Its answers
 * expire, so they are not remembered.
 */
export const IF_CURRENT = Symbol('ifCurrent');

const PATIENCE_MILLIS = 30_000;
/** A light client is a block or two behind the parties. */
const MOST_LAG = 8;
const REMEMBERED = 1024;

/** Asks the application's source of headers, if there is one. What it says depends on blocks alone, not on lookups. */
export class Vouching {
  private readonly vouched = new Recent<string, true>(REMEMBERED);

  constructor(readonly source: Headers | undefined) {}

  /** Whose word a state root is. */
  get root(): 'header' | 'both parties' {
    return this.source === undefined ? 'both parties' : 'header';
  }

  /** Notes a block that the source has vouched for in another way. */
  accept({ number, hash, stateRoot }: { number: number; hash: Hex; stateRoot: Hex }): void {
    this.vouched.set(`${number} ${hash.slice(2)} ${stateRoot.slice(2)}`, true);
  }

  /** Fails unless a block's header has the state root that both parties state. */
  async require(block: BlockInfo): Promise<void> {
    await this.find([block]);
  }

  /** Returns the newest of these blocks, which are oldest first, that the source has too. */
  newestOf(blocks: readonly BlockInfo[]): Promise<BlockInfo> {
    const ifCurrent = (this.source as { [IF_CURRENT]?: Headers } | undefined)?.[IF_CURRENT];
    return (ifCurrent === undefined ? this : new Vouching(ifCurrent)).find(blocks);
  }

  /** Returns the number of the source's newest block; 0 if it cannot tell. */
  async newestNumber(): Promise<number> {
    return (await unlessSilent(this.block('latest')))?.number ?? 0;
  }

  private async find(blocks: readonly BlockInfo[]): Promise<BlockInfo> {
    const found = await unlessSilent(this.search(blocks));
    if (found === undefined) {
      const { number } = blocks[blocks.length - 1];
      throw new MorphogenError(
        'UNAVAILABLE',
        `The source of headers does not have block ${number}, or does not answer.`,
      );
    }
    return found;
  }

  /** Returns the number of the source's block with a tag or a number, and its hash; nothing if it cannot tell. */
  async block(name: string): Promise<{ readonly number: number; readonly hash: Hex } | undefined> {
    const { source } = this;
    if (typeof source !== 'object' || !('request' in source)) {
      return undefined;
    }
    try {
      const { number, hash } = await source.request({ method: 'eth_getBlockByNumber', params: [name, false] });
      const isIt = Number.isSafeInteger(Number(number)) && (!name.startsWith('0x') || Number(name) === Number(number));
      return isIt ? { number: Number(number), hash: hash.toLowerCase() } : undefined;
    } catch {
      return undefined;
    }
  }

  private async search(blocks: readonly BlockInfo[]): Promise<BlockInfo | undefined> {
    let next: BlockInfo | undefined;
    for (const block of blocks.slice(-MOST_LAG).reverse()) {
      if (await this.has(block)) {
        const other = next && (await this.block(`0x${next.number.toString(16)}`));
        if (next && other && other.hash !== `0x${next.hash}`) {
          throw new MorphogenError(
            'PARTIES_DISAGREE',
            `Both parties have a different block ${next.number} than the source of headers. This is normal after a reorg.`,
          );
        }
        return block;
      }
      next = block;
    }
    return undefined;
  }

  private async has({ number, hash, stateRoot }: BlockInfo): Promise<boolean> {
    const key = `${number} ${hash} ${stateRoot}`;
    if (this.source === undefined || this.vouched.get(key)) {
      return true;
    }
    const inHeader = await stateRootOf(this.source, number, `0x${hash}`).catch(() => undefined);
    if (inHeader === undefined) {
      return false;
    }
    if (inHeader.toLowerCase() !== `0x${stateRoot}`) {
      throw contradicted(number);
    }
    // A node also knows blocks that a reorg has replaced.
    if (((await this.block(`0x${number.toString(16)}`))?.hash ?? `0x${hash}`) !== `0x${hash}`) {
      return false;
    }
    this.vouched.set(key, true);
    return true;
  }
}

/** Returns the source's answer, or nothing if that takes too long. */
function unlessSilent<T>(answer: Promise<T>): Promise<T | undefined> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const silence = new Promise<undefined>((resolve) => (timer = setTimeout(() => resolve(undefined), PATIENCE_MILLIS)));
  return Promise.race([answer, silence]).finally(() => clearTimeout(timer));
}

/** Returns the failure of parties whose block does not have their number or state root. */
export function contradicted(number: number): MorphogenError {
  return new MorphogenError(
    'PARTY_MISBEHAVES',
    `Both parties report a different state root or number for block ${number} than its header.`,
  );
}

/** Returns the state root that a source has for a block; nothing if it lacks the block. */
export async function stateRootOf(headers: Headers, number: number, hash: Hex): Promise<string | undefined> {
  if (typeof headers === 'function') {
    return headers(number, hash);
  }
  if ('request' in headers) {
    const header = await headers.request({ method: 'eth_getBlockByHash', params: [hash, false] });
    // No state root fits a block with another number.
    return Number(header?.number ?? number) === number ? header?.stateRoot : '';
  }
  const stateRoot = (headers.number ?? number) === number ? headers.stateRoot : '';
  return headers.hash.toLowerCase() === hash ? stateRoot : undefined;
}
