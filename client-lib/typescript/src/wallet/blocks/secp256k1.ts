import { bigIntToUnpaddedBytes, bytesToHex, ecrecover, hexToBytes, setLengthLeft } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { hashOfBytes } from './rlp-shape.js';

const WORD_BYTES = 32;
const ADDRESS_BYTES = 20;

/** Derives Ethereum addresses from secp256k1 keys and signatures. */
export const Secp256k1 = {
  /** Recovers the signer's address (ecrecover); throws for an invalid signature. */
  signer: (hash: Hex, oddY: boolean, r: bigint, s: bigint): Hex =>
    Secp256k1.addressOfHash(ecrecover(hexToBytes(hash), oddY ? 1n : 0n, bytesOfWord(r), bytesOfWord(s))),

  addressOfHash: (bytes: Uint8Array): Hex => bytesToHex(hexToBytes(hashOfBytes(bytes)).subarray(-ADDRESS_BYTES)),
};

function bytesOfWord(value: bigint): Uint8Array {
  return setLengthLeft(bigIntToUnpaddedBytes(value), WORD_BYTES);
}
