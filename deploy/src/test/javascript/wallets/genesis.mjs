// Prints the accounts of the test chain's first block, as the `alloc` of a genesis file. Takes run.mjs's --short and --long-list.
import { ensAllocation } from './lib/ens.mjs';
import { extremeAllocation } from './lib/extreme-world.mjs';
import { portfolioAllocation } from './lib/portfolio-world.mjs';
import { allocation } from './lib/world.mjs';

const form = { isShort: process.argv.includes('--short'), hasLongList: process.argv.includes('--long-list') };
console.log(
  JSON.stringify({
    ...allocation(),
    ...ensAllocation(),
    ...portfolioAllocation(form),
    ...(form.hasLongList && extremeAllocation()),
  }),
);
