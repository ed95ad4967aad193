package org.morphogen.coordinator.building.readback;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.snapshot.TrieManifest;
import org.morphogen.trie.ExpectedPiece;
import org.morphogen.trie.Leaves;

/**
 * Finds all pieces of tries, from their roots down: each branch names the pieces below it. All branches at one depth
 * are looked up together, then all groups. Every piece is compared with the hash that its parent holds of it.
 */
final class TrieSearch implements AutoCloseable {
    private final StoredTables tables;
    private final TableManifest branches;
    private final TableAddressing branchAddressing;
    /** Tells nearly always whether a piece is a branch, so that few groups are looked for among the branches. */
    private final long[] branchTags;

    private final TableManifest groupTable;
    private final KeySearch groups;
    private final int levels;
    private KeySearch nextBranches;

    /** A group as its table holds it, and the leaves in it. */
    record FoundGroup(FoundItem item, Leaves leaves) {}

    TrieSearch(StoredTables tables, TrieManifest trie) throws IOException {
        this.tables = tables;
        this.branches = tables.table(trie.branches());
        this.branchAddressing = branches.addressing();
        this.branchTags = tables.tags(branches);
        this.levels = trie.levels();
        this.groupTable = tables.table(trie.groups());
        this.groups = new KeySearch(tables, groupTable, 1);
        this.nextBranches = new KeySearch(tables, branches, 1);
    }

    /** Adds a piece to find, with all below it. */
    void add(ExpectedPiece piece) throws IOException {
        byte[] key = piece.key();
        boolean isBranch = Arrays.binarySearch(branchTags, branchAddressing.tag(key)) >= 0;
        (isBranch ? nextBranches : groups).add(key, piece.parentHolds());
    }

    /** Finds all pieces, and passes the groups on in the order of their rows. */
    void run(KeySearch.Found<FoundGroup> found) throws IOException {
        while (!nextBranches.isEmpty()) {
            try (KeySearch search = nextBranches) {
                nextBranches = new KeySearch(tables, branches, 1);
                search.run(this::below, this::addAll, groups::add);
            }
        }
        groups.run(
                (key, top, item) -> ExpectedPiece.read(key, top)
                        .leaves(item)
                        .map(leaves -> new FoundGroup(new FoundItem(key, item), leaves)),
                found,
                (key, top) -> {
                    throw tables.missing("a trie piece", key, branches, groupTable);
                });
    }

    /** Clients look for a branch below the trie's levels in the overflow alone, so one in a row counts as missing. */
    private Optional<List<ExpectedPiece>> below(byte[] key, byte[] top, byte[] item) {
        ExpectedPiece piece = ExpectedPiece.read(key, top);
        boolean reachable = piece.prefix().length() < levels
                || tables.withoutRow(branches, key).stream().anyMatch(listed -> Arrays.equals(listed.content(), item));
        return reachable ? piece.below(item) : Optional.empty();
    }

    private void addAll(List<ExpectedPiece> pieces) throws IOException {
        for (ExpectedPiece piece : pieces) {
            add(piece);
        }
    }

    @Override
    public void close() throws IOException {
        groups.close();
        nextBranches.close();
    }
}
