// Prints the accounts of the test chain's first block, as the `alloc` of a genesis file. With --short, for those cases alone.
import { portfolioAllocation } from './lib/portfolio-world.mjs';
import { allocation } from './lib/world.mjs';

console.log(JSON.stringify({ ...allocation(), ...portfolioAllocation(process.argv.includes('--short')) }));
