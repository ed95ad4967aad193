import type { EVM } from '@ethereumjs/evm';
import type { KZG } from '@ethereumjs/util';
import { bls12_381 } from '@noble/curves/bls12-381.js';
import type { Hex } from '../../hex.js';
import { failed } from '../rpc/rpc-error.js';
import type { Meter } from './meter.js';
import { bounded } from './precompile-bound.js';
import type { AccountOverride } from './request.js';
import { hexOf } from './state.js';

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

/** Maps each address at which a precompile runs to that precompile's address in the fork. */
export type PrecompileAddresses = ReadonlyMap<Hex, Hex>;

/**
 * Applies state overrides to a fork's precompiles: an overridden one is removed, or moved to `movePrecompileToAddress`.
 * Like geth, goes through the overrides in the order of their addresses.
 */
export function movePrecompiles(
  ofFork: readonly Hex[],
  overrides: ReadonlyMap<Hex, AccountOverride>,
): PrecompileAddresses {
  const addresses = new Map(ofFork.map((address) => [address, address]));
  for (const address of [...overrides.keys()].sort()) {
    const { movePrecompileTo } = overrides.get(address)!;
    const isPrecompile = addresses.delete(address);
    if (movePrecompileTo === undefined) {
      continue;
    }
    if (!isPrecompile || overrides.has(movePrecompileTo)) {
      throw failed(isPrecompile ? 'account is already overridden' : 'account is not a precompile');
    }
    addresses.set(movePrecompileTo, address);
  }
  return addresses;
}

/**
 * Makes an EVM run its precompiles at these addresses. Leaves `evm.precompiles` alone, whose keys are the warm
 * addresses (EIP-2929): in geth, no override changes those.
 */
export function routePrecompiles(evm: EVM, addresses: PrecompileAddresses): void {
  evm.getPrecompile = (address) => {
    const inFork = addresses.get(typeof address === 'string' ? address : hexOf(address));
    return inFork && evm.precompiles.get(inFork.slice(2));
  };
}
