// viem and ethers resolve ENS names at their defaults.
import { createServer } from 'node:http';
import { EnsPlugin, JsonRpcProvider, Network } from 'ethers';
import { expect } from '../lib/context.mjs';
import { deployEns } from '../lib/ens.mjs';
import { listen } from '../lib/util.mjs';

export const alone = {
  async 'ens-names-ask-no-server'(c) {
    let requests = 0;
    const server = createServer((_, response) => (requests++, response.writeHead(404).end()));
    const { url: offchain } = c.stopAtEnd(await listen(server));
    const owner = await c.user();
    const { registry, universalResolverAddress } = await deployEns(c, owner.address, offchain, owner);
    const network = new Network('test', 1n).attachPlugin(new EnsPlugin(registry, 1));
    const ethersAt = (url) => {
      const provider = new JsonRpcProvider(url, network);
      c.atEnd(() => provider.destroy());
      return provider;
    };
    const byViem = (name) => c.viem().getEnsAddress({ name, universalResolverAddress });
    await c.settled();

    expect('the address by viem', await byViem('holder.eth'), owner.address);
    expect('the address by ethers', await ethersAt(c.url).resolveName('holder.eth'), owner.address);
    const refusal = await byViem('offchain.eth').catch(({ message }) => message);
    expect("viem's error names the option", /--ccip-read/.test(refusal), true);
    expect('the off-chain name by ethers', await ethersAt(c.url).resolveName('offchain.eth'), null);
    expect('requests to its server', requests, 0);

    const allowing = await c.another({ ccipRead: true });
    await c.settled(allowing.url);
    await Promise.allSettled([ethersAt(allowing.url).resolveName('offchain.eth')]);
    expect('requests once they are allowed', requests, 1);
  },
};
