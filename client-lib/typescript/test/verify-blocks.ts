// Reads a list of recordings of mainnet from one file, and writes what the provider makes of each to another.
// The gateway's MainnetBlocksTest runs it.
import { readFileSync, writeFileSync } from 'node:fs';
import type { Json } from '../src/wallet/blocks/rlp-shape.js';
import { RecordedUpstream } from './recorded-upstream.js';

const [from, to] = process.argv.slice(2);
const given: Json[] = [];
for (const recording of JSON.parse(readFileSync(from, 'utf8')) as Json[]) {
  given.push(await new RecordedUpstream(recording, 1).verified().catch(({ message }: Error) => ({ refusal: message })));
}
writeFileSync(to, JSON.stringify(given));
