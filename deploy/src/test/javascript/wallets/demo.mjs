// Does at the demo's URL what a person does with a wallet, and prints what it has seen.
//
//   node demo.mjs URL CHAIN_ID PRIVATE_KEY TOKEN
import './lib/loopback.mjs';
import { createWalletClient, erc20Abi, http, publicActions } from 'viem';
import { privateKeyToAccount } from 'viem/accounts';
import { show } from './lib/util.mjs';
import { chainAt, PAYEE } from './lib/world.mjs';

const [url, chainId, key, address] = process.argv.slice(2);
const account = privateKeyToAccount(key);
const chain = { ...chainAt(url), id: Number(chainId) };
const transport = http(url, { timeout: 120_000 });
const wallet = createWalletClient({ account, chain, transport, pollingInterval: 300 }).extend(publicActions);
const token = (functionName, ...args) => ({ address, abi: erc20Abi, functionName, args });
const status = async (sending) => (await wallet.waitForTransactionReceipt({ hash: await sending })).status;

const before = [await wallet.getBalance(account), await wallet.readContract(token('balanceOf', account.address))];
const symbol = await wallet.readContract(token('symbol'));
const sent = [
  await status(wallet.sendTransaction({ to: PAYEE, value: 5n })),
  await status(wallet.writeContract(token('transfer', PAYEE, before[1]))),
];
const after = [
  await wallet.getBalance({ address: PAYEE }),
  await wallet.readContract(token('balanceOf', account.address)),
];
console.log(show([symbol, ...before, ...sent, ...after]));
