// Does what a wallet does at the RPC URL of the first argument: looks at its ether and its tokens, of the contract in the second,
// and sends 1 wei to the address in the third. Prints one line when the transaction is sent, {"sent": hash}, and after the next
// block one with all that it has seen.
import { createPublicClient, createWalletClient, http, parseAbi } from 'viem';
import { privateKeyToAccount } from 'viem/accounts';
import { mainnet } from 'viem/chains';

const [url, token, payee] = process.argv.slice(2);
const account = privateKeyToAccount(`0x${'11'.repeat(32)}`);
const transport = http(url, { timeout: 60_000 });
const network = { ...mainnet, id: await createPublicClient({ transport }).getChainId() };
const chain = createPublicClient({ chain: network, transport, pollingInterval: 500 });
const wallet = createWalletClient({ account, chain: network, transport });
const abi = parseAbi(['function balanceOf(address) view returns (uint256)']);

const before = await chain.getBalance(account);
const tokens = await chain.readContract({ address: token, abi, functionName: 'balanceOf', args: [payee] });
const sent = await wallet.sendTransaction({ to: payee, value: 1n });
console.log(JSON.stringify({ sent }));
const receipt = await chain.waitForTransactionReceipt({ hash: sent });
const after = await chain.getBalance({ address: payee });
const seen = { chainId: await chain.getChainId(), before, tokens, status: receipt.status, after };
console.log(JSON.stringify(seen, (_, value) => (typeof value === 'bigint' ? value.toString() : value)));
