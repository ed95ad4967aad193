package org.morphogen.client.internal.plain;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.snapshot.TrieManifest;
import org.morphogen.trie.Nibbles;
import org.morphogen.trie.PieceItems;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieProver;

/** The pieces that one reader has fetched of the state trie, or of all storage tries. Not thread-safe. */
final class PlainPieces implements PieceItems {
    private final TrieManifest names;
    private final PlainTables tables;
    private final TrieProver prover = new TrieProver();
    private final Map<PieceKey, List<byte[]>> items = new HashMap<>();

    /** @param prove verifies the leaf from these pieces and keeps the result; fails if they prove nothing */
    record Leaf(TrieId trie, Bytes32 root, Bytes32 key, Runnable prove) {}

    PlainPieces(TrieManifest names, PlainTables tables) {
        this.names = names;
        this.tables = tables;
    }

    /** Fetches the pieces that are missing, in two round trips if nobody fails, and proves all these leaves. */
    void prove(List<Leaf> leaves, Sources sources) throws InterruptedException {
        List<Leaf> open = new ArrayList<>(leaves);
        sources.untilComplete(attempt -> {
            List<Leaf> lacking =
                    open.stream().filter(leaf -> lackingGroup(leaf).isPresent()).toList();
            fetch(attempt, names.branches(), lacking.stream().flatMap(this::branches));
            fetch(attempt, names.groups(), lacking.stream().flatMap(leaf -> lackingGroup(leaf).stream()));
            open.removeIf(leaf -> isProven(leaf, attempt));
            open.forEach(this::forget);
        });
    }

    @Override
    public List<byte[]> under(PieceKey key) {
        boolean hasNoRow = key.shape() == PieceKey.Shape.BRANCH && key.prefix().length() >= names.levels();
        return hasNoRow ? tables.withoutRow(names.branches(), bytes(key)) : items.getOrDefault(key, List.of());
    }

    private Stream<PieceKey> branches(Leaf leaf) {
        return IntStream.range(0, names.levels())
                .mapToObj(length -> PieceKey.branch(leaf.trie(), Nibbles.prefix(leaf.key(), length)));
    }

    private Optional<PieceKey> group(Leaf leaf) {
        return prover.group(leaf.trie(), Optional.of(leaf.root()), leaf.key(), this);
    }

    private Optional<PieceKey> lackingGroup(Leaf leaf) {
        return group(leaf).filter(key -> !items.containsKey(key));
    }

    private void fetch(Attempt attempt, String table, Stream<PieceKey> keys) throws InterruptedException {
        Map<ByteString, PieceKey> wanted = new LinkedHashMap<>();
        keys.filter(key -> !items.containsKey(key)).forEachOrdered(key -> wanted.put(bytes(key), key));
        if (!wanted.isEmpty()) {
            Map<ByteString, List<byte[]>> found = tables.fetch(attempt, table, wanted.keySet());
            wanted.forEach((bytes, key) -> items.compute(key, (same, before) -> found.get(bytes)));
        }
    }

    private boolean isProven(Leaf leaf, Attempt attempt) {
        try {
            leaf.prove().run();
            return true;
        } catch (MorphogenException | RlpException e) {
            PieceKey missing = group(leaf).orElseGet(() -> PieceKey.group(leaf.trie(), Nibbles.NONE));
            attempt.refuse(bytes(missing), "a proof that leads from the state root to a leaf");
            return false;
        }
    }

    /**
     * Forgets the leaf's whole path, also branches with the right hash: a liar can present a group's top node as a branch,
     * below which the other party has no pieces.
     */
    private void forget(Leaf leaf) {
        for (int length = 0; length < 2 * Bytes32.LENGTH; length++) {
            Nibbles prefix = Nibbles.prefix(leaf.key(), length);
            items.remove(PieceKey.branch(leaf.trie(), prefix));
            items.remove(PieceKey.group(leaf.trie(), prefix));
        }
    }

    private static ByteString bytes(PieceKey key) {
        return ByteString.copyFrom(key.bytes());
    }
}
