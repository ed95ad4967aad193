// Codes of the lengths at which a wave's pool of pages runs out, and a contract that gives the snapshot nine levels.
import { createHash } from 'node:crypto';
import { keccak256 } from 'viem';
import { addressOf, word } from './world.mjs';

export const CODE_LENGTHS = [1, 2028, 26_364, 26_365, 52_728, 52_729, 65_536];
export const DEEP = addressOf('deep storage');
/** The hashes of these slots share six nibbles. They were found by hashing all numbers in order. */
export const DEEP_SLOTS = [
  2012308, 2232725, 25709038, 25716502, 36172437, 54407377, 60051783, 86035846, 104864080, 106623337, 126832097,
  132785774, 140349939, 145943958, 166404881, 167163895, 169909926, 176483806, 195890667, 203986204, 233056578,
  245835640, 246379080, 246631156, 248703476, 249237896, 250477230, 250935347, 251343883, 253404643, 253901938,
  255660923, 267971442, 284957925, 291422459, 296055323, 303848559, 311126618, 316092095, 318467090, 335969837,
  339412074, 342191573, 343219631, 344496134, 345334879, 358558219, 359989380, 366986513, 370151069,
].map((slot) => word(slot));
/** Its hash shares just five of them, so that their branch has a prefix of six. */
const NEIGHBOUR = word(1481150);

/** @param {number} length */
export const withCodeOf = (length) => addressOf(`code of ${length} bytes`);

/** @param {number} length */
const codeOf = (length) => `0x${createHash('shake256', { outputLength: length }).update(`${length}`).digest('hex')}`;

export function extremeAllocation() {
  const contract = { balance: '0x0', nonce: '0x1', code: '0x00' };
  const storage = Object.fromEntries([NEIGHBOUR, ...DEEP_SLOTS].map((slot) => [slot, keccak256(slot)]));
  return {
    [DEEP]: { ...contract, storage },
    ...Object.fromEntries(CODE_LENGTHS.map((length) => [withCodeOf(length), { ...contract, code: codeOf(length) }])),
  };
}
