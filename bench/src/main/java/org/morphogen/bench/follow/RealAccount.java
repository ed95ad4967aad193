package org.morphogen.bench.follow;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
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
 * An account that a made state has beside its own: a real contract, or a wallet's.
 *
 * @param words its own storage by slot, without zeros
 * @param holders the rest of its storage, in other slots
 */
public record RealAccount(
        AccountAddress address,
        AccountValue value,
        ContractCode code,
        Map<Bytes32, Bytes32> words,
        SharedHolders holders) {
    private static final int DIGEST_DIGITS = 12;

    /** Returns some hex digits that depend on all that these accounts have, and not on their order. */
    public static String digest(List<RealAccount> accounts) {
        Hasher hasher = Hashing.sha256().newHasher();
        accounts.stream().sorted(Comparator.comparing(RealAccount::address)).forEach(one -> {
            hasher.putBytes(one.address.bytes())
                    .putBytes(one.leaf(AccountLeaf.EMPTY_ROOT).stored())
                    .putInt(one.holders.count())
                    .putInt(one.words.size());
            one.ownLeaves().forEach((key, value) -> hasher.putBytes(key).putBytes(value));
        });
        return hasher.hash().toString().substring(0, DIGEST_DIGITS);
    }

    /** Returns how many leaves it adds to a state: itself, and its slots. */
    public int leafCount() {
        return 1 + words.size() + holders.count();
    }

    /** Returns the key in the state trie. */
    byte[] key() {
        return Keccak256.of(address.bytes()).bytes();
    }

    /** Returns the leaves of its storage trie, in order. */
    Iterable<Map.Entry<byte[], byte[]>> leaves() {
        return Iterables.mergeSorted(
                List.of(ownLeaves().entrySet(), holders.leaves()),
                (one, other) -> Arrays.compareUnsigned(one.getKey(), other.getKey()));
    }

    private SortedMap<byte[], byte[]> ownLeaves() {
        SortedMap<byte[], byte[]> leaves = new TreeMap<>(Arrays::compareUnsigned);
        words.forEach((slot, word) -> leaves.put(Keccak256.of(slot.bytes()).bytes(), Rlp.number(word.bytes())));
        return leaves;
    }

    AccountLeaf leaf() {
        TrieBuilder trie =
                new TrieBuilder(TrieKind.ofEthereum(), TrieId.WORLD, TrieBuilder.DEFAULT_LIMIT, (_, _) -> {});
        leaves().forEach(slot -> trie.add(slot.getKey(), slot.getValue()));
        return leaf(leafCount() == 1 ? AccountLeaf.EMPTY_ROOT : trie.finish().root());
    }

    private AccountLeaf leaf(Bytes32 storageRoot) {
        return new AccountLeaf(value.nonce(), value.balance(), storageRoot, value.codeHash());
    }
}
