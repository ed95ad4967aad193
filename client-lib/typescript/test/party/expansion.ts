import { _encryptBlock as encryptBlock, _expandKeyLE as expandKey } from '@noble/ciphers/aes.js';
import { hexToBytes } from '@noble/hashes/utils.js';

const [LEFT, RIGHT, VALUE] = [
  'fda2b6a5d0085f93e53da0f6cc37e05b',
  '0b4d6ff6e01feae26c02bbdeaeb694ef',
  '981c1db20111a346e323548c58d1a505',
].map((key) => expandKey(hexToBytes(key)));

/** Returns all leaves of an encoded DPF key, as a server computes them. */
export function expand(key: Uint8Array): Uint8Array {
  const [, party, depth] = key;
  const controls = key.subarray(19 + 16 * depth);
  let level: { seed: Uint8Array; control: number }[] = [{ seed: key.slice(3, 19), control: party }];
  for (let l = 0; l < depth; l++) {
    const correction = key.subarray(19 + 16 * l, 35 + 16 * l);
    level = level.flatMap(({ seed, control }) =>
      [LEFT, RIGHT].map((side, right) => {
        const child = xor(hash(side, seed), correction, control);
        const bit = child[0] & 1;
        child[0] &= 0xfe;
        return { seed: child, control: bit ^ (control & (controls[l >> 2] >> (2 * (l & 3) + right)) & 1) };
      }),
    );
  }
  const leaves = level.map(({ seed, control }) => xor(hash(VALUE, seed), key.subarray(-16), control));
  return new Uint8Array(Buffer.concat(leaves));
}

function hash(key: Uint32Array, b: Uint8Array): Uint8Array {
  const sigma = new Uint8Array(16);
  for (let i = 0; i < 8; i++) {
    sigma[i] = b[i + 8];
    sigma[i + 8] = b[i + 8] ^ b[i];
  }
  return xor(encryptBlock(key, sigma.slice()), sigma, 1);
}

function xor(block: Uint8Array, other: Uint8Array, bit: number): Uint8Array {
  return block.map((byte, i) => byte ^ (bit * other[i]));
}
