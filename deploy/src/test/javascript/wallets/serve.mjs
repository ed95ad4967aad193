// Starts the gateway and the provider without an upstream, for a test in Java, and prints their URLs on one line. For each
// line that it reads, it prints how many waves each has sent. It ends with its input.
//
//   node serve.mjs STACK.json
import './lib/loopback.mjs';

import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

import { ENDPOINTS } from './lib/endpoints.mjs';

const stack = JSON.parse(readFileSync(process.argv[2], 'utf8'));
const options = { chainId: stack.chainId, flags: ['--no-evm'] };
const endpoints = await Promise.all(Object.values(ENDPOINTS).map((start) => start(stack, options)));
console.log(endpoints.map(({ url }) => url).join(' '));
for await (const _ of createInterface({ input: process.stdin })) {
  console.log((await Promise.all(endpoints.map((endpoint) => endpoint.waves()))).join(' '));
}
await Promise.all(endpoints.map(({ stop }) => stop()));
process.exit(0);
