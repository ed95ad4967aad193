import { bls12_381 } from '@noble/curves/bls12-381.js';
import { bytesToNumberBE } from '@noble/curves/utils.js';
import { yieldIfDue } from '../yielding.js';
import { hashPair, merkleize, rootOfBytes, toHex } from './ssz.js';

/** The consensus layer uses the proof-of-possession scheme of BLS signatures. */
const CIPHERSUITE = 'BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_';
/** The top three bits of a compressed key say: compressed, not at infinity, and which of the two y's it has. */
const FLAGS_SHIFT = 381n;
const [SMALLER_Y, LARGER_Y] = [0b100n, 0b101n];

type Key = typeof bls12_381.G1.Point.BASE;
type Signature = typeof bls12_381.G2.Point.BASE;

/**
 * Has the library compute its Frobenius constants now. It would otherwise do so within the first verification, in
 * steps that are long enough to delay a wave of cover traffic.
 */
export async function prepareBls(): Promise<void> {
  const { G2, fields } = bls12_381;
  await step(() => G2.Point.BASE.double().isTorsionFree());
  await step(() => fields.Fp12.frobeniusMap(fields.Fp12.ONE, 1));
}

/** The public keys of a sync committee. Use it only once a trusted state has proven its root. */
export class Committee {
  readonly root: Uint8Array;
  /** Unpacking a key takes a square root, and the same seats tend to be absent throughout a period. */
  private readonly unpacked = new Map<Uint8Array, Key>();

  constructor(
    private readonly keys: readonly Uint8Array[],
    private readonly sumOfKeys: Uint8Array,
  ) {
    this.root = hashPair(merkleize(keys.map(rootOfBytes)), rootOfBytes(sumOfKeys));
  }

  /** Returns the committee as the Beacon API writes it. */
  toJson(): object {
    return { pubkeys: this.keys.map(toHex), aggregate_pubkey: toHex(this.sumOfKeys) };
  }

  /** Returns whether exactly these seats made the signature. Lets the event loop run between the expensive steps. */
  async hasSigned(message: Uint8Array, signers: readonly boolean[], signature: Uint8Array): Promise<boolean> {
    const { G1, longSignatures, millerLoopBatch, utils, fields } = bls12_381;
    const pair = (key: Key, point: Signature): Parameters<typeof millerLoopBatch>[0][number] => {
      const { x, y } = key.toAffine();
      return [utils.calcPairingPrecomputes(point), x, y];
    };
    try {
      const key = await this.sumOf(signers);
      // This refuses a point outside the subgroup.
      const point = await step(() => longSignatures.Signature.fromBytes(signature));
      if (key.is0() || point.is0()) {
        return false;
      }
      const hashed = await step(() => longSignatures.hash(message, CIPHERSUITE));
      // The library's `verify` would check the key's subgroup too, and could not be interrupted.
      const product = await step(() => millerLoopBatch([pair(key.negate(), hashed), pair(G1.Point.BASE, point)]));
      return await step(() => fields.Fp12.eql(fields.Fp12.finalExponentiate(product), fields.Fp12.ONE));
    } catch {
      // The signature, or a key, is no valid point.
      return false;
    }
  }

  /** The state also proves the sum of all keys, so only those of the absent seats are unpacked. */
  private async sumOf(signers: readonly boolean[]): Promise<Key> {
    let sum = this.unpack(this.sumOfKeys);
    for (const absent of this.keys.filter((_, seat) => !signers[seat])) {
      sum = await step(() => sum.subtract(this.unpack(absent)));
    }
    return sum;
  }

  private unpack(packed: Uint8Array): Key {
    const key = this.unpacked.get(packed) ?? decompress(packed);
    this.unpacked.set(packed, key);
    return key;
  }
}

/** The library's decoder would add a subgroup check at several times the cost. The chain made it at each deposit. */
function decompress(packed: Uint8Array): Key {
  const { Fp } = bls12_381.fields;
  const number = bytesToNumberBE(packed);
  const [flags, x] = [number >> FLAGS_SHIFT, number & ((1n << FLAGS_SHIFT) - 1n)];
  if ((flags !== SMALLER_Y && flags !== LARGER_Y) || !Fp.isValid(x)) {
    throw new RangeError('Invalid compressed key.');
  }
  const y = Fp.sqrt(Fp.add(Fp.mul(Fp.sqr(x), x), 4n));
  const isLarger = y > Fp.neg(y);
  return bls12_381.G1.Point.fromAffine({ x, y: isLarger === (flags === LARGER_Y) ? y : Fp.neg(y) });
}

async function step<T>(work: () => T): Promise<T> {
  await yieldIfDue();
  return work();
}
