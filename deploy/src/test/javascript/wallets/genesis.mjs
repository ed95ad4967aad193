// Prints the accounts of the test chain's first block, as the `alloc` of a genesis file.
import { allocation } from './lib/world.mjs';

console.log(JSON.stringify(allocation()));
