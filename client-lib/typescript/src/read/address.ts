import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { MorphogenError } from '../failure.js';
import { digitsOf, type Hex } from '../hex.js';
import { keccak } from '../trie/keccak.js';

/**
 * Returns an address that a person has typed, in lower case. Mixed case must fit its checksum (EIP-55). The failure does
 * not contain the text.
 */
export function parseAddress(text: string): Hex {
  const typed = text.trim().replace(/^0x/i, '');
  const digits = digitsOf('address', `0x${typed}`, 20);
  const hash = keccak(bytesToHex(utf8ToBytes(digits)));
  const withChecksum = digits.replace(/[a-f]/g, (digit, i: number) => (hash[i] >= '8' ? digit.toUpperCase() : digit));
  if (![digits, digits.toUpperCase(), withChecksum].includes(typed)) {
    throw new MorphogenError('REQUEST_INVALID', 'address: the checksum (EIP-55) does not match; check for a typo.');
  }
  return `0x${digits}`;
}
