/** The 16 bytes of a key of SipHash, in two words. */
export interface Seed {
  readonly k0: bigint;
  readonly k1: bigint;
}

/** Reads a seed from 32 hex digits: k0, then k1, little endian. */
export function seedOf(hex: string): Seed {
  const word = (from: number) =>
    BigInt(
      '0x' +
        hex
          .slice(from, from + 16)
          .match(/../g)!
          .reverse()
          .join(''),
    );
  return { k0: word(0), k1: word(16) };
}

/** The four words of the state, each as its low and its high half: a large wave takes 10,000 hashes, and bigints are slow. */
const state = new Uint32Array(8);
const words = new BigUint64Array(state.buffer);
const [V0, V1, V2, V3] = [0, 2, 4, 6];

/** Returns SipHash-2-4 of the data (Aumasson and Bernstein, 2012). */
export function sipHash({ k0, k1 }: Seed, data: Uint8Array): bigint {
  words[0] = k0 ^ 0x736f6d6570736575n;
  words[1] = k1 ^ 0x646f72616e646f6dn;
  words[2] = k0 ^ 0x6c7967656e657261n;
  words[3] = k1 ^ 0x7465646279746573n;
  // The data is followed by zeros up to the last byte of a word, which has the data's length.
  const length = 8 * Math.floor(data.length / 8) + 8;
  const half = (at: number): number => data[at] | (data[at + 1] << 8) | (data[at + 2] << 16) | (data[at + 3] << 24);
  // Two rounds for each word, and then four more.
  for (let at = 0; at < length + 16; at += 8) {
    const low = half(at);
    const high = half(at + 4) | (at === length - 8 ? data.length << 24 : 0);
    state[V2] ^= at === length ? 0xff : 0;
    state[V3] ^= low;
    state[V3 + 1] ^= high;
    round();
    round();
    state[V0] ^= low;
    state[V0 + 1] ^= high;
  }
  return words[0] ^ words[1] ^ words[2] ^ words[3];
}

function round(): void {
  mix(V0, V1, 13);
  mix(V2, V3, 16);
  swap(V0);
  mix(V2, V1, 17);
  mix(V0, V3, 21);
  swap(V2);
}

/** Adds the second word to the first, then rotates it and XORs the sum into it. */
function mix(sum: number, other: number, by: number): void {
  const [low, high] = [state[other], state[other + 1]];
  const lows = state[sum] + low;
  state[sum] = lows;
  state[sum + 1] += high + Math.floor(lows / 2 ** 32);
  state[other] = ((low << by) | (high >>> (32 - by))) ^ state[sum];
  state[other + 1] = ((high << by) | (low >>> (32 - by))) ^ state[sum + 1];
}

function swap(word: number): void {
  const low = state[word];
  state[word] = state[word + 1];
  state[word + 1] = low;
}
