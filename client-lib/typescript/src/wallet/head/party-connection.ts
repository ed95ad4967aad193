import type { Client } from '../../client.js';
import type { Block } from '../../read/account.js';
import type { Agreement } from '../../view/agreement.js';
import { type CommonView, partiesWithoutNode } from '../../view/common.js';
import { statedByBoth } from '../../view/stated-chain.js';
import type { Parties } from './parties.js';

/** Adapts a connected client to `Parties`. */
export function partiesOf(client: Client): Parties {
  // The chain metadata from the last poll of the parties, cached so that no JSON-RPC request waits for a party.
  let last: CommonView | undefined;
  const changeListDigests = ({ hash }: Block): (string | undefined)[] =>
    last?.agreement.generations.map(({ changeLists }) => changeLists.get(hash.slice(2))) ?? [];
  return {
    async window() {
      last = await client.views.current();
      return statedWindow(last.agreement);
    },
    chain: () => (last === undefined ? {} : statedByBoth(last.views[0].chain, last.views[1].chain)),
    chainIds: () => client.statedChainIds(),
    headers: (blocks) => client.headers(blocks),
    ancestors: (child, count) => client.blockParts.ancestors(child, count),
    fetchBlocks: (headers, tryAccept, isApart) => client.blockParts.blocks(headers, tryAccept, isApart),
    changeListDigests,
    async changeList(block) {
      const [zero, one] = changeListDigests(block);
      return zero !== undefined && zero === one ? client.blockParts.changeList(block.hash, `0x${zero}`) : undefined;
    },
    accessList: (header) => client.accessList(header),
    headNumbers: () => last?.agreement.generations.map(({ window }) => window.at(-1)!.block.number) ?? [],
    unreachable: () => client.unreachableParties(),
    withoutNode: () => (last === undefined ? [] : partiesWithoutNode(last.agreement)),
    wave(block, wave) {
      // The user's light client or execution client confirmed this block when the chain head was polled. Asking again
      // would tell that client when the wallet reads state.
      client.vouching.accept(block);
      return client.wave(block.hash, wave);
    },
  };
}

function statedWindow({ epochs, generations }: Agreement): Awaited<ReturnType<Parties['window']>> {
  return {
    blocks: epochs.map(({ block }) => ({
      number: block.number,
      hash: `0x${block.hash}`,
      stateRoot: `0x${block.stateRoot}`,
    })),
    headSince: Math.min(...generations.map(({ headSince }) => headSince)),
  };
}
