import blst from '@chainsafe/blst';
import { BitArray, BitVectorType, ContainerType, VectorCompositeType } from '@chainsafe/ssz';
import { ssz } from '@lodestar/types';
import { sha256, toHex } from './merkle.mjs';

/** The order of BLS12-381's groups. */
const ORDER = 0x73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001n;
const INFINITY = `0xc0${'00'.repeat(95)}`;

/** @param {bigint} scalar */
const secretKey = (scalar) => blst.SecretKey.fromHex((scalar % ORDER).toString(16).padStart(64, '0'));

/** A sync committee with another key in each seat. */
export class Committee {
  #scalars;

  /**
   * @param {number} seats
   * @param {string} seed
   */
  constructor(seats, seed) {
    this.#scalars = Array.from({ length: seats }, (_, seat) => BigInt(toHex(sha256(`${seed} ${seat}`))));
    const keys = this.#scalars.map((scalar) => secretKey(scalar).toPublicKey());
    // Lodestar's own type has the size of one preset.
    const fields = { pubkeys: new VectorCompositeType(ssz.BLSPubkey, seats), aggregatePubkey: ssz.BLSPubkey };
    const type = new ContainerType(fields, { jsonCase: 'eth2' });
    const value = {
      pubkeys: keys.map((key) => key.toBytes()),
      aggregatePubkey: blst.aggregatePublicKeys(keys).toBytes(),
    };
    this.root = type.hashTreeRoot(value);
    this.toJson = () => type.toJson(value);
  }

  /**
   * Returns a sync aggregate in JSON.
   *
   * @param {Uint8Array} message
   * @param {number | number[]} [signers] the seats that sign, or their number, which is then spread evenly; default: all
   */
  sign(message, signers = this.#scalars.length) {
    const size = this.#scalars.length;
    const seats = Array.isArray(signers)
      ? signers
      : Array.from({ length: signers }, (_, i) => Math.floor((i * size) / signers));
    const bits = BitArray.fromBitLen(size);
    for (const seat of seats) bits.set(seat, true);
    // The sum of the keys signs as the sum of their signatures would, at the cost of one.
    const sum = seats.reduce((total, seat) => total + this.#scalars[seat], 0n);
    return {
      sync_committee_bits: new BitVectorType(size).toJson(bits),
      sync_committee_signature: seats.length === 0 ? INFINITY : toHex(secretKey(sum).sign(message).toBytes()),
    };
  }
}
