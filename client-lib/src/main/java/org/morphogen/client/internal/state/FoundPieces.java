package org.morphogen.client.internal.state;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.morphogen.client.internal.query.FoundItems;
import org.morphogen.trie.PieceItems;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieProver;

/** What the lookups of one question have found under the keys of pieces. Secret; not thread-safe. */
final class FoundPieces implements PieceItems {
    private final Map<PieceKey, List<byte[]>> items = new HashMap<>();
    private final Set<PieceKey> misfits = new HashSet<>();
    private PieceItems withoutRow = key -> List.of();
    private boolean intact = true;

    /**
     * Adds what was found under these keys, in the same order. An empty one stands for a random key: what it finds is of no
     * use, but its rows must have the right seals like all others.
     */
    void add(List<Optional<PieceKey>> keys, List<FoundItems> found) {
        for (int i = 0; i < keys.size(); i++) {
            FoundItems item = found.get(i);
            keys.get(i).ifPresent(key -> items.put(key, item.contents()));
            intact &= item.intact();
            keys.get(i).filter(key -> item.misfit()).ifPresent(misfits::add);
        }
    }

    /**
     * Adds the branches that are in no row, because their prefixes are longer than those that clients ask for.
     *
     * @param items finds them in the list of keys without a row
     */
    void addWithoutRow(PieceItems items) {
        withoutRow = items;
    }

    /** Returns whether all rows so far had the right seals, wanted or not. */
    boolean areIntact() {
        return intact;
    }

    /**
     * Returns whether a proof may have failed without a lie: its group or any branch has found no key in the lanes or folds, or
     * another contract's branch with the same tag has led to the wrong group while the root was not known.
     */
    boolean isExcused(TrieRoundTrips.Leaf leaf) {
        Optional<PieceKey> group = new TrieProver().group(leaf.trie(), leaf.root(), leaf.key(), this);
        return misfits.stream().anyMatch(key -> key.shape() == PieceKey.Shape.BRANCH)
                || group.filter(key -> misfits.contains(key) || !items.containsKey(key))
                        .isPresent();
    }

    @Override
    public List<byte[]> under(PieceKey key) {
        List<byte[]> asked = items.get(key);
        if (asked != null) {
            return asked;
        }
        return key.shape() == PieceKey.Shape.BRANCH ? withoutRow.under(key) : List.of();
    }
}
