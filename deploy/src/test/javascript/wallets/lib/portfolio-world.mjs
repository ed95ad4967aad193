// Many tokens, a balance checker and a spy. They are in the genesis: deployed later, they would overfill the parties' tables.
import { encodeFunctionData, pad } from 'viem';
import { accountOf, rpc } from './util.mjs';
import { addressOf, balanceSlot, compile, word } from './world.mjs';

export const HOLDER = accountOf(0).address;
/** The address that the spy reads. */
export const GUESSED = accountOf(2).address;
const [CHECKER, SPY] = ['portfolio checker', 'portfolio spy'].map(addressOf);
const FEES = { chainId: 1, gas: 16_000_000n, maxFeePerGas: 10n ** 11n, maxPriorityFeePerGas: 10n ** 8n };
/** The size of a token's code on mainnet. */
const AVERAGE_CODE_BYTES = 8200;

let compiled;

/** Has a user's transaction in the next block, and returns its receipt. */
export async function sent(c, user, fields) {
  const nonce = Number(await rpc(c.node, 'eth_getTransactionCount', user.address, 'latest'));
  const block = await c.chain.mine(1, { transactions: [await user.signTransaction({ ...FEES, ...fields, nonce })] });
  const [receipt] = await rpc(c.node, 'eth_getBlockReceipts', block);
  if (receipt.status !== '0x1') throw new Error('a transaction of the set-up failed');
  return receipt;
}

export const callOf = (to, { abi }, functionName, ...args) => ({
  to,
  data: encodeFunctionData({ abi, functionName, args }),
});

const contracts = () => (compiled ??= compile(new URL('Portfolio.sol', import.meta.url)));
const tokensOf = ({ isShort, hasLongList }) =>
  Array.from({ length: hasLongList ? 9999 : isShort ? 70 : 1000 }, (_, i) => addressOf(`portfolio token ${i}`));

/** solc leaves a PUSH32 of zeros for an immutable. */
const withImmutable = ({ runtime }, value) => runtime.replace(`7f${'00'.repeat(32)}`, `7f${value.slice(2)}`);

/** Every fourth token stands behind a proxy, and the holder has every third. */
export function portfolioAllocation(form) {
  const { Checker, Proxy: proxy, Spy, Token } = contracts();
  const contract = (code, storage = {}) => ({ balance: '0x0', nonce: '0x1', code, storage });
  const alloc = { [CHECKER]: contract(Checker.runtime), [SPY]: contract(withImmutable(Spy, pad(GUESSED))) };
  tokensOf(form).forEach((token, i) => {
    const code = withImmutable(Token, word(i + 1)).padEnd(form.hasLongList ? 2 + 2 * AVERAGE_CODE_BYTES : 0, '0');
    const storage = i % 3 === 0 ? { [balanceSlot(HOLDER)]: word(1000) } : {};
    alloc[token] = contract(code, storage);
    if (i % 4 === 0) {
      const behind = addressOf(`portfolio implementation ${i}`);
      alloc[token] = contract(proxy.runtime, { ...storage, [word(1)]: pad(behind) });
      alloc[behind] = contract(code);
    }
  });
  return alloc;
}

/** Returns the contracts: 1,000 tokens, 70 in the short form, or as many as fill a list beside the checker. */
export function portfolioWorld(c) {
  const tokens = tokensOf(c.stack);
  return {
    ...contracts(),
    checker: CHECKER,
    spy: SPY,
    tokens,
    list: [CHECKER, SPY, ...tokens],
    balances: (holder, some = tokens) => callOf(CHECKER, contracts().Checker, 'balances', [holder], some),
  };
}
