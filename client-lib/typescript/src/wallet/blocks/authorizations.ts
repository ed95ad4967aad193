import { concatBytes, SECP256K1_ORDER_DIV_2 } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { hashOfBytes, type Json, Scalar, Struct } from './rlp-shape.js';
import { Secp256k1 } from './secp256k1.js';

const MAGIC = Uint8Array.of(5);
const SIGNED = Struct.of('chainId address nonce', { address: Scalar.BYTES });
/** A signature takes milliseconds, and a transaction can hold over a thousand. */
const MAX_SIGNATURES = 16;

const known = new WeakMap<Json, number>();

/** Returns the sender's nonce after a transaction. Each valid authorization by the sender uses one too (EIP-7702). */
export function nonceAfter(transaction: Json): number {
  const nonce = known.get(transaction) ?? countNonces(transaction);
  known.set(transaction, nonce);
  return nonce;
}

function countNonces({ from, nonce, chainId, authorizationList }: Json): number {
  let next = Number(nonce) + 1;
  let signatures = 0;
  for (const one of (authorizationList ?? []) as Json[]) {
    const applies = Number(one.nonce) === next && [0, Number(chainId)].includes(Number(one.chainId));
    if (applies && signatures++ < MAX_SIGNATURES && isSignedBy(from, one)) {
      next++;
    }
  }
  return next;
}

function isSignedBy(sender: Hex, authorization: Json): boolean {
  try {
    const [yParity, r, s] = [authorization.yParity, authorization.r, authorization.s].map(BigInt);
    const hash = hashOfBytes(concatBytes(MAGIC, SIGNED.encode(authorization)));
    return yParity <= 1n && s <= SECP256K1_ORDER_DIV_2 && Secp256k1.signer(hash, yParity === 1n, r, s) === sender;
  } catch {
    return false;
  }
}
