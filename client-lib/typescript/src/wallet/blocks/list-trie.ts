import { MerklePatriciaTrie } from '@ethereumjs/mpt';
import { RLP } from '@ethereumjs/rlp';
import { bytesToHex } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';

/** The trie by which a header commits to a list: each value stands under the RLP of its index. */
export const ListTrie = {
  root: async (values: readonly Uint8Array[]): Promise<Hex> => {
    const trie = new MerklePatriciaTrie();
    for (const [i, value] of values.entries()) {
      await trie.put(RLP.encode(i), value);
    }
    return bytesToHex(trie.root());
  },
};
