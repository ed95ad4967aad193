package org.morphogen.trie;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.Rlp;

/** The leaves of a trie that changes at random. Many keys share nibbles, as if somebody had searched for them. */
final class RandomLeaves {
    private static final HexFormat HEX = HexFormat.of();
    /** No branch may skip more than 18 nibbles. */
    private static final int MAX_SHARED = 18;

    private final Random random;
    private final TrieId trie;
    private final SortedMap<String, byte[]> stored = new TreeMap<>();

    RandomLeaves(Random random, TrieId trie) {
        this.random = random;
        this.trie = trie;
    }

    /** Returns stored values by key in hex. */
    SortedMap<String, byte[]> stored() {
        return stored;
    }

    /** Returns the same trie as another implementation has it. */
    PlainTrie plain() {
        SortedMap<String, byte[]> values = new TreeMap<>();
        boolean accounts = trie.contract().isEmpty();
        stored.forEach((key, value) ->
                values.put(key, accounts ? AccountLeaf.ofStored(value).trieValue() : value));
        return new PlainTrie(values);
    }

    /** Builds the trie anew. */
    BuiltTrie build(int limit, PieceSink sink) {
        TrieBuilder builder = new TrieBuilder(TrieKind.ofEthereum(), trie, limit, sink);
        stored.forEach((key, value) -> builder.add(HEX.parseHex(key), value));
        return builder.finish();
    }

    /** Adds, changes and removes leaves; sometimes all that begin alike, sometimes some that never were there. */
    List<LeafChange> change(int leaves) {
        SortedMap<String, Optional<byte[]>> changes = new TreeMap<>();
        boolean shrink = random.nextInt(3) == 0;
        for (int i = 0; i < leaves; i++) {
            if (stored.isEmpty() || random.nextInt(5) > (shrink ? 3 : 1)) {
                changes.put(newKey(), Optional.of(value()));
            } else {
                boolean goes = random.nextInt(4) > (shrink ? 0 : 2);
                changes.put(anyKey(), goes ? Optional.empty() : Optional.of(value()));
            }
        }
        if (shrink && !stored.isEmpty()) {
            String prefix = anyKey().substring(0, random.nextInt(6));
            stored.keySet().stream()
                    .filter(key -> key.startsWith(prefix) && random.nextInt(8) > 0)
                    .forEach(key -> changes.put(key, Optional.empty()));
        }
        changes.put(newKey(), Optional.empty());
        changes.forEach(
                (key, value) -> value.ifPresentOrElse(bytes -> stored.put(key, bytes), () -> stored.remove(key)));
        List<LeafChange> list = new ArrayList<>();
        changes.forEach((key, value) -> list.add(new LeafChange(Bytes32.parse(key), value)));
        return list;
    }

    /** Returns the key of a leaf that is there. */
    String anyKey() {
        List<String> keys = List.copyOf(stored.keySet());
        return keys.get(random.nextInt(keys.size()));
    }

    /** Returns a key that begins like one that is there, or like none. */
    String newKey() {
        byte[] key = new byte[Bytes32.LENGTH];
        random.nextBytes(key);
        String fresh = HEX.formatHex(key);
        int shared = random.nextBoolean() || stored.isEmpty() ? 0 : random.nextInt(MAX_SHARED);
        return (shared == 0 ? "" : anyKey().substring(0, shared)) + fresh.substring(shared);
    }

    private byte[] value() {
        if (trie.contract().isPresent()) {
            byte[] word = new byte[random.nextInt(3) == 0 ? 32 : 1 + random.nextInt(4)];
            random.nextBytes(word);
            word[0] |= 1;
            return Rlp.string(word);
        }
        boolean hasCode = random.nextInt(4) == 0;
        return new AccountLeaf(
                        random.nextInt(300),
                        new BigInteger(random.nextInt(90), random),
                        hasCode ? anyHash() : AccountLeaf.EMPTY_ROOT,
                        hasCode || random.nextInt(9) == 0 ? anyHash() : AccountLeaf.NO_CODE)
                .stored();
    }

    private Bytes32 anyHash() {
        byte[] hash = new byte[Bytes32.LENGTH];
        random.nextBytes(hash);
        return Bytes32.of(hash);
    }
}
