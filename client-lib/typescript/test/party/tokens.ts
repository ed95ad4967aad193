// A state with 20 listed tokens, and a wallet's requests.
import type { Hex } from '../../src/hex.js';
import { word } from '../../src/wallet/rpc/parameters.js';
import { addressOf, CHECKER, CHECKER_CODE, checkOf, DELEGATE, HOLDER, TOKEN, wordOf } from '../token-chain.js';
import type { Random } from './random.js';
import { type FakeAccount, FakeState } from './state.js';

const TOKENS = Array.from({ length: 20 }, (_, i) => addressOf(`token ${i}`));
export const LIST = [CHECKER, ...TOKENS];
/** One request for all balances, so that its burst does not depend on when calls arrive. */
export const BALANCE_CALL = { method: 'eth_call', params: [...checkOf(TOKENS), 'latest'] };
export const SUM_OF_BALANCES = word(210n);

/** Each token has code of its own, and every fourth stands behind a proxy. */
export function tokenState(random: Random): FakeState {
  const contract = (address: Hex, code: string, slots: [string, bigint][] = []): [string, FakeAccount] => [
    address.slice(2),
    { balance: 0n, nonce: 1, code, slots: new Map(slots) },
  ];
  const contracts = TOKENS.flatMap((token, i) => {
    const [code, behind] = [TOKEN + random.hex(100), addressOf(`implementation ${i}`)];
    const slots: [string, bigint][] = [[wordOf(HOLDER).slice(2), BigInt(i + 1)]];
    return i % 4 === 0
      ? [contract(token, `73${behind.slice(2)}${DELEGATE}`, slots), contract(behind, code)]
      : [contract(token, code, slots)];
  });
  return new FakeState(random, 0, [contract(CHECKER, CHECKER_CODE), ...contracts]);
}
