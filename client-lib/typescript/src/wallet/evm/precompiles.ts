import type { EVM } from '@ethereumjs/evm';
import type { KZG } from '@ethereumjs/util';
import { bls12_381 } from '@noble/curves/bls12-381.js';
import type { Hex } from '../../hex.js';
import { failed } from '../rpc/rpc-error.js';
import type { Meter } from './meter.js';
import { bounded } from './precompile-bound.js';
import type { AccountOverride } from './request.js';

/** The G2 point [tau]G2 from Ethereum's KZG ceremony. A verifier needs nothing else from the trusted setup. */
const TAU_G2 =
  'b5bfd7dd8cdeb128843bc287230af38926187075cbfbefa81009a2ce615ac53d2914e5870cb452d2afaaab24f3499f72' +
  '185cbfee53492714734429b7b38608e23926c911cceceac9a36851477ba4c60b087041de621000edc98edada20c1def2';

/**
 * A minimal KZG implementation: the EVM only needs proof verification, for the point evaluation precompile (EIP-4844).
 */
export const POINT_EVALUATION = { verifyProof } as KZG;

function verifyProof(commitment: string, z: string, y: string, proof: string): boolean {
  const { G1, G2, fields, pairingBatch } = bls12_381;
  const pairs = [
    {
      g1: G1.Point.fromHex(commitment.slice(2)).subtract(G1.Point.BASE.multiplyUnsafe(BigInt(y))),
      g2: G2.Point.BASE.negate(),
    },
    {
      g1: G1.Point.fromHex(proof.slice(2)),
      g2: G2.Point.fromHex(TAU_G2).subtract(G2.Point.BASE.multiplyUnsafe(BigInt(z))),
    },
  ];
  // Skip pairs with the point at infinity: they contribute 1 to the product, and @noble/curves rejects them.
  return fields.Fp12.eql(pairingBatch(pairs.filter(({ g1, g2 }) => !g1.is0() && !g2.is0())), fields.Fp12.ONE);
}

type Precompiles = EVM['precompiles'];

export function boundedPrecompiles(precompiles: Precompiles, meter: Meter): Precompiles {
  return new Map([...precompiles].map(([address, run]) => [address, bounded(parseInt(address, 16), run, meter)]));
}

/** Applies state overrides to precompiles: an overridden one is removed, or moved to `movePrecompileToAddress`. */
export function movePrecompiles(precompiles: Precompiles, overrides: ReadonlyMap<Hex, AccountOverride>): void {
  for (const [address, { movePrecompileTo }] of overrides) {
    const precompile = precompiles.get(address.slice(2));
    precompiles.delete(address.slice(2));
    if (movePrecompileTo === undefined) {
      continue;
    }
    if (precompile === undefined || overrides.has(movePrecompileTo)) {
      throw failed(precompile ? 'account is already overridden' : 'account is not a precompile');
    }
    precompiles.set(movePrecompileTo.slice(2), precompile);
  }
}
