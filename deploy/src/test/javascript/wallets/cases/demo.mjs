import { readFileSync } from 'node:fs';
import { expect } from '../lib/context.mjs';
import { compile } from '../lib/world.mjs';

const RESOURCES = new URL('../../../../main/resources/org/morphogen/deploy/ethereum/', import.meta.url);

export const reads = {
  async 'gateway-demo-token'() {
    const { bytecode } = compile(new URL('DemoToken.sol', RESOURCES)).DemoToken;
    expect('erc20.hex', `0x${readFileSync(new URL('erc20.hex', RESOURCES), 'utf8').trim()}`, bytecode);
  },
};
