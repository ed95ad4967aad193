import { keccak256 } from 'viem';
import { privateKeyToAccount } from 'viem/accounts';

const sender = privateKeyToAccount(`0x${'11'.repeat(32)}`);
const raw = await sender.signTransaction({ chainId: 1, nonce: 0, to: sender.address, gas: 21_000n, gasPrice: 10n });

/** The first payment of an account, and a wallet's requests about it. */
export const PAYMENT = {
  hash: keccak256(raw),
  send: { method: 'eth_sendRawTransaction', params: [raw] },
  nonce: { method: 'eth_getTransactionCount', params: [sender.address, 'pending'] },
};
