package org.morphogen.coordinator.following.tries;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpReader;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.ChangeList;
import org.morphogen.trie.LeafChange;

/** Collects the leaves that differ between two states into a {@link ChangeList}. Not thread-safe. */
final class ChangeListBuilder {
    /** A key with its head, and a value of one byte. */
    private static final int MIN_SLOT_BYTES = 22;

    private final int maxBytes;
    private final SortedMap<ChangeList.Key, Optional<ChangeList.Account>> accounts = new TreeMap<>();
    private long slotCount;
    private boolean hasCollision;

    ChangeListBuilder(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Adds an account, unless it is as it was.
     *
     * @param slots hands on the slots that differ, each once; called only if the list needs them
     */
    void add(
            Bytes32 path,
            Optional<AccountLeaf> before,
            Optional<AccountLeaf> after,
            Consumer<Consumer<LeafChange>> slots) {
        if (!before.equals(after)) {
            put(accounts, path, after.map(now -> account(before.orElse(AccountEdit.NEW), now, slots)));
        }
    }

    private ChangeList.Account account(AccountLeaf before, AccountLeaf after, Consumer<Consumer<LeafChange>> slots) {
        Optional<Bytes32> root = ifOther(before.storageRoot(), after.storageRoot());
        SortedMap<ChangeList.Key, Bytes32> words = new TreeMap<>();
        if (root.isPresent() && !root.get().equals(AccountLeaf.EMPTY_ROOT)) {
            slots.accept(slot -> {
                slotCount++;
                if (!isCertainlyTooLong()) {
                    put(
                            words,
                            slot.key(),
                            slot.value().map(ChangeListBuilder::word).orElse(Bytes32.ZERO));
                }
            });
        }
        return new ChangeList.Account(
                after.nonce(), after.balance(), root, ifOther(before.codeHash(), after.codeHash()), words);
    }

    private static Optional<Bytes32> ifOther(Bytes32 before, Bytes32 after) {
        return before.equals(after) ? Optional.empty() : Optional.of(after);
    }

    private static Bytes32 word(byte[] stored) {
        byte[] number = new RlpReader(stored).string();
        byte[] word = new byte[Bytes32.LENGTH];
        System.arraycopy(number, 0, word, word.length - number.length, number.length);
        return Bytes32.of(word);
    }

    private <V> void put(Map<ChangeList.Key, V> leaves, Bytes32 path, V value) {
        hasCollision |= leaves.put(ChangeList.Key.of(path), value) != null;
    }

    private boolean isCertainlyTooLong() {
        return slotCount * MIN_SLOT_BYTES > maxBytes;
    }

    /** Returns the list's RLP; empty if it is too long, or two leaves of one trie have the same key in it. */
    Optional<ByteString> encode(Bytes32 blockHash) {
        return hasCollision || isCertainlyTooLong()
                ? Optional.empty()
                : Optional.of(UnsafeByteOperations.unsafeWrap(new ChangeList(blockHash, accounts).encode()))
                        .filter(rlp -> rlp.size() <= maxBytes);
    }
}
