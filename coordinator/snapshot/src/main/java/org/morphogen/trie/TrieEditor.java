package org.morphogen.trie;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.morphogen.hash.Bytes32;

/**
 * Changes tries by one block. It reads the pieces above and below the changed leaves, and tells which pieces differ
 * afterwards. They are the pieces of a trie that is built anew from the same leaves. Each editor is for one block and
 * reads no piece twice. Not thread-safe.
 *
 * <p>Reading takes few rounds, whatever the number of tries: first the branches of all prefixes of the changed keys, then
 * the groups below, then what merges with them. A path with more branches than {@link TrieShape#levels} takes one more
 * round for each further one. {@link #expect} reads for the tries of accounts and of storage together.
 */
public final class TrieEditor {
    private final TrieKind kind;
    private final TrieShape world;
    private final TrieShape storage;
    private final KnownPieces known;
    private final Map<TrieId, KnownTrie> tries = new ConcurrentHashMap<>();

    /**
     * Creates an editor for one block.
     *
     * @param world the shape of the state trie
     * @param storage the shape of all storage tries
     * @param reader reads pieces as they are before the block
     */
    public TrieEditor(TrieKind kind, TrieShape world, TrieShape storage, PieceReader reader) {
        this.kind = kind;
        this.world = world;
        this.storage = storage;
        this.known = new KnownPieces(reader);
    }

    /** Creates an editor for tries of one shape. */
    public TrieEditor(TrieKind kind, int limit, int levels, PieceReader reader) {
        this(kind, new TrieShape(limit, levels), new TrieShape(limit, levels), reader);
    }

    /**
     * Reads the pieces on the way to these leaves, of all tries together, so that later calls with the same keys read
     * little more. The tries' roots need not be known.
     *
     * <p>Takes three rounds: the top branches, the branches that tries of their weight have, the groups. Most tries are
     * shallow, so the first round saves most of the second. Branches that chosen keys have made take two more.
     */
    public void expect(Map<TrieId, List<Bytes32>> keys) {
        keys.keySet().forEach(trie -> trie(trie).askForTop());
        known.read();
        keys.forEach((trie, some) -> trie(trie).askForLikelyBranches(some));
        known.read();
        keys.forEach(this::search);
        while (known.read()) {
            keys.entrySet().parallelStream()
                    .forEach(some -> trie(some.getKey()).askForBranches(search(some.getKey(), some.getValue())));
        }
    }

    /** Follows keys as far as the pieces are known, and returns those that lack one. */
    private List<Bytes32> search(TrieId id, List<Bytes32> keys) {
        KnownTrie trie = trie(id);
        return trie.likelyRoot()
                .map(root -> new LeafSearch(trie).find(root, keys).unfinished())
                .orElse(List.of());
    }

    private void askForBranches(TrieId id, List<Bytes32> keys) {
        KnownTrie trie = trie(id);
        trie.askForBranches(trie.unexpected(keys));
    }

    /**
     * Returns each key's stored value before the block; absent keys are left out.
     *
     * @param root the trie's root before the block
     */
    public Map<Bytes32, byte[]> leaves(TrieId trie, Bytes32 root, List<Bytes32> keys) {
        if (!root.equals(AccountLeaf.EMPTY_ROOT)) {
            askForBranches(trie, keys);
        }
        while (true) {
            known.read();
            LeafSearch search = new LeafSearch(trie(trie)).find(root, keys);
            if (search.isComplete()) {
                return search.found();
            }
        }
    }

    /** Returns the tries after the changes, in the same order. No trie may occur twice. */
    public List<ChangedTrie> change(List<TrieChange> changes) {
        if (changes.stream().map(TrieChange::trie).distinct().count() != changes.size()) {
            throw new IllegalArgumentException("changes: a trie appears twice");
        }
        changes.stream()
                .filter(change -> !change.root().equals(AccountLeaf.EMPTY_ROOT))
                .forEach(change -> askForBranches(
                        change.trie(),
                        change.leaves().stream().map(LeafChange::key).toList()));
        Map<TrieId, ChangedTrie> changed = new ConcurrentHashMap<>();
        while (changed.size() < changes.size()) {
            known.read();
            changes.parallelStream()
                    .filter(change -> !changed.containsKey(change.trie()))
                    .forEach(change -> new TrieEdit(kind, trie(change.trie()))
                            .apply(change)
                            .ifPresent(trie -> changed.put(trie.trie(), trie)));
        }
        return changes.stream().map(change -> changed.get(change.trie())).toList();
    }

    /**
     * Returns a trie after all of its leaves are gone, or empty if its pieces have more bytes than {@code maxBytes}.
     * Takes two rounds for each branch on the longest path.
     *
     * @param root the trie's root before the block
     */
    public Optional<ChangedTrie> remove(TrieId trie, Bytes32 root, long maxBytes) {
        while (true) {
            TrieRemoval removal = new TrieRemoval(trie(trie), maxBytes).remove(root);
            if (removal.isTooLarge()) {
                return Optional.empty();
            }
            if (removal.isComplete()) {
                return Optional.of(removal.removed());
            }
            known.read();
        }
    }

    private KnownTrie trie(TrieId trie) {
        return tries.computeIfAbsent(
                trie, id -> new KnownTrie(kind, id, id.contract().isPresent() ? storage : world, known));
    }
}
