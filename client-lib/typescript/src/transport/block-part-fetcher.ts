import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { keccak_256 } from '@noble/hashes/sha3.js';
import { bytesToHex, concatBytes, hexToBytes } from '@noble/hashes/utils.js';
import { misbehaves } from '../failure.js';
import { BlockPartSchema } from '../generated/morphogen/v1/block_archive_pb.js';
import {
  BlockHeadersSchema,
  GetAccessListRequestSchema,
  GetBlockRequestSchema,
  GetChangeListRequestSchema,
  GetHeadersRequestSchema,
  PackedAccessListSchema,
} from '../generated/morphogen/v1/cluster_view_pb.js';
import type { Hex } from '../hex.js';
import type { Block } from '../read/account.js';
import { type BlockHeader, readHeader } from '../view/block-header.js';
import { BLOCKS_AT_ONCE, DownloadTurns } from './download-turns.js';
import type { Party } from './party.js';

const SERVICE = 'morphogen.v1.ClusterViewService';
const DEADLINE_MILLIS = 3_000;
const BLOCK_DEADLINE_MILLIS = 10_000;
/** A block with much gas gets longer: enough for nothing but logs, at 0.5 MB/s. */
const GAS_PER_MILLI = 4000;
const MAX_BLOCK_DEADLINE_MILLIS = 60_000;
const MAX_HEADERS = 100;
/** Twice what a block of 200 million gas can list. */
const MAX_LIST_BYTES = 32 << 20;
const MAX_BLOCK_BYTES = 64 << 20;
/** For a block's header and withdrawals, which use no gas. */
const EMPTY_BLOCK_BYTES = 1 << 20;
/** No byte of a transaction or a log costs less, refunds deducted. */
const MIN_GAS_PER_BYTE = 3;

type Source = ReturnType<Party['doors']>[number];
/** Asks one source, and returns whether all is there. */
type Task = (source: Source) => Promise<boolean>;

/** Fetches headers, lists and blocks from either party, and takes only those with the right hash. */
export class BlockPartFetcher {
  /**
   * The source that was of use last, so that a silent one costs its deadline once. A party may lack blocks although it has
   * headers and lists. Each kind of connection has its own, so that a party cannot link them by steering both.
   */
  private readonly preferred: Partial<Record<string, string>> = {};

  /** Each party and each separate connection has its own, so that a party cannot link connections by delaying one. */
  private readonly downloads = new WeakMap<Source['pool'], DownloadTurns>();

  constructor(private readonly parties: readonly Party[]) {}

  /** Returns the headers of these blocks by their hashes, as far as coordinators have them. */
  async headers(blocks: readonly Block[]): Promise<Map<Hex, BlockHeader>> {
    const lacking = new Map(blocks.map(({ hash, number }) => [hash, number]));
    const found = new Map<Hex, BlockHeader>();
    await this.inTurn('parts', false, async (source) => {
      for (const asked = [...lacking.values()]; asked.length > 0;) {
        const sent = await askForHeaders(source, asked.splice(0, MAX_HEADERS));
        sent.filter(({ hash }) => lacking.delete(hash)).forEach((header) => found.set(header.hash, header));
      }
      return lacking.size === 0;
    });
    return found;
  }

  /**
   * Returns up to `count` headers before this one, newest first, as far as coordinators have them without a gap. They may
   * be for the search of an old transaction, so they come over connections of their own.
   */
  async ancestors(child: BlockHeader, count: number): Promise<BlockHeader[]> {
    const found: BlockHeader[] = [];
    const first = Math.max(0, child.number - count);
    let oldest = child;
    await this.inTurn('parts', true, async (source) => {
      // A source that gives them one by one would otherwise be asked thousands of times.
      for (let from = oldest.number; oldest.number === from && from > first;) {
        from = Math.max(first, from - MAX_HEADERS);
        const numbers = Array.from({ length: oldest.number - from }, (_, i) => from + i);
        const sent = new Map((await askForHeaders(source, numbers)).map((header) => [header.hash, header]));
        while (oldest.number > from && sent.has(oldest.parentHash)) {
          oldest = sent.get(oldest.parentHash)!;
          found.push(oldest);
        }
      }
      return oldest.number <= first;
    });
    return found;
  }

  /** Returns the RLP of a block's access list, if a coordinator sends one with this digest. */
  accessList(block: Hex, digest: Hex): Promise<Uint8Array | undefined> {
    const blockHash = hexToBytes(block.slice(2));
    const request = toBinary(GetAccessListRequestSchema, create(GetAccessListRequestSchema, { blockHash }));
    const read = (message: Uint8Array): Uint8Array => fromBinary(PackedAccessListSchema, message).gzip;
    return this.list(digest, ({ pool, url }) =>
      pool.ask(url, `${SERVICE}/GetAccessList`, request, DEADLINE_MILLIS, read),
    );
  }

  /** Returns the RLP of a block's change list, if a coordinator sends one with this digest. */
  changeList(block: Hex, digest: Hex): Promise<Uint8Array | undefined> {
    const blockHash = hexToBytes(block.slice(2));
    const request = toBinary(GetChangeListRequestSchema, create(GetChangeListRequestSchema, { blockHash }));
    return this.list(digest, (source) => joined(source, 'GetChangeList', request, DEADLINE_MILLIS, MAX_LIST_BYTES));
  }

