// Runs the code of "Through Tor" in docs/provider.md, and sends 1 wei with it. Prints the receipt's status and the payee's
// balance. Arguments: a folder to write in, the URLs of party 0, party 1 and the relay, and the payee.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createPublicClient, createWalletClient, custom } from 'viem';
import { privateKeyToAccount } from 'viem/accounts';
import { localhost } from 'viem/chains';
import { bundle } from './wallets/lib/bundle.mjs';

const [folder, party0, party1, relayUrl, payee] = process.argv.slice(2);
await bundle({ folder }, 'provider', "export * from './wallet/index.js';");
const readme = await readFile(new URL('../../../../docs/provider.md', import.meta.url), 'utf8');
const code = /## Through Tor[^]*?```js\n([^]*?)```/
  .exec(readme)[1]
  .replace(/from '(.*)'/g, (_, name) =>
    name.startsWith('@morphogen') ? "from './provider.mjs'" : `from '${import.meta.resolve(name)}'`,
  );
const given = JSON.stringify({ parties: [party1, party0], relayUrl });
const script = join(folder, 'readme.mjs');
await writeFile(script, `const { parties, relayUrl } = ${given};\n${code}\nexport { ethereum };`);
const { ethereum } = await import(script);

const options = { chain: localhost, transport: custom(ethereum), pollingInterval: 500 };
const chain = createPublicClient(options);
const wallet = createWalletClient({ ...options, account: privateKeyToAccount(`0x${'11'.repeat(32)}`) });
const hash = await wallet.sendTransaction({ to: payee, value: 1n });
const { status } = await chain.waitForTransactionReceipt({ hash });
console.log(`${status} ${await chain.getBalance({ address: payee })}`);
ethereum.close();
