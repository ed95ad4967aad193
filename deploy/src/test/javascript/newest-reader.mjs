// Reads an account with the TypeScript client's default settings for each line of its input, and prints "block NUMBER" or
// "REASON MESSAGE". FrozenPartyIT starts this.
//
//   node newest-reader.mjs FOLDER ADDRESS PARTY PARTY
import { createInterface } from 'node:readline';
import { WebSocket } from 'ws';
import { bundle } from './wallets/lib/bundle.mjs';

const [folder, address, ...parties] = process.argv.slice(2);
const { connect } = await bundle({ folder }, 'client', "export * from './index.js';");
const client = await connect({ parties, webSocket: WebSocket });

for await (const _ of createInterface({ input: process.stdin })) {
  const outcome = await client.account(address).then(
    ({ block }) => `block ${block.number}`,
    ({ reason, message }) => `${reason} ${message}`,
  );
  console.log(outcome);
}
client.close();