  /**
   * Hands blocks with their receipts to a verifier, from one coordinator after another until it accepts them.
   *
   * @param isApart whether to use connections of their own, which no watch of a view ties to this client
   */
  async blocks(
    headers: readonly BlockHeader[],
    accepts: (header: BlockHeader, rlp: Uint8Array) => boolean,
    isApart = false,
  ): Promise<void> {
    const lacking = new Set(headers);
    const fetch: Task = async (source) => {
      const unasked = [...lacking];
      const turns = this.downloads.get(source.pool) ?? new DownloadTurns();
      this.downloads.set(source.pool, turns);
      const ask = (header: BlockHeader): Promise<Uint8Array | undefined> =>
        turns.run(header.number, () => askForBlock(source, header));
      const work = async (): Promise<void> => {
        for (let header = unasked.shift(); header !== undefined; header = unasked.shift()) {
          const rlp = await ask(header);
          if (rlp !== undefined && accepts(header, rlp)) {
            lacking.delete(header);
          }
        }
      };
      await Promise.allSettled(Array.from({ length: BLOCKS_AT_ONCE }, work));
      return lacking.size === 0;
    };
    await this.inTurn('blocks', isApart, fetch);
  }

  private async list(digest: Hex, fetch: (source: Source) => Promise<Uint8Array>): Promise<Uint8Array | undefined> {
    let found: Uint8Array | undefined;
    await this.inTurn('parts', false, async (source) => {
      const list = await fetch(source).then(
        (gzip) => unpacked(gzip, MAX_LIST_BYTES),
        () => undefined,
      );
      found = list !== undefined && `0x${bytesToHex(keccak_256(list))}` === digest ? list : undefined;
      return found !== undefined;
    });
    return found;
  }

  /** Asks one source after another, until all is there. */
  private async inTurn(kind: 'parts' | 'blocks', isApart: boolean, task: Task): Promise<void> {
    const key = `${kind} ${isApart}`;
    const isComplete = isApart ? apart(task) : task;
    this.parties.filter(({ isCutOff }) => isCutOff).forEach((party) => party.refresh());
    const doors = (): Source[] => this.parties.flatMap((party) => party.doors(isApart));
    if (doors().length === 0) {
      // The outage may be long over, if nothing has asked for a view since.
      await Promise.allSettled(this.parties.map((party) => party.view()));
    }
    // A party names the coordinator first that has just sent its view.
    const url =
      this.preferred[key] ?? this.parties[Math.floor(Math.random() * this.parties.length)].doors(isApart)[0]?.url;
    const sources = doors();
    const first = Math.max(
      0,
      sources.findIndex((source) => source.url === url),
    );
    for (let i = 0; i < sources.length; i++) {
      const source = sources[(first + i) % sources.length];
      if (doors().some((one) => one.url === source.url) && (await isComplete(source))) {
        this.preferred[key] = source.url;
        return;
      }
    }
  }
}

function apart(task: Task): Task {
  return ({ pool, url }) => pool.apart((own) => task({ pool: own, url }));
}

async function askForHeaders({ pool, url }: Source, numbers: readonly number[]): Promise<BlockHeader[]> {
  const blockNumbers = numbers.map(BigInt);
  const request = toBinary(GetHeadersRequestSchema, create(GetHeadersRequestSchema, { blockNumbers }));
  const read = (message: Uint8Array): Uint8Array[] =>
    fromBinary(BlockHeadersSchema, message).headers.slice(0, 2 * MAX_HEADERS);
  const sent = await pool.ask(url, `${SERVICE}/GetHeaders`, request, DEADLINE_MILLIS, read).catch(() => []);
  return sent.flatMap((rlp) => readHeader(`0x${bytesToHex(rlp)}`) ?? []);
}

/** Fails if the source does not answer. */
async function askForBlock(source: Source, { number, hash, fields }: BlockHeader): Promise<Uint8Array | undefined> {
  const name = { blockNumber: BigInt(number), blockHash: hexToBytes(hash.slice(2)) };
  const request = toBinary(GetBlockRequestSchema, create(GetBlockRequestSchema, name));
  const maxBytes = EMPTY_BLOCK_BYTES + Math.min(Number(fields.gasUsed) / MIN_GAS_PER_BYTE, MAX_BLOCK_BYTES);
  const forGas = Math.min(Math.floor(Number(fields.gasUsed) / GAS_PER_MILLI), MAX_BLOCK_DEADLINE_MILLIS);
  const millis = Math.max(BLOCK_DEADLINE_MILLIS, forGas);
  return unpacked(await joined(source, 'GetBlock', request, millis, maxBytes), maxBytes);
}

/** Returns the data of a stream's parts. */
function joined(
  { pool, url }: Source,
  method: string,
  request: Uint8Array,
  millis: number,
  maxBytes: number,
): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let length = 0;
  const take = (message: Uint8Array): undefined => {
    parts.push(fromBinary(BlockPartSchema, message).data);
    // Each part counts as a kilobyte at least, so that their number is bounded too.
    length += Math.max(message.length, 1024);
    if (length > maxBytes) {
      throw misbehaves(pool.door.party, 'it sends more than a block can have');
    }
  };
  return pool.ask(url, `${SERVICE}/${method}`, request, millis, take, () => concatBytes(...parts));
}

/** Returns nothing if the bytes are no gzip, or hold too much. */
async function unpacked(gzip: Uint8Array, maxBytes: number): Promise<Uint8Array | undefined> {
  const reader = new Blob([gzip.slice()]).stream().pipeThrough<Uint8Array>(new DecompressionStream('gzip')).getReader();
  const pieces: Uint8Array[] = [];
  try {
    for (let length = 0; length <= maxBytes;) {
      const { value } = await reader.read();
      if (value === undefined) {
        return concatBytes(...pieces);
      }
      pieces.push(value);
      length += value.length;
    }
    await reader.cancel();
  } catch {
    // Another coordinator is asked.
  }
  return undefined;
}
