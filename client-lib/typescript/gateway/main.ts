// The EVM in the gateway's child process. Each line of input and output is a message of `EvmServer`. The process exits
// when stdin closes.
import { createInterface } from 'node:readline';
import { EvmServer } from '../src/wallet/worker/evm-server.js';

const HEARTBEAT_MILLIS = 30_000;

const server = new EvmServer((text) => process.stdout.write(`${text}\n`));
setInterval(() => server.sendHeartbeats(), HEARTBEAT_MILLIS);
for await (const line of createInterface({ input: process.stdin })) {
  server.receive(line);
}
process.exit(0);
