// ENS on the test chain: its own registry and public resolver, behind the address of mainnet's Universal Resolver.
import { getContractAddress, labelhash, namehash, pad, parseEther, zeroHash } from 'viem';
import { accountOf, hex } from './util.mjs';
import { artifact, built, compile, IMPLEMENTATION_SLOT } from './world.mjs';

const UNIVERSAL_RESOLVER = '0xeeeeeeee14d718c2b47d9923deab1335e144eeee';
const OWNER = accountOf('ens');

/** As on mainnet, that address is a proxy. It leads to the owner's second contract. */
export function ensAllocation() {
  const storage = { [IMPLEMENTATION_SLOT]: pad(getContractAddress({ from: OWNER.address, nonce: 1n })) };
  return {
    [OWNER.address]: { balance: hex(parseEther('10')) },
    [UNIVERSAL_RESOLVER]: { balance: '0x0', nonce: '0x1', code: built.proxy.runtime, storage },
  };
}

/**
 * Registers holder.eth for an address, empty.eth without one, and offchain.eth with a resolver that names a URL. With
 * another owner, mainnet's address does not lead to these contracts.
 */
export async function deployEns(c, holder, url, owner = OWNER) {
  const { UniversalResolver, OffchainResolver } = compile(new URL('UniversalResolver.sol', import.meta.url));
  const Registry = artifact('@ensdomains/ens/build/contracts/ENSRegistry.json');
  const Resolver = artifact('@ensdomains/resolver/build/contracts/PublicResolver.json');
  const wallet = c.wallet(owner, c.node);
  const deploy = async ({ abi, bytecode }, ...args) =>
    (await c.chain.mineWith(await wallet.deployContract({ abi, bytecode, args }))).contractAddress;
  const write = async (address, { abi }, functionName, ...args) =>
    c.chain.mineWith(await wallet.writeContract({ address, abi, functionName, args }));

  const registry = await deploy(Registry);
  const universalResolverAddress = await deploy(UniversalResolver, registry);
  const resolver = await deploy(Resolver, registry);
  const resolvers = { holder: resolver, empty: resolver, offchain: await deploy(OffchainResolver, url) };
  await write(registry, Registry, 'setSubnodeOwner', zeroHash, labelhash('eth'), owner.address);
  for (const [label, own] of Object.entries(resolvers)) {
    await write(registry, Registry, 'setSubnodeRecord', namehash('eth'), labelhash(label), owner.address, own, 0n);
  }
  await write(resolver, Resolver, 'setAddr', namehash('holder.eth'), holder);
  return { registry, universalResolverAddress };
}
