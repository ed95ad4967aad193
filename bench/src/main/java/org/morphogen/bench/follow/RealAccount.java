package org.morphogen.bench.follow;

import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/**
 * An account that a made state has beside its own: a real contract.
 *
 * @param words its storage by slot, without zeros
 */
public record RealAccount(AccountAddress address, AccountValue value, ContractCode code, Map<Bytes32, Bytes32> words) {
    /** Returns the key in the state trie. */
    byte[] key() {
        return Keccak256.of(address.bytes()).bytes();
    }

    /** Returns the leaves of its storage trie, in order. */
    SortedMap<byte[], byte[]> leaves() {
        SortedMap<byte[], byte[]> leaves = new TreeMap<>(Arrays::compareUnsigned);
        words.forEach((slot, word) -> leaves.put(Keccak256.of(slot.bytes()).bytes(), Rlp.number(word.bytes())));
        return leaves;
    }

    AccountLeaf leaf() {
        TrieBuilder trie =
                new TrieBuilder(TrieKind.ofEthereum(), TrieId.WORLD, TrieBuilder.DEFAULT_LIMIT, (_, _) -> {});
        leaves().forEach(trie::add);
        return new AccountLeaf(
                value.nonce(),
                value.balance(),
                words.isEmpty() ? AccountLeaf.EMPTY_ROOT : trie.finish().root(),
                value.codeHash());
    }
}
