import { hexToBytes } from '@ethereumjs/util';
import type { Block } from '../../read/account.js';
import { hashOfBytes } from '../blocks/rlp-shape.js';
import type { ChainHead } from '../head/chain-head.js';
import type { ChainId } from '../head/chain-id.js';
import { bytesOf, type Method, quantity } from '../rpc/parameters.js';
import { asProviderError } from '../rpc/rpc-error.js';

/** Returns the JSON-RPC methods about the endpoint itself, such as eth_chainId. */
export function nodeMethods(chainId: ChainId, head: ChainHead, latest: () => Promise<Block>): Record<string, Method> {
  return {
    eth_chainId: async () => quantity(chainId.stated()),
    net_version: async () => `${chainId.stated()}`,
    net_listening: async () => true,
    net_peerCount: async () => quantity(2),
    web3_clientVersion: async () => 'Morphogen',
    web3_sha3: async ([data]) => hashOfBytes(hexToBytes(bytesOf('data', data))),
    eth_blockNumber: async () => {
      chainId.requireSameChain();
      return quantity((await latest()).number);
    },
    eth_syncing: () => syncing(chainId, head, latest),
  };
}

async function syncing(chainId: ChainId, head: ChainHead, latest: () => Promise<Block>): Promise<unknown> {
  try {
    chainId.requireSameChain();
    await latest();
    return false;
  } catch (error) {
    const current = head.last?.number ?? 0;
    return {
      startingBlock: quantity(current),
      currentBlock: quantity(current),
      highestBlock: quantity(current + 1),
      reason: (asProviderError(error) as Error).message,
    };
  }
}
