// Serves a story's codes page by page, to the client's own pool.
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import type { Hex } from '../../src/hex.js';
import type { Found } from '../../src/pir/key-batch.js';
import { type Joined, PAGE_BYTES, PagePool } from '../../src/read/page-pool.js';
import type { Wave } from '../../src/read/wave.js';
import { keccak } from '../../src/trie/keccak.js';

const MAX_PAGES = 33;

interface Faults {
  readonly misfitPage?: number;
  readonly forgedPage?: number;
}

export function fetchCodes({ shape, hasCode, unfinished }: Wave, wanted: readonly Hex[], faults: Faults): Joined {
  const codes = new Map(
    wanted.filter((code) => code !== '0x').map((code) => [keccak(code.slice(2)), hexToBytes(code.slice(2))]),
  );
  const lacking = [...codes.keys()].filter((hash) => !hasCode?.(`0x${hash}`)).slice(0, shape.codes);
  const pool = new PagePool(lacking, shape.codes, MAX_PAGES, unfinished);
  return pool.join(pool.keys().map((key) => find(codes.get(bytesToHex(key.subarray(0, 32))), key.at(-1)!, faults)));
}

function find(code: Uint8Array | undefined, page: number, { misfitPage, forgedPage }: Faults): Found {
  const content = code?.slice(page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
  const isMisfit = page === misfitPage;
  if (isMisfit || !content?.length) {
    return { isIntact: true, isMisfit, contents: [] };
  }
  content[0] ^= Number(page === forgedPage);
  return { isIntact: true, isMisfit, contents: [content] };
}
